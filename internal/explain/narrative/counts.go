package narrative

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"raftsim/internal/explain/recording"
	"raftsim/internal/explain/words"
	"raftsim/internal/failure"
	"raftsim/internal/model/script"
	"raftsim/raft"
)

// occurrences has told every event that was counted, where a count is wrong of which an explanation can hold them all: each is a line. Where nodes stood
// for election too early, it says so, and what Raft asks for.
func (f *finder) occurrences(v *Violation, end int) (why, right string) {
	if !v.is(failure.TooLittleProgress, failure.TooFew, failure.TooMany) {
		return "", ""
	}
	metric, from := v.Fields.Reason, v.Fields.From
	if metric == script.SplitVotes.String() {
		d := f.splitVotes(f.until(max(from, 1), end), end)
		return d.why, d.rule
	}
	var found []int
	for i := 0; i <= end; i++ {
		if (f.Events[i].At > from || from == 0) && f.counts(metric, i) {
			found = append(found, i)
		}
	}
	if len(found) > mostSteps/2 {
		return "", ""
	}
	early := 0
	for _, i := range found {
		f.add(i, itself)
		if f.impatient(i, v.Patience) {
			early++
		}
	}
	if early > 1 {
		return "nodes start elections although they have just heard from their leader", words.Patience
	}
	return "", ""
}

// impatient says whether whoever became candidate or leader at an event had stood for election earlier than it may after a message of its leader.
func (f *finder) impatient(i int, patience time.Duration) bool {
	id := f.Events[i].Node
	if id == raft.None || int(id) > len(f.Nodes) {
		return false
	}
	stood := f.stood(id, f.Nodes[id-1].At(i).Term, i)
	if stood < 0 || f.Events[stood].Kind != recording.ElectionTimer && f.Events[stood].Kind != recording.Timer {
		return false
	}
	leader := f.Nodes[id-1].At(stood - 1).Leader
	for k := stood - 1; k >= 0 && leader != raft.None; k-- {
		e := &f.Events[k]
		waited := f.Events[stood].At - e.At
		if waited >= patience*9/10 { // clocks may be a little fast
			return false
		}
		if e.Node == id && e.From == leader && (e.Kind == recording.Heartbeat || e.Kind == recording.Entries) {
			f.note(i, fmt.Sprintf("%v had heard from its leader %v only %v before it campaigned",
				id, leader, waited.Round(time.Millisecond)))
			return true
		}
	}
	return false
}

// stranded says that all clients still wait for a node that leads no more, "" where they don't, and has told a few of the requests.
func (f *finder) stranded(at int) string {
	latest := map[uint16]int{} // what each client asked last, or was told
	for i := at; i >= 0 && f.Events[at].At-f.Events[i].At < time.Second; i-- {
		e := &f.Events[i]
		if _, known := latest[e.Client]; !known && e.Client != 0 && (e.Kind == recording.Request || e.Kind == recording.Answer) {
			latest[e.Client] = i
		}
	}
	from, leader := raft.None, f.leader(at)
	asked := slices.Sorted(maps.Values(latest))
	for _, i := range asked {
		e := &f.Events[i]
		if e.Kind != recording.Request || e.Node == leader || from != raft.None && from != e.Node {
			return ""
		}
		from = e.Node
	}
	if from == raft.None || leader == raft.None {
		return ""
	}
	for _, i := range asked[:min(len(asked), 3)] {
		f.add(i, cause)
	}
	return fmt.Sprintf("the clients were still waiting for %v after %v became leader", from, leader)
}

// first says whether no node had come to something before an event.
func (f *finder) first(i int, there func(*recording.State) bool) bool {
	for n := range f.Nodes {
		if s := f.Nodes[n].At(i - 1); there(&s) {
			return false
		}
	}
	return true
}

// counts says whether an event is one that a metric counts.
func (f *finder) counts(metric string, i int) bool {
	for n := range f.Nodes {
		t := &f.Nodes[n]
		now, was := t.At(i), t.At(i-1)
		if now.Event != i {
			continue
		}
		switch metric {
		case script.Elections.String():
			if now.Role == raft.Leader && (was.Role != raft.Leader || was.Term != now.Term) {
				return true
			}
		case script.Candidacies.String():
			if now.Role == raft.Candidate && (was.Role != raft.Candidate || was.Term != now.Term) {
				return true
			}
		case script.Terms.String():
			if now.Term > was.Term && f.first(i, func(s *recording.State) bool { return s.Term >= now.Term }) {
				return true
			}
		case script.Commits.String():
			if now.Commit > was.Commit && f.first(i, func(s *recording.State) bool { return s.Commit >= now.Commit }) {
				return true
			}
		case script.Restarts.String():
			if f.Events[i].Kind == recording.Boot && was.Event >= 0 {
				return true
			}
		}
	}
	return false
}
