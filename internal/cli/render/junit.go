package render

import (
	"cmp"
	"encoding/xml"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strings"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/campaign/fuzz"
	"raftsim/internal/campaign/triage"
	"raftsim/internal/campaign/userfile"
	"raftsim/internal/cli/console"
	"raftsim/internal/cli/mutant"
	"raftsim/internal/model/obligation"
	"raftsim/internal/model/rule"
	"raftsim/internal/util/phrase"
	"raftsim/scenarios"
)

// junitReport is a summary in the format that CI systems take from JUnit: a test case for each scenario, or for each
// kind of failure.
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
	// Output lists the gaps of all runs together.
	Output string `xml:"system-out,omitempty"`
	// Warnings names the settings without effect, and the departures from Raft that fail no check.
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
	// Output is the evidence for a rule, or what the runs did not exercise.
	Output string `xml:"system-out,omitempty"`
}

type junitFault struct {
	Message string `xml:"message,attr"`
	Type    string `xml:"type,attr,omitempty"`
	Text    string `xml:",chardata"`
}

// fault records a failure. CI systems show a skipped case as green, so an inconclusive one is an error.
func (c *junitCase) fault(verdict scenarios.Verdict, f *junitFault) {
	switch verdict {
	case scenarios.Violation:
		c.Failure = f
	case assess.KnownFailure:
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
	return userfile.Write(path, func(w io.Writer) error {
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

// WriteJUnitError writes the report of a command that has failed before it had any result.
func WriteJUnitError(path string, s console.Streams, why string) error {
	u := junitSuite{Name: s.Called(), Time: "0"}
	u.addUnfinished(why)
	return u.write(path)
}

// JUnitFails reports whether a file is a report with a failure or an error.
func JUnitFails(path string) bool {
	if !userfile.IsRegular(path) {
		return false
	}
	var report junitReport
	data, err := os.ReadFile(path)
	return err == nil && xml.Unmarshal(data, &report) == nil &&
		slices.ContainsFunc(report.Suites, func(u junitSuite) bool { return u.Failures+u.Errors > 0 })
}

// conclude makes the suite fail if the command does, also for a reason that belongs to none of its cases.
func (u *junitSuite) conclude(d obligation.Decision) {
	bad := func(c junitCase) bool { return c.Failure != nil || c.Error != nil }
	if d.Outcome != obligation.Pass && !slices.ContainsFunc(u.Cases, bad) {
		u.addUnfinished(cmp.Or(strings.Join(describeUnmet(d), "; "), string(d.Outcome)))
	}
}

// addSkipped adds a skipped case for each scenario that did not apply.
func (u *junitSuite) addSkipped(skipped map[string][]string) {
	for _, reason := range slices.Sorted(maps.Keys(skipped)) {
		for _, name := range skipped[reason] {
			u.Cases = append(u.Cases, junitCase{Class: u.Name, Name: name, Time: "0", Skipped: &junitFault{Message: reason}})
		}
	}
}

// gapsText lists the gaps of a scenario, or for "" those of all runs together.
func gapsText(gaps triage.Gaps, scenario string) string {
	own := gaps.Where(func(g triage.Gap) bool { return g.Scenario == scenario })
	return strings.Join(own.In(triage.TestView).Lines(), "\n")
}

// WriteJUnit writes the result of a fuzz campaign: one case for the runs that passed, and one per group of failures.
// Known failures are skipped cases. more holds the gaps that the report does not record.
func WriteJUnit(
	path string, s console.Streams, name string, r *fuzz.Report, unfinished bool, more ...triage.Gap,
) error {
	var warnings []string
	notes := append(campaignGaps(r), more...).In(triage.TestView).Lines()
	notes = append(campaignAccount(r).VariantLines(), notes...)
	for _, a := range fuzz.Accounts(r) {
		warnings = append(warnings, a.Warnings()...)
	}
	warnings = append(warnings, warningLines(campaignAccount(r).NewWarnings())...)
	name = s.Called() + " " + name
	u := junitSuite{Name: name, Time: seconds(r.RunS), Warnings: strings.Join(warnings, "\n")}
	passed := r.Runs - r.Violations - r.Inconclusive - r.Errors
	output := strings.Join(append([]string{phrase.Count(passed, "run") + " passed"}, notes...), "\n")
	// CI systems follow a test by its name, so the name has no count.
	u.Cases = append(u.Cases, junitCase{Class: name, Name: "runs that passed", Time: seconds(r.RunS), Output: output})
	if why := incompleteCampaign(r); why != "" {
		u.Cases[0].Skipped = &junitFault{Message: "incomplete: " + why}
	}
	for _, g := range r.Groups {
		fault := &junitFault{Message: phrase.Count(g.Count, "run") + ": " + g.Failures[0].Line, Type: g.Property}
		for _, f := range g.Failures {
			fault.Text += f.Line + "\n  replay: " + f.Replay + "\n"
			if f.Shrink != "" {
				fault.Text += "  shrink: " + f.Shrink + "\n"
			}
		}
		verdict := scenarios.Verdict(g.Verdict)
		if g.Known != 0 {
			verdict = assess.KnownFailure
			fault.Message = "known failure, " + fault.Message
		}
		c := junitCase{Class: name, Name: g.Title() + ": " + g.Message, Time: "0"}
		c.fault(verdict, fault)
		u.Cases = append(u.Cases, c)
	}
	if unfinished || r.Runs == 0 {
		u.addUnfinished("the campaign is incomplete after " + phrase.Count(r.Runs, "run"))
	}
	u.conclude(decideCampaign(s, r, unfinished))
	return u.write(path)
}

// junit returns a suite with a case for each scenario.
func (t *Table) junit(s console.Streams, m *mutant.Flag, gaps triage.Gaps) *junitSuite {
	account := t.Account()
	warnings := append(account.Warnings(), warningLines(withCommands(s, m, account.NewWarnings()))...)
	u := &junitSuite{Name: s.Called() + " run", Warnings: strings.Join(warnings, "\n")}
	u.Output = strings.Join(append(account.VariantLines(), gapsText(gaps, "")), "\n")
	var total float64
	for _, r := range t.Rows {
		if r.Runs == 0 {
			if r.Skipped != "" { // or else the sweep was interrupted
				skipped := &junitFault{Message: obligation.NotShown.String() + ": " + r.Skipped.String()}
				u.Cases = append(u.Cases, junitCase{Class: u.Name, Name: r.Name, Time: "0", Skipped: skipped})
			}
			continue
		}
		total += r.Wall.Seconds()
		c := junitCase{Class: u.Name, Name: r.Name, Time: seconds(r.Wall.Seconds())}
		c.Output = gapsText(gaps, r.Name)
		if a := &r.Account; a.Availability.Runs > 0 && !a.Generated {
			c.Output = strings.TrimSpace(fmt.Sprintf("available: %v\n%s", &a.Availability, c.Output))
		}
		text, worst := strings.Join(t.notesOf(r).failures, ""), r.Worst()
		for _, line := range r.MetGoals() {
			c.Output = strings.TrimSpace(c.Output + "\nmet: " + line)
		}
		for _, short := range r.Shortfalls() {
			worst = scenarios.Violation
			text += shortfallText(s, m, &short) + "\n"
		}
		if text != "" {
			first, _, _ := strings.Cut(text, "\n")
			failed := r.Runs - r.Verdicts[scenarios.Pass] - r.Verdicts[assess.KnownFailure]
			message := fmt.Sprintf("%d of %s failed: %s", failed, phrase.Count(r.Runs, "run"), first)
			if failed == 0 {
				message = first
			}
			c.fault(worst, &junitFault{Message: message, Text: text})
		} else if unmet := r.Decide().Unmet; len(unmet) > 0 {
			c.fault(scenarios.Inconclusive, &junitFault{Message: triage.DescribeUnmet(&unmet[0])})
		} else if known := r.Verdicts[assess.KnownFailure]; known > 0 {
			c.fault(assess.KnownFailure,
				&junitFault{Message: phrase.Count(known, "known failure") + " in " + phrase.Count(r.Runs, "run")})
		} else if reason := r.Untested(); reason != "" {
			c.Skipped = &junitFault{Message: obligation.NotShown.String() + ": " + reason}
		} else if why := r.Account.NotWorking(); why != "" {
			c.Skipped = &junitFault{Message: "incomplete: the cluster did not work: " + why}
		} else if r.Case != nil && (r.Line().Incomplete() || r.Line().Outcome == assess.NotRun) {
			c.Skipped = &junitFault{Message: r.Line().Label() + ": " + r.Line().Text}
		}
		if r.IsRule() {
			c.describeRule(r.Line(), t.breachText(s, m, r.Case.Name))
		}
		why := cmp.Or(r.Account.Undecided(), r.AmbiguousSeeds())
		if why != "" && c.Failure == nil && c.Error == nil {
			c.Skipped = &junitFault{Message: "incomplete: " + why}
		}
		u.Cases = append(u.Cases, c)
	}
	for _, l := range t.OtherLines() {
		fault := &junitFault{Message: l.Text, Text: t.breachText(s, m, l.Name)}
		u.Cases = append(u.Cases, junitCase{Class: u.Name, Name: l.Name, Time: "0", Failure: fault})
	}
	u.Time = seconds(total)
	return u
}

// breachText lists an example of each new failure that is reported under a name, with the command that replays it.
func (t *Table) breachText(s console.Streams, m *mutant.Flag, name string) string {
	var text strings.Builder
	for _, f := range t.FindingsOf(name) {
		if f.Known == nil {
			text.WriteString(failureText(s, m, f.Example))
		}
	}
	return text.String()
}

// describeRule gives a rule's JUnit case the outcome of its line. failures describes the failures that belong to it.
func (c *junitCase) describeRule(l assess.Line, failures string) {
	outcome, text := l.Label(), l.Text
	c.Failure = nil // the failures of its own runs may belong to another line
	switch {
	case outcome == assess.Failed:
		c.Skipped, c.Error, c.Failure = nil, nil, &junitFault{Message: text, Text: failures}
	case c.Error != nil || c.Skipped != nil && outcome == assess.Accepted:
	case outcome == rule.Held:
		c.Skipped = nil
	case l.Remedy != "":
		c.Skipped = &junitFault{Message: outcome + ": " + text + "; " + l.Remedy}
	default:
		c.Skipped = &junitFault{Message: outcome + ": " + text}
	}
	c.Output = outcome + ": " + text
}
