package triage

import (
	"regexp"
	"slices"
	"strings"

	"raftsim/internal/failure"
	"raftsim/scenarios/judge"
)

// variables matches the parts of a message that vary between runs. Each group is replaced by its name in angle
// brackets, except "keep": source locations and error codes are numbers that tell bugs apart.
var variables = regexp.MustCompile(strings.Join([]string{
	`(?P<keep>[\w-]+\.(?:go|rs|py|rb|js|ts|java|kt|zig|c|cc|cpp|h):\d+(?::\d+)?` +
		`|\b(?:status|code|signal|errno|error)"?[ :=]+\d+\b|\b(?:[uif]|u?int|float|sha|crc)(?:8|16|32|64|256)\b)`,
	`(?P<value>"(?:[^"\s]*\d[^"\s]*)?")`,
	`(?P<node>\bn\d+\b)`,
	`(?P<time>\b(?:\d+(?:\.\d+)?(?:ns|µs|us|ms|s|m|h))+\b)`,
	`(?P<n>\b0x[0-9a-fA-F]+\b|\b[0-9a-f]{8}(?:-?[0-9a-f]{4}){3}-?[0-9a-f]{12}\b|\b[0-9a-f]{8,}\b|\d+(?:\.\d+)*)`,
}, "|"))

// collapses make a message independent of the length of its lists, and of singular and plural.
var collapses = []struct {
	pattern *regexp.Regexp
	with    string
}{
	{listOf("<node>"), "<node>"},
	{listOf("<value>"), "<value>"},
	{listOf("<n>"), "<n>"},
	{regexp.MustCompile(`for example <value>`), "<value>"},
	{regexp.MustCompile(`<n> entry\b`), "<n> entries"},
	{regexp.MustCompile(`<n> (operation|voter|node|event|term|time|message|request|election|byte)\b`), "<n> ${1}s"},
}

func listOf(placeholder string) *regexp.Regexp {
	return regexp.MustCompile(placeholder + `(?:(?:,? and |,? or |, ?| )` + placeholder + `)+`)
}

// Normalize replaces the nodes, numbers, times and values in a failure message by placeholders:
// "n1 and n3 both lead term 7" becomes "<node> both lead term <n>".
func Normalize(message string) string {
	message = strings.Join(strings.Fields(strings.ToValidUTF8(message, "?")), " ")
	var b strings.Builder
	end := 0
	for _, match := range variables.FindAllStringSubmatchIndex(message, -1) {
		for i, name := range variables.SubexpNames() {
			if name != "" && name != "keep" && match[2*i] >= 0 {
				b.WriteString(message[end:match[0]] + "<" + name + ">")
				end = match[1]
			}
		}
	}
	message = b.String() + message[end:]
	for _, c := range collapses {
		message = c.pattern.ReplaceAllString(message, c.with)
	}
	return message
}

var moment = regexp.MustCompile(` \(t=[\d.]+s(, event \d+)?\)$`)

// detail returns the symptom's line without its check and time. Results files store only the line.
func (s Symptom) detail() string {
	if s.Check == judge.Determinism { // the event that differs is arbitrary
		return runsDiffer
	}
	return moment.ReplaceAllString(strings.TrimPrefix(s.Line, s.Check+": "), "")
}

// Message returns the normalized message.
func (s Symptom) Message() string { return Normalize(s.detail()) }

// says reports whether this or an earlier release describes the failure with a message, after normalization.
func (s Symptom) says(message string) bool {
	messages := []string{s.detail()}
	check, code, wrapped := strings.Cut(s.Code, "/")
	if !wrapped || s.Check != judge.ExpectedViolation {
		check, code = s.Check, s.Code
	}
	if k := failure.Lookup(check, code); k != nil {
		// The line may have a label before the check's message, and advice after it.
		if label, _, ok := strings.Cut(messages[0], k.Message(s.Fields)); ok {
			for _, template := range k.Wordings() {
				messages = append(messages, label+s.Fields.Expand(template))
			}
		}
	}
	bare := strings.TrimSuffix(Normalize(message), releasedAdvice)
	return slices.ContainsFunc(messages, func(m string) bool { m = Normalize(m); return m == message || m == bare })
}

// releasedAdvice followed the message in earlier releases if a program that writes no files had restarted.
const releasedAdvice = "; the program never writes to disk, so a crash lost a node's data; " +
	"persist its state, or leave crashes out with --node-in-memory or fuzz --skip-faults crash"

// Recognize returns the code and fields of a failure that an earlier release recorded, if its line determines them.
func (s Symptom) Recognize() (string, failure.Fields) {
	if s.Check == judge.Determinism {
		return runsDifferCode, failure.Fields{}
	}
	if k, fields, certain := failure.Recognize(s.Check, s.detail()); certain && s.Check != "" {
		return k.Code, fields
	}
	return "", failure.Fields{}
}

// runsDifferCode is the code of the property determinism.
const runsDifferCode = "runs-differ"
