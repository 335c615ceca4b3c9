package commands

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"raftsim/internal/campaign/fuzz"
	"raftsim/internal/campaign/retest"
	"raftsim/internal/campaign/triage"
	"raftsim/internal/campaign/userfile"
	"raftsim/internal/engine/verdict"
	tell "raftsim/internal/explain"
	"raftsim/internal/failure"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/internal/util/clihelp"
	"raftsim/internal/util/cmdline"
	"raftsim/scenarios"
)

// This file reads the failures that retest takes: from results files, run --json, traces and scenarios.

// load reads the saved failures, and returns those that the flags select and all of them.
func (f *retestFlags) load(
	ctx context.Context, s Streams, paths []string, known *triage.Known,
) (selected, all []retest.Failure, err error) {
	check, code, _ := strings.Cut(f.failure, "/")
	if err := requireCheck(f.failure, verdict.Determinism); err != nil {
		return nil, nil, err
	}
	if code != "" && check != script.Assertion && check != verdict.Determinism && failure.Lookup(check, code) == nil {
		return nil, nil, fmt.Errorf("--failure %s: unknown code; raftsim docs %s lists the codes",
			clihelp.Quoted(f.failure), check)
	}
	paths, err = f.expand(s, paths)
	if err != nil {
		return nil, nil, err
	}
	var campaigns []string
	for _, path := range paths {
		var found []retest.Failure
		switch userfile.KindOf(path) {
		case userfile.Results:
			campaigns = append(campaigns, path)
		case userfile.Records:
			found, err = f.failuresOfRecords(s, path)
		default:
			found, err = f.failuresOfFile(s, path)
		}
		if err != nil {
			return nil, nil, err
		}
		all = append(all, found...)
	}
	ofCampaigns, err := failuresOfCampaigns(s, campaigns, known)
	if err != nil {
		return nil, nil, err
	}
	all = append(all, ofCampaigns...)
	var files []scenarios.File
	for _, one := range all {
		one.Check, one.Code = cmp.Or(one.Check, check), cmp.Or(one.Code, code)
		if one.Check != cmp.Or(check, one.Check) || one.Code != cmp.Or(code, one.Code) {
			continue
		}
		one.Rate = cmp.Or(f.failed.Value, one.Rate)
		selected = append(selected, one)
		for i := range one.Examples {
			e := &one.Examples[i]
			if f.failed.Given {
				e.Rate = retest.Rate{}
			}
			if f.situations != "" {
				e.Situations, err = retest.ParseSituations(e.File.Path, f.situations)
				if err != nil {
					return nil, nil, fmt.Errorf("--situations: %w", err)
				}
			}
			files = append(files, e.File)
		}
	}
	return selected, all, f.mutant.asFilesSay(ctx, s, files)
}

// openText opens a file as UTF-8, whether it has a byte-order mark or is UTF-16, as PowerShell's redirection writes.
func openText(path string) (io.Reader, io.Closer, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, nil, err
	}
	return transform.NewReader(file, unicode.BOMOverride(transform.Nop)), file, nil
}

// expand replaces each directory by the saved runs under it, and by the scenarios that run finds there.
func (f *retestFlags) expand(s Streams, args []string) (paths []string, err error) {
	for _, arg := range args {
		if !userfile.IsDirectory(arg) {
			paths = append(paths, arg)
			continue
		}
		found, err := userfile.SavedRuns(arg, append([]string{f.known.Value}, s.SubjectFiles...)...)
		if err != nil {
			return nil, err
		}
		s.SaySkipped(found)
		if len(found.Paths) == 0 {
			return nil, fmt.Errorf("directory %s has no results files, traces or scenarios", arg)
		}
		// Results often lie beside a list of known failures.
		hasResults := slices.ContainsFunc(found.Paths, func(path string) bool { return !userfile.IsYAML(path) })
		for _, path := range found.Paths {
			if hasResults && userfile.KindOf(path) == userfile.OtherYAML {
				s.Sayf("skipped %s, which is %s\n", path, userfile.OtherYAML)
			} else {
				paths = append(paths, path)
			}
		}
	}
	return paths, nil
}

// failureFor returns the failure with a check and code, which it adds if there is none.
func failureFor(all *[]retest.Failure, check, code string) *retest.Failure {
	i := slices.IndexFunc(*all, func(f retest.Failure) bool { return f.Check == check && f.Code == code })
	if i < 0 {
		i, *all = len(*all), append(*all, retest.Failure{Check: check, Code: code})
	}
	return &(*all)[i]
}

const notRetested = "not retested, because it is no violation of the subject: %s\n"

// isRetestable reports whether a saved result is a violation by the subject.
func isRetestable(outcome, check string) bool {
	return outcome == string(scenarios.Violation) && check != scenarios.ExpectedViolation
}

// failuresOfCampaigns reads results files. Groups that differ only in a panic's site or message become one failure,
// because an edit changes both.
func failuresOfCampaigns(s Streams, paths []string, known *triage.Known) ([]retest.Failure, error) {
	if len(paths) == 0 {
		return nil, nil
	}
	report, err := fuzz.Merge(paths)
	if err != nil {
		return nil, err
	}
	if _, err := s.Subject.Plays(report.Subject); err != nil {
		return nil, fmt.Errorf("cannot retest %s: %w", paths[0], err)
	}
	var all []retest.Failure
	for _, g := range report.Groups {
		if !isRetestable(g.Verdict, g.Property) {
			s.Sayf(notRetested, g.Failures[0].Line)
			continue
		}
		if known.Match(symptomOf(&g.Failures[0])) != nil {
			continue
		}
		one := failureFor(&all, g.Property, g.Code)
		one.Rate = retest.Rate{Failed: min(one.Rate.Failed+g.Count, report.Runs), Runs: report.Runs}
		for _, saved := range g.Failures {
			file, err := scenarios.Parse(fmt.Sprintf("%s:%d", saved.Path, saved.Place), []byte(saved.Scenario))
			if saved.Scenario == "" { // an early release saved only the seed
				useSaved(&saved)
				file, err = scenarios.LoadFor(s.Subject, cmdline.Parse(saved.Replay).Scenario)
			}
			if err != nil {
				return nil, err
			}
			one.Examples = append(one.Examples, retest.Example{
				File: file, Seeds: []uint64{saved.Seed}, Faults: saved.Faults, Situations: saved.Situations,
			})
		}
	}
	return all, nil
}

// maxRecordLine bounds a line of run --json.
const maxRecordLine = 16 << 20

// readRecords calls each for every line that run --json has printed.
func readRecords(path string, each func(*Record) error) (err error) {
	text, file, err := openText(path)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, file.Close()) }()
	lines := bufio.NewScanner(text)
	lines.Buffer(nil, maxRecordLine)
	for n := 1; lines.Scan(); n++ {
		if len(bytes.TrimSpace(lines.Bytes())) == 0 {
			continue
		}
		var r Record
		if err := json.Unmarshal(lines.Bytes(), &r); err != nil {
			return fmt.Errorf("%s:%d: not a record of raftsim run --json; save only its standard output: %w", path, n, err)
		}
		if err := each(&r); err != nil {
			return fmt.Errorf("%s:%d: %w", path, n, err)
		}
	}
	return lines.Err()
}

// failuresOfRecords reads the output of run --json. A failure's rate covers the scenarios that showed it.
func (f *retestFlags) failuresOfRecords(s Streams, path string) ([]retest.Failure, error) {
	var all []retest.Failure
	var unreached []string
	leftOut := map[string]bool{}
	runs, passes := map[string]uint64{}, map[string]uint64{}
	err := readRecords(path, func(r *Record) error {
		if _, err := s.Subject.Plays(r.Subject); err != nil {
			return err
		}
		for _, u := range r.Unreached {
			unreached = append(unreached, u.File)
		}
		name := scenarioOfCommand(r.Replay)
		runs[name]++
		if r.Verdict == string(scenarios.Pass) {
			passes[name]++
		}
		failures := r.Failures
		if len(failures) == 0 {
			failures = []failureRecord{
				{Verdict: r.Verdict, Property: r.Property, Code: r.Code, Detail: r.Detail, Known: r.Known},
			}
		}
		for _, saved := range failures {
			if saved.Verdict == string(scenarios.Pass) || saved.Known {
				continue
			}
			if !isRetestable(saved.Verdict, saved.Property) {
				if !leftOut[name] {
					s.Sayf(notRetested, name+": "+cmp.Or(saved.Detail, saved.Verdict))
				}
				leftOut[name] = true
				continue
			}
			one := failureFor(&all, saved.Property, saved.Code)
			i := slices.IndexFunc(one.Examples, func(e retest.Example) bool { return e.File.Path == name })
			if i < 0 {
				file, err := scenarios.LoadFor(s.Subject, name)
				if err != nil {
					return err
				}
				file.Path = name
				example := retest.Example{File: file, Faults: r.Faults, Situations: r.Situations}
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
			if name := e.File.Path; passes[name] == 0 && strings.HasPrefix(name, scenarios.Fuzz) {
				e.Rate = retest.Rate{}
				continue
			}
			e.Rate.Runs = runs[e.File.Path]
			one.Rate = retest.Rate{Failed: one.Rate.Failed + e.Rate.Failed, Runs: one.Rate.Runs + e.Rate.Runs}
		}
		if slices.ContainsFunc(one.Examples, func(e retest.Example) bool { return !e.Rate.Known() }) {
			one.Rate = retest.Rate{}
		}
	}
	for _, name := range slices.Compact(unreached) {
		more, loadErr := f.failuresOfFile(s, name)
		all, err = append(all, more...), cmp.Or(err, loadErr)
	}
	return all, err
}

// maxSavedSeeds bounds the seeds that are kept of one scenario.
const maxSavedSeeds = 5

// scenarioOfCommand returns the scenario that a stored command runs.
func scenarioOfCommand(line string) string { return cmp.Or(cmdline.Parse(line).Scenario, line) }

// failuresOfFile reads a trace, a scenario, or a group of built-in scenarios.
func (f *retestFlags) failuresOfFile(s Streams, path string) ([]retest.Failure, error) {
	trace, err := scenarios.OpenTrace(path)
	if err == nil {
		defer trace.Close()
		return f.failureOfTrace(s, trace)
	}
	if !errors.Is(err, scenarios.ErrNoTrace) {
		return nil, err
	}
	files, err := load(s, []string{path})
	var all []retest.Failure
	for _, file := range files {
		all = append(all, f.failureOfScenario(s, file))
	}
	return all, err
}

// failureOfScenario returns the violation that a scenario expects, or else a failure that matches any violation.
func (f *retestFlags) failureOfScenario(s Streams, file scenarios.File) retest.Failure {
	var one retest.Failure
	seeds := file.Scenario.Seeds
	for _, e := range file.Scenario.Expect {
		if v, ok := e.Want.(script.Violates); ok {
			one.Check, one.Code = v.Property, v.Code
		}
	}
	// shrink lists the first seeds only if all of them fail. A single seed was selected for failing.
	if one.Check != "" && len(seeds) == 1 && seeds[0].First == 1 && seeds.Len() > 1 {
		one.Rate = retest.Rate{Failed: seeds.Len(), Runs: seeds.Len()}
	}
	example := retest.Example{File: file, Listed: file.SeedsFor(s.Subject)}
	if example.Listed == nil {
		example.Listed = seeds
	}
	if f.seed.Given {
		example.Seeds = []uint64{f.seed.Value}
	}
	if f.seed.Given && (file.Draw != nil || s.Subject.Capabilities().Has(capability.Costly)) {
		example.Listed = nil // as for run --seed; the default seeds would take far longer than the retest itself
	}
	one.Examples = []retest.Example{example}
	return one
}

// failureOfTrace reads a trace. It records the failed check, so every code of that check matches.
func (f *retestFlags) failureOfTrace(s Streams, t *scenarios.Trace) ([]retest.Failure, error) {
	if _, err := s.Subject.Plays(t.Subject); err != nil {
		return nil, fmt.Errorf("cannot retest %s: %w", t.File.Path, err)
	}
	check, err := tell.RecordedFailure(t.File.Path)
	if err != nil || check == "" {
		return nil, err
	}
	return []retest.Failure{{Check: check, Examples: []retest.Example{{File: t.File, Seeds: []uint64{t.Seed}}}}}, nil
}
