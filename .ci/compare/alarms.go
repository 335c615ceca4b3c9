package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"raftsim/internal/model/rule"
	"raftsim/scenarios"
)

func alarmChecks(_ context.Context, w *workspace) (checks []check, err error) {
	for _, s := range correctSubjects {
		checks = append(checks, check{s.String(), w.runner(s).compareAlarms})
	}
	return append(checks, w.tableChecks()...), nil
}

// compareAlarms finds the current build worse if it has an alarm that the release lacks, or tests a rule less. After a
// difference, both builds get more seeds, because the other build may show the same with another seed.
func (run runner) compareAlarms(ctx context.Context) (finding, error) {
	var runs [sides][]record
	var losses []string
	var seeds uint64
	for _, total := range []uint64{2, 8} {
		if err := run.extend(ctx, &runs, seeds, total); err != nil {
			return finding{}, err
		}
		seeds = total
		before, after := summarize(runs[released]), summarize(runs[current])
		losses = after.lossesSince(before)
		if len(losses) > 0 {
			continue
		}
		if len(after.rules) == 0 {
			return finding{}, errors.New("neither build tests a rule; check the subject")
		}
		return finding{text: fmt.Sprintf("%d runs, %d rules tested, alarms %q; the release has %d, %d and %d alarms",
			len(runs[current]), len(after.rules), slices.Sorted(maps.Keys(after.alarms)),
			len(runs[released]), len(before.rules), len(before.alarms))}, nil
	}
	return finding{worse: true, text: fmt.Sprintf("with %d seeds, %s", seeds, strings.Join(losses, "; "))}, nil
}

// A summary describes the runs of one build on a correct subject.
type summary struct {
	// alarms names a seed for each failure, warning and missing verdict of each test.
	alarms map[string]string
	// rules has the best outcome of each rule that was tested: held or partly.
	rules map[string]string
}

func summarize(runs []record) summary {
	s := summary{alarms: map[string]string{}, rules: map[string]string{}}
	for _, r := range runs {
		where := fmt.Sprintf("seed %d", r.Seed)
		if r.Verdict != scenarios.Pass {
			for _, f := range append([]failure{r.failure}, r.Failures...) {
				s.alarms[fmt.Sprintf("%s %s/%s in %s", r.Verdict, f.Property, f.Code, r.Path)] = where
			}
		}
		for _, f := range r.Deviations {
			s.alarms["warning "+f.Property+"/"+f.Code+" in "+r.Path] = where
		}
		for _, o := range r.Unmet {
			s.alarms["unmet obligation "+o.Name] = o.Reason
		}
		for _, tested := range r.Rules {
			if tested.Outcome == rule.Held || tested.Outcome == rule.Partly && s.rules[tested.Name] == "" {
				s.rules[tested.Name] = tested.Outcome
			}
		}
	}
	return s
}

func (s summary) lossesSince(before summary) (losses []string) {
	for alarm, where := range s.alarms {
		if _, known := before.alarms[alarm]; !known {
			losses = append(losses, fmt.Sprintf("new %s (%s)", alarm, where))
		}
	}
	for name, outcome := range before.rules {
		switch {
		case s.rules[name] == "":
			losses = append(losses, "rule "+name+" is no longer tested")
		case s.rules[name] == rule.Partly && outcome == rule.Held:
			losses = append(losses, "rule "+name+" is now tested only in part")
		}
	}
	slices.Sort(losses)
	return losses
}
