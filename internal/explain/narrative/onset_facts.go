package narrative

import (
	"cmp"
	"fmt"
	"slices"

	"raftsim/internal/engine/verdict"
	"raftsim/internal/explain/recording"
	"raftsim/internal/explain/words"
	"raftsim/internal/linux/drive"
	"raftsim/internal/model/operator"
	"raftsim/internal/util/printable"
	"raftsim/raft/raftdef"
)

// This file states what happened at the onset of a stall. It draws no conclusions.

// stallContext holds the sections of a stall's explanation.
type stallContext struct {
	facts                 []string
	messages, experiments Section
}

// Experiments returns the section about the cures of a stall, if there is one.
func Experiments(c *Context) []Section {
	return (&Context{stall: stallContext{experiments: c.stall.experiments}}).Sections()
}

// SetExperiments adds the results of the repetitions that have tried to end a stall.
func SetExperiments(c *Context, s Section) { c.stall.experiments = s }

// explainOnset adds the facts of the onset to an explanation, if the failure has one.
func explainOnset(f *finder, v *Violation, x *Explanation, d *Diagnosis) {
	o := findOnset(f.query, v)
	if d.onset = o; o == nil {
		return
	}
	for _, id := range o.Nodes {
		if o.Goal.Kind == verdict.CatchUp && id != o.Node && id != o.Leader {
			continue
		}
		forgot := addLoss(f, id, o)
		d.lossesFit = d.lossesFit || forgot && id == o.Node && !v.LossesIrrelevant && !v.LossesUntested
	}
	p := periodOf(f.query, o, f.longestTimeout(v))
	whole := p
	if v.measuresOutage() { // the onset describes only its first half
		longer := *o
		longer.at, longer.End = f.outageEnd(v), v.Fields.To-1
		whole = periodOf(f.query, &longer, f.longestTimeout(v))
	}
	// Otherwise the cause has cited its own events, or the state shows the fault.
	if !v.hasDeadline() || d.Text == "" && !(v.measuresOutage() && o.Impeded) {
		if !IsWait(v.Code) && o.At > 0 {
			f.add(o.since, itself)
		}
		noteReelection(f, o.Leader, o.at)
		p.addUnansweredPeers(f)
		p.addUnansweredClient(f, whole)
		p.addBusyLeader(f)
		whole.addSeries(f, v, d)
	}
	if d.Name != "member-command-fails" {
		x.Repeats = slices.Concat(x.Repeats, failedCommands(f.query), refusedChanges(f.query))
	}
	if !v.brief {
		x.stall.facts = append(describeProgress(f.query, v, o), p.absences(f.query)...)
		x.stall.messages = whole.messages(f.query)
	}
}

// describeProgress returns at most one line.
func describeProgress(q query, v *Violation, o *Onset) []string {
	switch {
	case IsWait(v.Code):
		return []string{describeWait(o)}
	case q.Events[o.since].Kind == recording.Gap || o.Goal.Digest > 0 || o.Goal.Kind == verdict.Reconfigure:
		return nil
	case o.Goal.Kind != verdict.CatchUp:
		return []string{"the cluster's last progress is at " + q.timeOf(o.since)}
	}
	if t := installed(q, o.Node, o.at); t != nil && t.Event > o.since { // that may have advanced it
		return nil
	}
	return []string{fmt.Sprintf("%v's last progress is at %s", o.Node, q.timeOf(o.since))}
}

// noteReelection notes that a leader has led before without a restart, so that it may have old state.
func noteReelection(f *finder, leader raftdef.NodeID, at int) {
	if leader == raftdef.None || f.TermsUnknown {
		return
	}
	won := f.lastChange(leader, at, wins)
	if earlier := f.lastChange(leader, won-1, wins); earlier > f.lastBoot(leader, -1, won) {
		f.add(won, cause)
		f.note(won, fmt.Sprintf("the same process has led term %d before", f.Nodes[leader-1].At(earlier).Term))
	}
}

// addLoss adds a node's last restart, with the changes that its crash has undone. It reports whether the node has since
// denied having an entry that it knew to be committed.
func addLoss(f *finder, id raftdef.NodeID, o *Onset) (forgot bool) {
	crash := f.lastChange(id, o.at, stops)
	boot := f.lastBoot(id, crash, o.at)
	if crash < 0 || boot < 0 {
		return false
	}
	lost := false
	for _, p := range f.PowerFailures {
		if p.Node == id && p.At == f.Events[crash].At && len(p.Lost) > 0 {
			lost = true
			oldest := slices.MinFunc(p.Lost, func(a, b drive.Loss) int { return cmp.Compare(a.At, b.At) })
			f.note(boot, fmt.Sprintf("its crash has undone %s, starting with %s",
				words.Count(len(p.Lost), "unsynced change"), printable.Text(oldest.String())))
		}
	}
	denied := firstDenial(f.query, new(f.Nodes[id-1].At(crash-1)), boot, o.at)
	if denied > 0 {
		f.note(boot, fmt.Sprintf("it then rejects an append after entry %d", denied))
	}
	noteRestart(f, boot)
	if len(f.notes[boot]) > 0 || id == o.Node && boot >= o.since {
		f.restart(boot)
	}
	return lost && denied > 0
}

// firstDenial returns the lowest index that a node has rejected as a previous entry after a boot, among those that it
// knew to be committed before, or 0.
func firstDenial(q query, before *state, boot, at int) (lowest raftdef.Index) {
	for _, t := range q.trafficUpTo(at)[len(q.trafficUpTo(boot)):] {
		a := t.Append
		denies := t.From == before.ID && t.Rejected && a.Term == t.Term && 0 < a.Prev && a.Prev <= before.Commit
		if denies && (lowest == 0 || a.Prev < lowest) {
			lowest = a.Prev
		}
	}
	return lowest
}

// failedCommands describes, for each target, the member commands that have failed or hung since the last success.
func failedCommands(q query) (lines []string) {
	for n := range q.Nodes {
		var failed, open *operator.MemberCommand
		failures := 0
		for _, c := range recording.MemberCommands(q.Run) {
			switch {
			case c.Target != q.Nodes[n].ID:
			case !c.Returned:
				open = c
			case c.Err == nil:
				failed, open, failures = nil, nil, 0
			case failed != nil && failed.Operation != c.Operation:
				failed, failures = c, 1
			default:
				failed, failures = c, failures+1
			}
		}
		if failed != nil {
			lines = append(lines, fmt.Sprintf("the request to %s %v has failed %s, most recently at %v: %s",
				failed.Operation, failed.Target, words.Count(failures, "time"), failed.Node,
				printable.Text(failed.Err.Error())))
		} else if open != nil {
			lines = append(lines, fmt.Sprintf("the request to %s %v, made at %v at %s, has not returned",
				open.Operation, open.Target, open.Node, words.Duration(open.Start)))
		}
	}
	return lines
}
