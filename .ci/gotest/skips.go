package main

import (
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
)

// allowance permits the skips whose names and messages match two regular expressions. A name is the import path, a
// space and the test.
type allowance struct{ name, message, reason string }

func (a allowance) permits(r result) bool {
	return regexp.MustCompile(a.name).MatchString(r.name()) && regexp.MustCompile(a.message).MatchString(r.Message)
}

// checkSkips lists the tests that were skipped and never ran, and returns an error unless all of them are allowed.
func checkSkips(results []result, allowances []allowance, out io.Writer) error {
	ran := map[string]bool{}
	for _, r := range results {
		ran[r.name()] = ran[r.name()] || r.Action != "skip"
	}
	if len(ran) == 0 {
		return errors.New("no test results were recorded")
	}
	// A test may be skipped for one reason under -short, and for another in the step that should run it.
	neverRan := slices.DeleteFunc(slices.Clone(results), func(r result) bool { return ran[r.name()] })
	permitted := map[string]bool{}
	for _, a := range allowances {
		count := 0
		for _, r := range neverRan {
			if !permitted[r.name()] && a.permits(r) {
				permitted[r.name()] = true
				count++
			}
		}
		if count > 0 {
			fmt.Fprintf(out, "allowed, %d of %s: %s\n", count, a.name, a.reason)
		}
	}
	var unexpected []string
	for _, r := range neverRan {
		if !permitted[r.name()] {
			unexpected = append(unexpected, r.name()+": "+r.Message)
		}
	}
	if len(unexpected) > 0 {
		slices.Sort(unexpected)
		return fmt.Errorf("no step ran these tests; run them, or give the reason in .ci/gotest/allowed.go:\n%s",
			strings.Join(slices.Compact(unexpected), "\n"))
	}
	fmt.Fprintf(out, "%d tests and subtests ran, and %d were skipped for a listed reason\n",
		len(ran)-len(permitted), len(permitted))
	return nil
}
