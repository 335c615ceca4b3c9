package full

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"raftsim/internal/linux/preempt"
)

// framedOutput makes a test binary print everything, with a marker before each status line.
const (
	framedOutput = "-test.v=test2json"
	frameMarker  = "\x16"
	// noTests is the line from which the go command learns that no test has run.
	noTests = "testing: warning: no tests to run\n"
)

// testFlags separates the arguments of a test binary that must not influence a run from the rest.
type testFlags struct {
	verbosity, run string
	failFast       bool
	// oneProcess is set by flags whose meaning spans tests.
	oneProcess bool
	rest       []string
}

func parseTestFlags(args []string) testFlags {
	f := testFlags{verbosity: "false", oneProcess: slices.ContainsFunc(args, spansTests)}
	for _, arg := range args {
		switch name, value, _ := strings.Cut(arg, "="); {
		case name == "-test.v":
			f.verbosity = value
		case name == "-test.run":
			f.run = value
		case arg == "-test.count=1":
		default:
			f.failFast = f.failFast || arg == "-test.failfast=true"
			f.rest = append(f.rest, arg)
		}
	}
	return f
}

func spansTests(arg string) bool {
	switch preempt.GoFlagName(arg) {
	case "test.bench", "test.list", "test.shuffle":
		return true
	case "test.run": // after -args, the value may be a separate argument
		return !strings.Contains(arg, "=")
	case "test.artifacts":
		return false
	}
	return len(keptFiles("", []string{arg})) > 0
}

// patternFor narrows -run to one top-level test. It returns "" if -run excludes the test.
func (f *testFlags) patternFor(test string) (string, error) {
	var narrowed []string
	for _, alternative := range splitPattern(f.run, '|') {
		levels := splitPattern(alternative, '/')
		matches, err := regexp.MatchString(strings.ReplaceAll(levels[0], " ", "_"), test)
		if err != nil {
			return "", fmt.Errorf("-run: %w", err)
		}
		if matches {
			levels[0] = "^" + test + "$"
			narrowed = append(narrowed, strings.Join(levels, "/"))
		}
	}
	return strings.Join(slices.Compact(narrowed), "|"), nil
}

// splitPattern splits a regular expression at separators outside brackets and parentheses.
func splitPattern(pattern string, separator byte) (parts []string) {
	start, brackets, parentheses := 0, 0, 0
	for i := 0; i < len(pattern); i++ {
		switch c := pattern[i]; {
		case c == '\\':
			i++
		case c == '[':
			brackets++
		case c == ']':
			brackets = max(0, brackets-1)
		case brackets > 0:
		case c == '(':
			parentheses++
		case c == ')':
			parentheses--
		case c == separator && parentheses == 0:
			parts, start = append(parts, pattern[start:i]), i+1
		}
	}
	return append(parts, pattern[start:])
}

var (
	summaryLine = regexp.MustCompile("\x16(PASS|FAIL)\n|" + noTests)
	unnamedLine = regexp.MustCompile("\x16=== NAME +\n")
	// marker matches the frame marker and the two that enclose an error. ESC escapes any of the four.
	marker = regexp.MustCompile("\x1b([\x16\x0f\x0e\x1b])|[\x16\x0f\x0e]")
)

// format converts one test's framed output to the requested verbosity.
func (f *testFlags) format(output string, failed bool) string {
	output = summaryLine.ReplaceAllString(output, "")
	switch {
	case f.verbosity == "test2json":
		return output
	case f.verbosity != "false":
		output = unnamedLine.ReplaceAllString(output, "")
	case failed:
		return withoutVerbosity(output)
	default:
		return ""
	}
	return removeMarkers(output)
}

func removeMarkers(output string) string { return marker.ReplaceAllString(output, "$1") }
