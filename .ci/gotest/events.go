package main

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
)

// result is the outcome of a test or subtest.
type result struct {
	Package, Test string
	// Action is "pass", "fail" or "skip".
	Action string
	// Message is the last line that a skipped test printed.
	Message string
}

func (r result) name() string { return r.Package + " " + r.Test }

// slowSeconds is the time from which a test is named, to show where the time of CI goes.
const slowSeconds = 10

// noteMark starts a log message that is printed even if its test passes.
const noteMark = "NOTE: "

// readEvents reads the output of go test -json. It prints the packages' own lines, and the output of the tests that
// failed or did not finish.
func readEvents(in io.Reader, out io.Writer) ([]result, error) {
	var results []result
	running := map[string]map[string][]string{} // output by package and test
	for lines := bufio.NewReader(in); ; {
		line, err := lines.ReadBytes('\n')
		if errors.Is(err, io.EOF) && len(line) == 0 {
			return results, nil
		} else if err != nil && !errors.Is(err, io.EOF) {
			return results, err
		}
		var e struct {
			Action, Package, Test, Output string
			Elapsed                       float64
		}
		if json.Unmarshal(line, &e) != nil {
			e.Output = string(line)
		}
		if running[e.Package] == nil {
			running[e.Package] = map[string][]string{}
		}
		tests := running[e.Package]
		switch {
		case e.Test == "" && e.Action == "fail": // a panic or a timeout leaves tests unfinished
			for _, name := range slices.Sorted(maps.Keys(tests)) {
				fmt.Fprintf(out, "--- UNFINISHED: %s\n%s", name, strings.Join(tests[name], ""))
			}
		case e.Output == "PASS\n", strings.HasPrefix(e.Output, "=== "):
		case e.Test == "", strings.Contains(e.Output, noteMark):
			fmt.Fprint(out, e.Output)
		case e.Action == "output":
			tests[e.Test] = append(tests[e.Test], e.Output)
		case e.Action == "pass", e.Action == "fail", e.Action == "skip":
			r := result{Package: e.Package, Test: e.Test, Action: e.Action}
			switch e.Action {
			case "fail":
				fmt.Fprint(out, strings.Join(tests[e.Test], ""))
			case "pass":
				if e.Elapsed >= slowSeconds && strings.Count(e.Test, "/") <= 1 {
					fmt.Fprintf(out, "slow: %.0fs %s\n", e.Elapsed, r.name())
				}
			case "skip":
				r.Message = lastMessage(tests[e.Test])
			}
			results = append(results, r)
			delete(tests, e.Test)
		}
	}
}

func lastMessage(output []string) string {
	for _, line := range slices.Backward(output) {
		if line = strings.TrimSpace(line); line != "" && !strings.HasPrefix(line, "--- ") {
			return line
		}
	}
	return ""
}
