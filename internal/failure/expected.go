package failure

import (
	"cmp"
	"fmt"
	"strings"
)

// This file words the failure of an expectation that a scenario file has: "FILE:LINE: expected …, but …".

// Location returns "FILE:LINE: " for the failure of a written expectation, and otherwise "".
func Location(f *Fields) string {
	switch {
	case f.File == "":
		return ""
	case f.Line == 0:
		return f.File + ": "
	}
	return fmt.Sprintf("%s:%d: ", f.File, f.Line)
}

// Expecting returns the words that precede the facts in the failure of a written expectation, and otherwise "".
func Expecting(f *Fields) string {
	if f.Expected == "" {
		return ""
	}
	return Location(f) + "expected " + f.Expected + ", but " + when(f.UnmetAt != 0, f.Prose("at {unmet_at} "))
}

// Uncited returns a failure's message and fields without the file, the line and the wording of its expectation. That
// form identifies the failure, because it survives edits of the file and is the one of earlier releases. k may be nil.
func Uncited(k *Kind, message string, f Fields) (string, Fields) {
	plain := f
	plain.File, plain.Line, plain.Expected = "", 0, ""
	if k != nil && f.Expected != "" {
		message = strings.Replace(message, k.Message(f), k.Message(plain), 1)
	}
	return strings.TrimPrefix(message, Location(&f)), plain
}

// facts returns the template of the clause that follows [Expecting], or "" if the kind's own texts fit there.
func (k *Kind) facts(f *Fields) string {
	if f.Expected == "" {
		return ""
	}
	switch k {
	case NeverLed:
		return "none was elected"
	case LeaderLost:
		return "there has been none since {from}"
	case NoWrite:
		return "no write has succeeded since {from}"
	case LeaderIgnored:
		return "no majority follows {node}, the leader of term {term}"
	case TooManyTerms:
		return "the term has gone from {other_term} at {from} to {term}"
	case TooLittleProgress, TooFew, TooMany:
		return cmp.Or(when(f.Count == 1, "there was 1"), "there were {count}")
	case Leaderless:
		return "there was no leader for {duration} in total (longest: {other_text})"
	case Failover:
		return "there was no leader for {other_text}"
	case FirstLeader:
		return "there was no leader in the first {duration}"
	case WrongMembers:
		return cmp.Or(when(f.OtherText == "", misplaced(f)), "the members are {text}{other_text}")
	case WrongLearners:
		return "the members are {text}{other_text}"
	}
	facts, _, repeats := strings.Cut(k.Detail, ", expected ")
	return when(repeats, facts)
}
