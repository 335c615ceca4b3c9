// Package assertion reads the assertions that programs under test report in the format of the Antithesis SDKs, and
// counts their outcomes over a run and over a campaign.
package assertion

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"raftsim/internal/util/printable"
)

// Type says what an assertion requires.
type Type string

// The types. Their values appear in results.
const (
	// Always must be true whenever it is evaluated. Some run should reach it.
	Always Type = "always"
	// AlwaysOrUnreachable is like Always, but need not be reached.
	AlwaysOrUnreachable Type = "always-or-unreachable"
	// Sometimes should be true at least once in a campaign.
	Sometimes Type = "sometimes"
	// Reachable should be reached at least once in a campaign.
	Reachable Type = "reachable"
	// Unreachable must never be reached.
	Unreachable Type = "unreachable"
	// Command is the implicit assertion that a workload command succeeds.
	Command Type = "command"
)

const (
	assertKey = "antithesis_assert"
	setupKey  = "antithesis_setup"
	// cgoNotice is a false assertion that the Go SDK makes about its own build when cgo is off. It says that Antithesis
	// cannot measure coverage, and nothing about the program.
	cgoNotice = "Go application under test compiled with CGO enabled"

	maxMessage = 1000
)

// Record is one message of a program that matters for the verdict.
type Record struct {
	// SetupComplete reports that the system is ready for faults. Such a record has no other fields.
	SetupComplete bool

	// Message names the assertion. It is printable and has one line.
	Message string
	Type    Type
	// Evaluated is false if the record only declares that the assertion exists.
	Evaluated, Condition bool
	// Location is "file:line", "file" or "". Details is compact JSON, or "".
	Location, Details string
}

// Failed reports whether the record is a violation.
func (r *Record) Failed() bool {
	return r.Evaluated && (r.Type == Unreachable || !r.Condition && (r.Type == Always || r.Type == AlwaysOrUnreachable))
}

// sdkAssertion is the value of [assertKey]. The SDKs write every field. A handwritten line needs only a message and a
// condition, so the booleans that default to true are pointers.
type sdkAssertion struct {
	Message   string `json:"message"`
	ID        string `json:"id"`
	Type      string `json:"assert_type"`
	Hit       *bool  `json:"hit"`
	MustHit   *bool  `json:"must_hit"`
	Condition *bool  `json:"condition"`
	Location  struct {
		File string `json:"file"`
		Line int    `json:"begin_line"`
	} `json:"location"`
	Details json.RawMessage `json:"details"`
}

// stringOrNonFinite matches a JSON string, which may be cut short, or a number that is not finite.
var stringOrNonFinite = regexp.MustCompile(`"(?:[^"\\]|\\.)*"?|-?\b(?:NaN|nan|Infinity|inf)\b`)

// quoteNonFinite turns NaN and the infinities into strings. JSON lacks them, but the SDKs for Python and C++ print them
// in details and guidance.
func quoteNonFinite(line []byte) []byte {
	if json.Valid(line) {
		return line
	}
	return stringOrNonFinite.ReplaceAllFunc(line, func(token []byte) []byte {
		if token[0] == '"' {
			return token
		}
		return fmt.Appendf(nil, "%q", token)
	})
}

// parse decodes a JSON value. It returns no record for custom events, guidance and version notices.
func parse(value []byte) ([]Record, error) {
	var object map[string]json.RawMessage
	if err := json.Unmarshal(value, &object); err != nil || object == nil {
		return nil, errors.New("expected a JSON object")
	}
	var records []Record
	for _, key := range slices.Sorted(maps.Keys(object)) {
		switch value := object[key]; {
		case key == assertKey:
			r, err := parseAssertion(value)
			if err != nil {
				return nil, err
			}
			if r.Message != cgoNotice {
				records = append(records, r)
			}
		case key == setupKey:
			var setup struct{ Status string }
			if json.Unmarshal(value, &setup) != nil || setup.Status != "complete" {
				return nil, fmt.Errorf(`expected {%q: {"status": "complete"}}`, setupKey)
			}
			records = append(records, Record{SetupComplete: true})
		case misplaced(key, value):
			return nil, fmt.Errorf("an assertion must be the value of the key %q", assertKey)
		}
	}
	return records, nil
}

// misplaced reports whether an entry is an assertion under a wrong key, which would otherwise pass as a custom event.
func misplaced(key string, value json.RawMessage) bool {
	if key == "condition" {
		return string(value) == "true" || string(value) == "false"
	}
	var a sdkAssertion
	lower := strings.ToLower(key)
	return (strings.HasPrefix(lower, "anti") || lower == "assert" || lower == "assertion") &&
		json.Unmarshal(value, &a) == nil && a.Condition != nil
}

func parseAssertion(value []byte) (Record, error) {
	var a sdkAssertion
	if err := json.Unmarshal(value, &a); err != nil {
		if wrong, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
			want := map[string]string{"bool": "true or false", "string": "a string", "int": "an integer"}
			return Record{}, fmt.Errorf("%s must be %s", cmp.Or(wrong.Field, assertKey),
				cmp.Or(want[wrong.Type.String()], "an object"))
		}
		return Record{}, err
	}
	r := Record{
		Message:   printable.Line(strings.TrimSpace(cmp.Or(a.Message, a.ID))),
		Evaluated: a.Hit == nil || *a.Hit, Condition: a.Condition != nil && *a.Condition,
	}
	switch optional := a.MustHit != nil && !*a.MustHit; {
	case (a.Type == "always" || a.Type == "") && optional:
		r.Type = AlwaysOrUnreachable
	case a.Type == "always" || a.Type == "":
		r.Type = Always
	case a.Type == "sometimes":
		r.Type = Sometimes
	case a.Type != "reachability":
		return r, fmt.Errorf(`assert_type is %.40q; expected "always", "sometimes" or "reachability"`, a.Type)
	case a.MustHit == nil:
		return r, errors.New("reachability needs must_hit: true for reachable, false for unreachable")
	case optional:
		r.Type, r.Condition = Unreachable, false
	default:
		r.Type, r.Condition = Reachable, true
	}
	switch {
	case r.Message == "":
		return r, errors.New("the assertion has no message")
	case len(r.Message) > maxMessage:
		return r, fmt.Errorf("the message is longer than %d bytes; put values in details", maxMessage)
	case r.Evaluated && a.Condition == nil && a.Type != "reachability":
		return r, errors.New("the assertion has no condition")
	}
	r.Location = location(a.Location.File, a.Location.Line)
	var details bytes.Buffer
	if json.Compact(&details, a.Details) == nil && details.String() != "null" && details.String() != "{}" {
		r.Details = printable.Line(details.String())
	}
	return r, nil
}

// location formats a position in the source. Without a catalog, the Java SDK reports line 0 of "file".
func location(file string, line int) string {
	name := fmt.Sprintf("%.100s", printable.Line(path.Base(file)))
	switch {
	case file == "", file == "file" && line == 0:
		return ""
	case line <= 0:
		return name
	}
	return fmt.Sprintf("%s:%d", name, line)
}
