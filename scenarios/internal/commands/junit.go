package commands

import (
	"encoding/xml"
	"fmt"
	"io"
	"strings"

	"raftsim/scenarios"
	"raftsim/scenarios/fuzz"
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
}

type junitCase struct {
	Class   string      `xml:"classname,attr"`
	Name    string      `xml:"name,attr"`
	Time    string      `xml:"time,attr"`
	Failure *junitFault `xml:"failure"`
	Error   *junitFault `xml:"error"`
	// Skipped is for what was not settled: it neither passed nor failed.
	Skipped *junitFault `xml:"skipped"`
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
	case scenarios.Inconclusive:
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

// writeJUnit writes what a hunt found: a case for the worlds that passed, and one for each kind of failure.
func writeJUnit(path string, s Streams, name string, r *fuzz.Report) error {
	name = s.Called() + " " + name
	u := junitSuite{Name: name, Time: seconds(r.RunS)}
	passed := r.Runs - r.Violations - r.Inconclusive - r.Errors
	u.Cases = append(u.Cases, junitCase{Class: name, Name: fmt.Sprintf("%s passed", Count(passed, "world")), Time: seconds(r.RunS)})
	for i := range r.Groups {
		g := &r.Groups[i]
		var text strings.Builder
		for k := range g.Failures {
			f := &g.Failures[k]
			fmt.Fprintf(&text, "%s\n  replay: %s\n  shrink: %s\n", f.Line, f.Replay, f.Shrink)
		}
		c := junitCase{Class: name, Name: g.Title(), Time: "0"}
		c.fault(scenarios.Verdict(g.Verdict), &junitFault{
			Message: fmt.Sprintf("%s: %s", Count(g.Count, "world"), g.Failures[0].Line), Type: g.Property, Text: text.String(),
		})
		u.Cases = append(u.Cases, c)
	}
	return u.write(path)
}

// junit is what a sweep came to: a case for each scenario.
func (t *Table) junit(s Streams, unreached []scenarios.Unreached) *junitSuite {
	u := &junitSuite{Name: s.Called() + " run"}
	var total float64
	for _, r := range t.rows {
		if r.runs == 0 {
			continue // the sweep was interrupted
		}
		total += r.wall.Seconds()
		c := junitCase{Class: u.Name, Name: r.name, Time: seconds(r.wall.Seconds())}
		text := strings.Join(r.failures, "")
		for _, missed := range unreached {
			if t.index[missed.File.Path] == r {
				r.worst = scenarios.Violation
				text += fmt.Sprintf("no seed reached %q, which the file says happens sometimes\n", missed.State)
			}
		}
		if text != "" {
			first, _, _ := strings.Cut(text, "\n")
			c.fault(r.worst, &junitFault{Message: fmt.Sprintf("%d of %s failed: %s", r.runs-r.verdicts[scenarios.Pass], Count(r.runs, "run"), first), Text: text})
		}
		u.Cases = append(u.Cases, c)
	}
	u.Time = seconds(total)
	return u
}
