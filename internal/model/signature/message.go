// Package signature reduces the text and the stack trace of a failure to the parts that stay the same whenever one bug
// fires. A run and a campaign must tell failures apart alike, or else a known failure could stand for a new one.
package signature

import (
	"regexp"
	"strings"

	"raftsim/internal/model/script"
)

// Reason normalizes the reason of a check's failure. The reason of a workload's failure is the name of a command, whose
// digits are significant.
func Reason(check, reason string) string {
	if check == script.Workload {
		return reason
	}
	return Normalize(reason)
}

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
