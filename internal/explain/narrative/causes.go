package narrative

import (
	"slices"

	"raftsim/internal/explain/recording"
	"raftsim/internal/explain/words"
	"raftsim/internal/model/script"
	"raftsim/raft"
)

// This file follows an event back to its causes.

// mostCauses bounds the length of a causal chain.
const mostCauses = 64

// follow adds an event and its relevant causes: messages that changed a node, requests and timers.
func (f *finder) follow(i int, w weight) {
	for range mostCauses {
		for w != itself && i >= 0 && f.silent(i) {
			i = f.CausedBy(i)
		}
		if i < 0 {
			return
		}
		e := &f.Events[i]
		if was, ok := f.steps[i]; ok && was <= w {
			return
		}
		if w == itself || f.matters(i) {
			f.add(i, w)
		}
		w = max(w, cause)
		switch e.Kind {
		case recording.Entries:
			f.leadership(e.From, i)
		case recording.ElectionTimer:
			f.unheard(e.Node, i)
			return
		case recording.Timer, recording.Request, recording.Boot:
			return
		case recording.AskVote:
			if s := f.handedOver(i); s >= 0 {
				f.add(s, w)
				return
			}
		case recording.Reply:
			if got := f.acknowledged(i); got >= 0 {
				i = got
				continue
			}
		}
		i = f.CausedBy(i)
	}
}

// silent reports whether an event is a step of the scenario that started no action.
func (f *finder) silent(i int) bool {
	return f.Events[i].Kind == recording.Script && f.Texts.Text(f.Events[i].Text) == words.Acts
}

// handedOver returns the transfer request that led to a TimeoutNow message, or -1 for any other message.
func (f *finder) handedOver(i int) int {
	e := &f.Events[i]
	if e.RPC != raft.MsgTimeoutNow {
		return -1
	}
	for _, a := range slices.Backward(f.actionsUpTo(i - 1)) {
		if _, ok := a.Entry.Action.(script.Transfer); ok {
			return a.From
		}
	}
	return -1
}

// acknowledged returns the event in which a follower received the last entry that its reply let the leader commit,
// or -1 if the reply committed nothing. The request that the reply answers may have carried an earlier entry.
func (f *finder) acknowledged(i int) int {
	e := &f.Events[i]
	commit := f.Nodes[e.Node-1].At(i).Commit
	if commit <= f.Nodes[e.Node-1].At(i-1).Commit {
		return -1
	}
	t := &f.Nodes[e.From-1]
	for k := f.last(t, i); k >= 0; k-- {
		if t.Before(k).LastIndex < commit && commit <= t.States[k].LastIndex {
			return t.States[k].Event
		}
	}
	return -1
}

// matters reports whether a cause is worth a line, because it changed a role, a log or a commit index.
func (f *finder) matters(i int) bool {
	switch e := &f.Events[i]; e.Kind {
	case recording.Script, recording.Crash, recording.ElectionTimer:
		return true
	case recording.Vote, recording.AskVote:
		return f.ballots || f.stands(i)
	case recording.Wake, recording.Gap, recording.Lost:
		return false
	default:
		if e.Entries > 0 && f.Nodes[e.Node-1].At(i).Decoded { // the effect shows only in the reply
			return true
		}
		for n := range f.Nodes {
			t := &f.Nodes[n]
			now, was := t.At(i), t.At(i-1)
			logChanged := now.LastIndex != was.LastIndex || now.LastTerm != was.LastTerm || now.Commit != was.Commit
			if now.Event == i && (now.Role != was.Role || now.Term != was.Term || logChanged) {
				return true
			}
		}
		return false
	}
}

// stands reports whether a node became a candidate or a leader in an event.
func (f *finder) stands(i int) bool {
	for n := range f.Nodes {
		t := &f.Nodes[n]
		now, was := t.At(i), t.At(i-1)
		if now.Event == i && now.Role != was.Role && (now.Role == raft.Candidate || now.Role == raft.Leader) {
			return true
		}
	}
	return false
}
