package retest

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"slices"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/campaign/fuzz"
	"raftsim/internal/campaign/shrink"
	"raftsim/internal/campaign/triage"
	"raftsim/internal/campaign/userfile"
	"raftsim/internal/failure"
	"raftsim/internal/generate/cases"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/internal/util/cmdline"
	"raftsim/internal/util/lists"
	"raftsim/internal/util/textfile"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

// This file reads the failures that retest takes: from results files, run --json, traces and scenarios.

// Loader reads saved failures. Only Known and Seeds may be left out, and Subject for the built-in Raft.
type Loader struct {
	Subject *subject.Subject
	// Known leaves out the failures of results files that it accepts.
	Known *triage.Known
	// Seeds are those with which the old build failed the scenarios.
	Seeds []uint64
	// Scenarios reads a scenario, or a group of built-in scenarios.
	Scenarios func(path string) ([]scenarios.File, error)
	// Scenario reads the scenario of a saved run, and prints nothing.
	Scenario func(path string) (scenarios.File, error)
	// Notef reports a saved result that is not retested.
	Notef func(format string, a ...any)
}

// LoadScenario loads the scenario of a saved run. A deleted file is an error even if a built-in scenario has its name.
func LoadScenario(under *subject.Subject, path string) (scenarios.File, error) {
	tests, _, err := assess.Load(under, path)
	if err != nil {
		return scenarios.File{}, err
	}
	return tests[0].File, nil
}

// Load returns the failures in the files.
func (l *Loader) Load(paths []string) (all []Finding, err error) {
	var campaigns []string
	for _, path := range paths {
		var found []Finding
		switch userfile.KindOf(path) {
		case userfile.Results:
			campaigns = append(campaigns, path)
		case userfile.Records:
			found, err = l.failuresOfRecords(path)
		default:
			found, err = l.failuresOfFile(path)
		}
		if err != nil {
			return nil, err
		}
		all = append(all, found...)
	}
	ofCampaigns, err := l.failuresOfCampaigns(campaigns)
	if err != nil {
		return nil, err
	}
	return append(all, ofCampaigns...), nil
}

// failureFor returns the failure with a check and code, which it adds if there is none.
func failureFor(all *[]Finding, check, code string) *Finding {
	i := slices.IndexFunc(*all, func(f Finding) bool { return f.Check == check && f.Code == code })
	if i < 0 {
		i, *all = len(*all), append(*all, Finding{Check: check, Code: code})
	}
	return &(*all)[i]
}

// NotRetested is the format of the note for a saved result that is not [Retestable].
const NotRetested = "not retested, because it is no violation of the subject: %s\n"

// Retestable reports whether a saved result is a violation by the subject.
func Retestable(outcome, check string) bool {
	return outcome == string(scenarios.Violation) && check != scenarios.ExpectedViolation
}

// failuresOfCampaigns reads results files. Groups that differ only in a panic's site or message become one failure,
// because an edit changes both.
func (l *Loader) failuresOfCampaigns(paths []string) ([]Finding, error) {
	if len(paths) == 0 {
		return nil, nil
	}
	report, err := fuzz.Merge(paths)
	if err != nil {
		return nil, err
	}
	if _, err := l.Subject.Plays(report.Subject); err != nil {
		return nil, fmt.Errorf("cannot retest %s: %w", paths[0], err)
	}
	var all []Finding
	for _, g := range report.Groups {
		if !Retestable(g.Verdict, g.Property) {
			l.Notef(NotRetested, g.Failures[0].Line)
			continue
		}
		if l.Known.Match(fuzz.SymptomOf(&g.Failures[0])) != nil {
			continue
		}
		one := failureFor(&all, g.Property, g.Code)
		one.Build = cmp.Or(report.Subject, g.Failures[0].Source)
		one.Rate = Rate{Failed: min(one.Rate.Failed+g.Count, report.Runs), Runs: report.Runs}
		for _, saved := range g.Failures {
			one.CodesWas = lists.AppendNew(one.CodesWas, fuzz.SymptomOf(&saved).Fields.CodesWas...)
			record, err := l.OfResults(saved.Path, saved)
			if err != nil {
				return nil, err
			}
			one.Examples = append(one.Examples, record.example())
		}
	}
	return all, nil
}

// maxRecordLine bounds a line of run --json.
const maxRecordLine = 16 << 20

// record holds the fields of a line of run --json that a retest needs.
type record struct {
	recordedFailure
	Seed                  uint64
	Subject, Replay, Path string
	Situations, Faults    []string
	Text                  string `json:"scenario_text"`
	// Failures is set if the run has several.
	Failures  []recordedFailure
	Unreached []struct{ File string }
	Goals     []recordedGoal
}

type recordedGoal struct {
	File, Goal, Seeds string
	Outcome           scenarios.GoalOutcome
}

type recordedFailure struct {
	Verdict, Property, Code, Detail string
	Known                           bool
	Fields                          failure.Fields
}

// readRecords calls each for every line that run --json has printed.
func readRecords(path string, each func(*record) error) (err error) {
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, file.Close()) }()
	lines := bufio.NewScanner(textfile.NewReader(file))
	lines.Buffer(nil, maxRecordLine)
	n := 1
	for ; lines.Scan(); n++ {
		if len(bytes.TrimSpace(lines.Bytes())) == 0 {
			continue
		}
		var r record
		if err := json.Unmarshal(lines.Bytes(), &r); err != nil {
			return fmt.Errorf("%s:%d: not a record of raftsim run --json; save only its standard output: %w", path, n, err)
		}
		if err := each(&r); err != nil {
			return fmt.Errorf("%s:%d: %w", path, n, err)
		}
	}
	if errors.Is(lines.Err(), bufio.ErrTooLong) {
		return fmt.Errorf("%s:%d: the line is longer than %d MiB", path, n, maxRecordLine>>20)
	}
	return lines.Err()
}

// failuresOfRecords reads the output of run --json. A failure's rate covers the scenarios that showed it.
func (l *Loader) failuresOfRecords(path string) ([]Finding, error) {
	var all []Finding
	var unreached []string
	var goals []recordedGoal
	leftOut, texts := map[string]bool{}, map[string]string{}
	runs, passes := map[string]uint64{}, map[string]uint64{}
	runOf := func(name string) *FailedRun { return &FailedRun{RunID: assess.RunID{Path: name}, Text: texts[name]} }
	err := readRecords(path, func(r *record) error {
		if _, err := l.Subject.Plays(r.Subject); err != nil {
			return err
		}
		for _, u := range r.Unreached {
			unreached = append(unreached, u.File)
		}
		goals = append(goals, r.Goals...)
		name := r.Path
		if name == "" { // an earlier release printed only the command
			name = cmdline.ScenarioOf(r.Replay)
		}
		runs[name]++
		texts[name] = cmp.Or(texts[name], r.Text)
		if r.Verdict == string(scenarios.Pass) {
			passes[name]++
		}
		failures := r.Failures
		if len(failures) == 0 {
			failures = []recordedFailure{r.recordedFailure}
		}
		for _, saved := range failures {
			if saved.Verdict == string(scenarios.Pass) || saved.Known {
				continue
			}
			if !Retestable(saved.Verdict, saved.Property) {
				if !leftOut[name] {
					l.Notef(NotRetested, name+": "+cmp.Or(saved.Detail, saved.Verdict))
				}
				leftOut[name] = true
				continue
			}
			one := failureFor(&all, saved.Property, saved.Code)
			one.CodesWas = lists.AppendNew(one.CodesWas, saved.Fields.CodesWas...)
			i := slices.IndexFunc(one.Examples, func(e Example) bool { return e.File.Path == name })
			if i < 0 {
				file, err := l.Scenario(name)
				file.Path, one.Build = name, r.Subject
				example := Example{File: file, Faults: r.Faults, Situations: r.Situations}
				if err != nil {
					example = example.onlySaved(runOf(name), err)
				}
				if example.File.Scenario == nil {
					return err
				}
				i, one.Examples = len(one.Examples), append(one.Examples, example)
			}
			if e := &one.Examples[i]; !slices.Contains(e.Seeds, r.Seed) {
				e.Seeds = append(e.Seeds[:min(len(e.Seeds), maxSavedSeeds-1)], r.Seed)
				e.Rate.Failed++
				e.AddRun(r.Situations, r.Faults)
			}
		}
		return nil
	})
	for i := range all {
		one := &all[i]
		for k := range one.Examples {
			e := &one.Examples[k]
			// fuzz --json prints only the failures of its generator, so their rate is unknown.
			if name := e.File.Path; passes[name] == 0 && e.File.Draw != nil && cases.At(name) == nil {
				e.Rate = Rate{}
				continue
			}
			e.Rate = Rate{e.Rate.Failed, runs[e.File.Path]}.Measured()
			one.Rate = Rate{Failed: one.Rate.Failed + e.Rate.Failed, Runs: one.Rate.Runs + e.Rate.Runs}
		}
		if slices.ContainsFunc(one.Examples, func(e Example) bool { return !e.Rate.Known() }) {
			one.Rate = Rate{}
		}
		var examples []Example
		for _, e := range one.Examples {
			examples = append(examples, e.withSaved(runOf(e.File.Path), l.Subject)...)
		}
		one.Examples = examples
	}
	for _, name := range slices.Compact(unreached) {
		more, loadErr := l.failuresOfFile(name)
		all, err = append(all, more...), cmp.Or(err, loadErr)
	}
	for _, g := range goals {
		if g.Outcome == scenarios.GoalMissed {
			one, loadErr := l.failureOfGoal(g)
			all, err = append(all, one), cmp.Or(err, loadErr)
		}
	}
	return all, err
}

func (l *Loader) failureOfGoal(g recordedGoal) (Finding, error) {
	seeds, err := script.ParseSeeds(g.Seeds)
	if err != nil {
		return Finding{}, fmt.Errorf("the seeds of the goal %q: %w", g.Goal, err)
	}
	file, err := l.Scenario(g.File)
	if err != nil {
		return Finding{}, err
	}
	example := Example{File: file}
	example.listSeeds(seeds)
	return Finding{Check: GoalCheck, Code: g.Goal, Examples: []Example{example}}, nil
}

// maxSavedSeeds bounds the seeds that are kept of one scenario.
const maxSavedSeeds = 5

// failuresOfFile reads a trace, a scenario, or a group of built-in scenarios.
func (l *Loader) failuresOfFile(path string) ([]Finding, error) {
	trace, err := scenarios.OpenTrace(path)
	if err == nil {
		defer trace.Close()
		return l.failureOfTrace(trace)
	}
	if !errors.Is(err, scenarios.ErrNoTrace) {
		return nil, err
	}
	files, err := l.Scenarios(path)
	var all []Finding
	for _, file := range files {
		all = append(all, l.failureOfScenario(file))
	}
	return all, err
}

// failureOfScenario returns the violation that a scenario expects, or else a failure that matches any violation.
func (l *Loader) failureOfScenario(file scenarios.File) Finding {
	seeds := file.Scenario.Seeds
	record := l.OfScenario(file, append(slices.Clip(l.Seeds), seeds[0].First)[0])
	one := Finding{Check: record.Symptom.Check, Code: record.Symptom.Code}
	// shrink lists the first seeds only if all of them fail. A single seed was selected for failing.
	if one.Check != "" && len(seeds) == 1 && seeds[0].First == 1 && seeds.Len() > 1 {
		one.Rate = Rate{Failed: seeds.Len(), Runs: seeds.Len()}
	}
	example := Example{File: file, Seeds: slices.Clone(l.Seeds), Listed: file.SeedsFor(l.Subject)}
	if one.Check != "" {
		example.Situations = shrink.Situations(file.Source)
	}
	if example.Listed == nil {
		example.Listed = seeds
	}
	if len(l.Seeds) > 0 && (file.Draw != nil || l.Subject.Capabilities().Has(capability.Costly)) {
		example.Listed = nil // as for run --seed; the default seeds would take far longer than the retest itself
	}
	one.Examples = []Example{example}
	// The scenario that failed has to show the fix. The generator's others can refute it, in case that has changed.
	if len(l.Seeds) > 0 && record.Fallback.Scenario != nil && cases.At(file.Path) == nil {
		one.Examples[0].File, example.edited = record.File, true
		one.Examples = append(one.Examples, example)
	}
	return one
}

// failureOfTrace reads a trace. If its code is unknown, every code of its check matches.
func (l *Loader) failureOfTrace(t *scenarios.Trace) ([]Finding, error) {
	if _, err := l.Subject.Plays(t.Subject); err != nil {
		return nil, fmt.Errorf("cannot retest %s: %w", t.File.Path, err)
	}
	record, err := l.OfTrace(t)
	if err != nil || record.ID() == "" {
		return nil, err
	}
	s, example := record.Symptom, record.example()
	example.Seeds = lists.AppendNew(example.Seeds, l.Seeds...)
	return []Finding{{Check: s.Check, Code: s.Code, Build: t.Subject, Examples: []Example{example}}}, nil
}
