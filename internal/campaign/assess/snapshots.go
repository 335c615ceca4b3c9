package assess

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/generate/cases"
	"raftsim/internal/model/rule"
	"raftsim/internal/model/script"
	"raftsim/scenarios"
)

// stateMachineStage compares the replicas, and then raises the load until the subject takes snapshots.
func stateMachineStage() *stage {
	return &stage{
		title: "the state machine and snapshots", seeds: amount{normal: 1, thorough: 4}, run: runStateMachineStage,
		paths: []string{cases.RuleGroup + "/" + rule.IdenticalReplicas, cases.RuleGroup + "/" + rule.SnapshotRecovery},
	}
}

func runStateMachineStage(ctx context.Context, r *Runner, jobs []scenarios.Job) error {
	r.sweep(ctx, jobs[:1])
	seeds := jobs[1].Seeds
	e := &escalation{r: r, row: r.index[jobs[1].File.Path], seed: seeds[0].First, clean: true}
	found, err := e.search(ctx)
	if err != nil || !e.goesOn(ctx) {
		return err
	}
	tally := &e.row.Evidence
	if found.Reason != "" && tally.Total() == 0 {
		*tally = rule.Evidence{Rule: rule.SnapshotRecovery, Checkable: true, Reason: found.Reason, Remedy: found.Remedy}
		return nil
	}
	for _, missing := range tally.Missing() {
		if found.Reason != "" && !missing.Futile {
			tally.Require(missing.What).Reason = found.Reason
		}
	}
	load := cases.SnapshotLoads()[found.Load]
	r.snapshotLoad = load
	if rest := (script.Seeds{{First: e.seed + 1, Last: seeds[0].Last}}); seeds.Len() > 1 {
		return e.sweep(ctx, load, rest)
	}
	return nil
}

// escalation runs the test of snapshots with one load after the other. Each run stands alone, so it replays like any
// other, and the line shows the evidence of the load that achieved the most.
type escalation struct {
	r    *Runner
	row  *Row
	seed uint64
	// clean is set while every run has passed.
	clean bool
}

// threshold is the outcome of an escalation.
type threshold struct {
	// Load is an index into [cases.SnapshotLoads].
	Load int
	// Reason is set if no load has led to the installation of a snapshot, and lists what was tried.
	Reason, Remedy string
}

func (e *escalation) goesOn(ctx context.Context) bool {
	return !e.r.stopped && !e.r.blocked && ctx.Err() == nil
}

// search returns the threshold. If an earlier command has found it, only its load is run: the other runs would pass
// again, and add nothing to the line.
func (e *escalation) search(ctx context.Context) (found threshold, err error) {
	memo, loads := e.r.subject().Capabilities().Memo, cases.SnapshotLoads()
	name := fmt.Sprint("snapshot threshold ", e.seed, e.r.Faults.Suffix())
	if memo != nil {
		data, ok := memo.Load(name)
		if ok && json.Unmarshal(data, &found) == nil && found.Load >= 0 && found.Load < len(loads) {
			_, err := e.try(ctx, loads[found.Load])
			return found, err
		}
	}
	found, err = e.escalate(ctx)
	if err != nil || memo == nil || !e.clean || !e.goesOn(ctx) {
		return found, err
	}
	data, err := json.Marshal(found)
	if err == nil {
		err = memo.Store(name, data)
	}
	if err != nil {
		e.r.Observer.Warn(fmt.Sprintf("the snapshot threshold cannot be cached: %v", err))
	}
	return found, nil
}

func (e *escalation) escalate(ctx context.Context) (found threshold, err error) {
	var best rule.Evidence
	// reasons has the outcome of the largest number of writes, and of each load after it.
	var reasons []string
	overloaded := false
	for i, load := range cases.SnapshotLoads() {
		// After a load that was too much for the subject, only one of another kind is worth its cost.
		if overloaded && load.ValueSize == 0 || load.OnlyAfterSnapshots && best.Total() == 0 {
			continue
		}
		evidence, err := e.try(ctx, load)
		if err != nil || !e.goesOn(ctx) {
			return found, err
		}
		if cannotBeTested(&evidence) {
			return threshold{Load: i}, nil
		}
		if met(&evidence) > met(&best) {
			best, found.Load = evidence, i
		}
		if isComplete(&evidence, i == 0) {
			break
		}
		overloaded = !evidence.Checkable
		if !overloaded && load.ValueSize == 0 {
			reasons = nil
		}
		reasons = append(reasons, missingSnapshot(&evidence))
		found.Remedy = cmp.Or(found.Remedy, evidence.Remedy)
	}
	if best.Count(rule.SnapshotOverState) == 0 {
		found.Reason = joinReasons(reasons)
	}
	e.row.Evidence = best
	return found, nil
}

// missingSnapshot returns the reason why a run has not installed a snapshot.
func missingSnapshot(e *rule.Evidence) string {
	for _, r := range e.Missing() {
		if r.What == rule.SnapshotOverState && !r.Futile {
			return r.Reason
		}
	}
	return e.Reason
}

// joinReasons lists reasons, and leaves out the words with which one repeats the start of the first.
func joinReasons(reasons []string) string {
	reasons = slices.Compact(slices.DeleteFunc(reasons, func(r string) bool { return r == "" }))
	if len(reasons) == 0 {
		return ""
	}
	text, lead := reasons[0], reasons[0][:max(strings.IndexAny(reasons[0], "0123456789"), 0)]
	for _, reason := range reasons[1:] {
		if rest, ok := strings.CutPrefix(reason, lead); ok && lead != "" {
			text += ", or " + rest
		} else {
			text += "; " + reason
		}
	}
	return text
}

func met(e *rule.Evidence) int {
	situations, _ := e.Progress()
	return situations
}

// cannotBeTested reports whether the subject lacks something that the test needs under any load.
func cannotBeTested(e *rule.Evidence) bool { return !e.Checkable && len(e.Required) == 0 }

// isComplete reports whether a larger load would add nothing. The smallest may miss a situation by being short.
func isComplete(e *rule.Evidence, smallest bool) bool {
	unobservable := func(r rule.Requirement) bool { return r.What == rule.SnapshotOverState && r.Futile }
	if slices.ContainsFunc(e.Required, unobservable) {
		return e.Count(rule.RestartFromSnapshot) > 0
	}
	return e.Count(rule.SnapshotOverState) > 0 && !(smallest && e.NeedsMoreSeeds())
}

// try runs one load with the first seed, and returns its evidence.
func (e *escalation) try(ctx context.Context, load cases.SnapshotLoad) (rule.Evidence, error) {
	before, runs := e.row.Evidence, e.row.Runs
	e.row.Evidence = rule.Evidence{}
	err := e.sweep(ctx, load, script.Seeds{{First: e.seed, Last: e.seed}})
	if e.row.Runs == runs { // after an interruption, the line shows the last load that ran
		e.row.Evidence = before
	}
	return e.row.Evidence, err
}

func (e *escalation) sweep(ctx context.Context, load cases.SnapshotLoad, seeds script.Seeds) error {
	if !e.goesOn(ctx) {
		return nil
	}
	r := e.r
	file, err := scenarios.LoadFor(r.subject(), load.Path()+r.Faults.Suffix())
	if err != nil {
		return err
	}
	e.row.File, r.index[file.Path] = file, e.row
	r.each = func(result *scenarios.Result) { e.clean = e.clean && result.Verdict == scenarios.Pass }
	defer func() { r.each = nil }()
	r.sweep(ctx, []scenarios.Job{{File: file, Seeds: seeds}})
	return nil
}
