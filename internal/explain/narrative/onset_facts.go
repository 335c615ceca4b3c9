package narrative

import (
	"fmt"
	"slices"

	"raftsim/internal/engine/verdict"
	"raftsim/internal/explain/recording"
	"raftsim/internal/explain/words"
	"raftsim/internal/model/operator"
	"raftsim/internal/util/printable"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

// This file states what happened at the onset of a stall. It draws no conclusions.

// stallContext holds the sections of a stall's explanation.
type stallContext struct {
	facts                 []string
	messages, experiments Section
}

// StallSections returns the sections about the onset of a stall and about its cures, if there are any.
func StallSections(c *Context) []Section { return (&Context{stall: c.stall}).Sections() }

// SetExperiments adds the results of the repetitions that have tried to end a stall.
func SetExperiments(c *Context, s Section) { c.stall.experiments = s }

// explainOnset adds the facts of the onset to an explanation, if the failure has one.
func explainOnset(f *finder, v *Violation, x *Explanation, d *Diagnosis) {
	o := findOnset(f.query, v)
	if d.onset = o; o == nil {
		return
	}
	facts := []string{describeProgress(f, v, o)}
	if i := lastDisturbance(f.query, o.at); f.Events[i].At > o.At {
		facts = append(facts, "during the stall, the last fault or action starts or ends at "+f.timeOf(i))
	}
	for _, id := range o.Nodes {
		if o.Goal.Kind == verdict.CatchUp && id != o.Node && id != o.Leader {
			continue
		}
		loss, forgot := describeLoss(f, id, o)
		d.lossesFit = d.lossesFit || forgot && id == o.Node && !v.LossesIrrelevant && !v.LossesUntested
		facts = append(facts, loss, describeRole(f, id, o), describeLog(f.query, id, o.at))
	}
	p := periodOf(f.query, o, f.longestTimeout(v))
	facts = slices.Concat(facts, p.unansweredPeers(f), p.unansweredClients(f), p.absences(f.query),
		p.earlierSnapshot(f.query), failedCommands(f.query))
	x.stall.facts = slices.DeleteFunc(facts, func(line string) bool { return line == "" })
	x.stall.messages = p.messages(f)
}

func describeProgress(f *finder, v *Violation, o *Onset) string {
	if IsWait(v.Code) {
		return describeWait(o)
	}
	who := "the cluster's last progress"
	switch o.Goal.Kind {
	case verdict.CatchUp:
		who = o.Node.String() + "'s last progress"
		if o.Goal.Digest > 0 {
			who = o.Node.String() + "'s last step towards the index at which its digest stays"
		} else if t := installed(f.query, o.Node, o.at); t != nil && t.Event > o.since {
			who += ", unless later snapshots have advanced it,"
		}
	case verdict.Reconfigure:
		who = "the last step of the membership change"
	}
	if f.Events[o.since].Kind == recording.Gap {
		return who + " is before " + f.timeOf(o.since)
	}
	f.add(o.since, itself)
	return fmt.Sprintf("%s is at %s: %s", who, f.timeOf(o.since), f.Sentence(o.since))
}

// describeRole gives the last leadership of a node, if that has begun or ended since the onset, or returns "".
func describeRole(f *finder, id raftdef.NodeID, o *Onset) string {
	t, won := &f.Nodes[id-1], f.lastChange(id, o.at, wins)
	ended := f.lastChange(id, o.at, func(was, is state) bool {
		return was.Up && was.Role == raftdef.Leader && (is.Role != raftdef.Leader || !is.Up)
	})
	switch {
	case won < 0 || max(won, ended) <= o.since || f.TermsUnknown:
		return ""
	case ended > won && t.At(ended).Up && t.At(ended).Decoded: // an isolated node changes its role unseen
		return fmt.Sprintf("%v last leads in term %d, until %s at the latest", id, t.At(won).Term, f.timeOf(ended))
	case ended > won:
		return fmt.Sprintf("%v last leads in term %d, until %s: %s", id, t.At(won).Term, f.timeOf(ended), f.Sentence(ended))
	}
	text := fmt.Sprintf("%v leads term %d from %s", id, t.At(won).Term, f.timeOf(won))
	if earlier := f.lastChange(id, won-1, wins); earlier > f.lastBoot(id, -1, won) {
		text += fmt.Sprintf("; the same process has led term %d before", t.At(earlier).Term)
	}
	return text
}

// describeLog gives the indexes of a node that reports them, or returns "".
func describeLog(q query, id raftdef.NodeID, at int) string {
	s := q.Nodes[id-1].At(at)
	if !s.Up || s.Shows != subject.ShowsAll {
		return ""
	}
	text := fmt.Sprintf("at %s, %v has last index %d (term %d), commit index %d and applied index %d",
		q.timeOf(at), id, s.LastIndex, s.LastTerm, s.Commit, s.Applied)
	if s.Base > 0 {
		text += fmt.Sprintf("; its log is compacted up to %d", s.Base)
	}
	return text
}

// describeLoss says what a node's last crash has cost it, or returns "". forgot reports that the crash has undone
// writes to its files, and that the node has since denied having an entry that it knew to be committed.
func describeLoss(f *finder, id raftdef.NodeID, o *Onset) (text string, forgot bool) {
	crash := f.lastChange(id, o.at, stops)
	boot := f.lastBoot(id, crash, o.at)
	if crash < 0 || boot < 0 {
		return "", false
	}
	was, is := f.Nodes[id-1].At(crash-1), f.Nodes[id-1].At(boot)
	for _, p := range f.PowerFailures {
		if p.Node != id || p.At != f.Events[crash].At || len(p.Lost) == 0 {
			continue
		}
		oldest := p.Lost[0]
		for _, l := range p.Lost {
			if l.At < oldest.At {
				oldest = l
			}
		}
		text = fmt.Sprintf(", and loses %s; the oldest, made %s earlier, is %s",
			words.Count(len(p.Lost), "unsynced change"), words.Duration(p.At-oldest.At), printable.Text(oldest.String()))
	}
	if denied := firstDenial(f.query, &was, boot, o.at); denied > 0 {
		forgot = text != ""
		text += fmt.Sprintf("; it then rejects an append after entry %d", denied)
	} else if is.Shows == subject.ShowsAll && is.LastIndex < was.LastIndex {
		text += fmt.Sprintf("; it returns with last index %d", is.LastIndex)
	}
	if text == "" && (id != o.Node || boot < o.since) {
		return "", false
	}
	f.restart(boot)
	if was.LastIndex > 0 {
		text = fmt.Sprintf(", as a %v that has shown entries up to %d and commit index %d%s",
			was.Role, was.LastIndex, was.Commit, text)
	}
	return fmt.Sprintf("%v restarts at %s: it goes down at %s%s", id, f.timeOf(boot), f.timeOf(crash), text), forgot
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
