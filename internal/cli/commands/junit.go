package commands

import (
	"encoding/xml"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"raftsim/internal/campaign/fuzz"
	"raftsim/scenarios"
)

// junitReport is a summary in the format that CI systems take from JUnit: a test case for each scenario, or for each kind of failure.
type junitReport struct {
	XMLName xml.Name     `xml:"testsuites"`
	Suites  []junitSuite `xml:"testsuite"`
}

type junitSuite struct {
	Name     string      `xml:"name,attr"`
	Tests    int         `xml:"tests,attr"`
	Failures int         `xml:"failures,attr"`
	Errors   int         `xml:"errors,attr"`
	Skipped  int         `xml:"skipped,attr"`
	Time     string      `xml:"time,attr"`
	Cases    []junitCase `xml:"testcase"`
	// Warnings names the settings without effect, one per line.
	Warnings string `xml:"system-err,omitempty"`
}

type junitCase struct {
	Class   string      `xml:"classname,attr"`
	Name    string      `xml:"name,attr"`
	Time    string      `xml:"time,attr"`
	Failure *junitFault `xml:"failure"`
	Error   *junitFault `xml:"error"`
	// Skipped is for what was not settled: it neither passed nor failed.
	Skipped *junitFault `xml:"skipped"`
	// Output is the evidence for a rule.
	Output string `xml:"system-out,omitempty"`
}

type junitFault struct {
	Message string `xml:"message,attr"`
	Type    string `xml:"type,attr,omitempty"`
	Text    string `xml:",chardata"`
}

// fault puts what was wrong where its verdict belongs.
func (c *junitCase) fault(verdict scenarios.Verdict, f *junitFault) {
	switch verdict {
	case scenarios.Violation:
		c.Failure = f
	case scenarios.Inconclusive, knownFailure:
		f.Type, c.Skipped = "", f
	default:
		c.Error = f
	}
}

func seconds(s float64) string { return fmt.Sprintf("%.3f", s) }

// write writes a report of one suite.
func (u *junitSuite) write(path string) error {
	u.Tests = len(u.Cases)
	for _, c := range u.Cases {
		switch {
		case c.Failure != nil:
			u.Failures++
		case c.Error != nil:
			u.Errors++
		case c.Skipped != nil:
			u.Skipped++
		}
	}
	return writeFile(path, func(w io.Writer) error {
		if _, err := io.WriteString(w, xml.Header); err != nil {
			return err
		}
		to := xml.NewEncoder(w)
		to.Indent("", "  ")
		if err := to.Encode(junitReport{Suites: []junitSuite{*u}}); err != nil {
			return err
		}
		_, err := io.WriteString(w, "\n")
		return err
	})
}

// addUnfinished adds an error, so that CI does not show incomplete work as green.
func (u *junitSuite) addUnfinished(why string) {
	u.Cases = append(u.Cases, junitCase{Class: u.Name, Name: "incomplete", Time: "0", Error: &junitFault{Message: why}})
}

// addSkipped adds a skipped case for each scenario that did not apply.
func (u *junitSuite) addSkipped(skipped skippedScenarios) {
	for _, reason := range slices.Sorted(maps.Keys(skipped)) {
		for _, name := range skipped[reason] {
			u.Cases = append(u.Cases, junitCase{Class: u.Name, Name: name, Time: "0", Skipped: &junitFault{Message: reason}})
		}
	}
}

// writeJUnit writes the result of a fuzz campaign: one case for the runs that passed, and one per group of failures.
// Known failures are skipped cases.
func writeJUnit(path string, s Streams, name string, r *fuzz.Report, unfinished bool, warnings ...string) error {
	name = s.Called() + " " + name
	u := junitSuite{Name: name, Time: seconds(r.RunS), Warnings: strings.Join(warnings, "\n")}
	passed := r.Runs - r.Violations - r.Inconclusive - r.Errors
	u.Cases = append(u.Cases, junitCase{Class: name, Name: Count(passed, "run") + " passed", Time: seconds(r.RunS)})
	for _, g := range r.Groups {
		fault := &junitFault{Message: Count(g.Count, "run") + ": " + g.Failures[0].Line, Type: g.Property}
		for _, f := range g.Failures {
			fault.Text += f.Line + "\n  replay: " + f.Replay + "\n"
			if f.Shrink != "" {
				fault.Text += "  shrink: " + f.Shrink + "\n"
			}
		}
		verdict := scenarios.Verdict(g.Verdict)
		if g.Known != 0 {
			verdict = knownFailure
			fault.Message = "known failure, " + fault.Message
		}
		c := junitCase{Class: name, Name: g.Title() + ": " + g.Message, Time: "0"}
		c.fault(verdict, fault)
		u.Cases = append(u.Cases, c)
	}
	if unfinished || r.Runs == 0 {
		u.addUnfinished("the campaign is incomplete after " + Count(r.Runs, "run"))
	}
	return u.write(path)
}

// junit is what a sweep came to: a case for each scenario.
func (t *Table) junit(s Streams, m *mutantFlag, unreached []scenarios.Unreached) *junitSuite {
	u := &junitSuite{Name: s.Called() + " run", Warnings: strings.Join(t.unchecked.Warnings(), "\n")}
	var total float64
	for _, r := range t.rows {
		if r.runs == 0 {
			if r.notRun != "" { // or else the sweep was interrupted
				skipped := &junitFault{Message: notRun + ": " + r.notRun}
				u.Cases = append(u.Cases, junitCase{Class: u.Name, Name: r.name, Time: "0", Skipped: skipped})
			}
			continue
		}
		total += r.wall.Seconds()
		c := junitCase{Class: u.Name, Name: r.name, Time: seconds(r.wall.Seconds())}
		text := strings.Join(r.failures, "")
		for _, missed := range unreached {
			if t.index[missed.File.Path] == r {
				r.worst = scenarios.Violation
				text += fmt.Sprintf("no seed reached %q, which the scenario lists under sometimes\n", missed.State)
			}
		}
		if text != "" {
			first, _, _ := strings.Cut(text, "\n")
			failed := r.runs - r.verdicts[scenarios.Pass] - r.verdicts[knownFailure]
			message := fmt.Sprintf("%d of %s failed: %s", failed, Count(r.runs, "run"), first)
			c.fault(r.worst, &junitFault{Message: message, Text: text})
		} else if known := r.verdicts[knownFailure]; known > 0 {
			c.fault(knownFailure, &junitFault{Message: Count(known, "known failure") + " in " + Count(r.runs, "run")})
		} else if reason := r.untested(); reason != "" {
			c.Skipped = &junitFault{Message: "not tested: " + reason}
		}
		if r.basic != nil && r.basic.Rule != nil {
			r.describeRule(&c, t.breachText(s, m, r.basic.Name))
		}
		u.Cases = append(u.Cases, c)
	}
	for _, l := range t.otherLines() {
		fault := &junitFault{Message: l.text, Text: t.breachText(s, m, l.name)}
		u.Cases = append(u.Cases, junitCase{Class: u.Name, Name: l.name, Time: "0", Failure: fault})
	}
	u.Time = seconds(total)
	return u
}
