package narrative

import (
	"slices"

	"raftsim/internal/explain/recording"
	"raftsim/internal/explain/words"
	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
)

// This file follows an event back to its causes.

// mostCauses bounds the length of a causal chain.
const mostCauses = 64

// follow adds an event and its relevant causes: messages that changed a node, requests and timers.
func (f *finder) follow(i int, w weight) {
	// A crash between two events has the ID of the earlier one, which may be an unrelated packet.
	if next := i + 1; i >= 0 && next < len(f.Events) && f.Events[i].Segment && f.Events[next].ID == f.Events[i].ID &&
		f.Events[next].Kind == recording.Script {
		i = next
	}
	for range mostCauses {
		for w != itself && i >= 0 && isSilentStep(f.query, i) {
			i = f.CausedBy(i)
		}
		if i < 0 {
			return
		}
		e := &f.Events[i]
		if was, ok := f.steps[i]; ok && was <= w {
			f.add(i, w)
			return
		}
		if w == itself || matters(f, i) {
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
			if s := handedOver(f.query, i); s >= 0 {
				f.add(s, w)
				return
			}
		case recording.Reply:
			if got := acknowledged(f.query, i); got >= 0 {
				i = got
				continue
			}
		}
		i = f.CausedBy(i)
	}
}

// isSilentStep reports whether an event is a step of the scenario that started no action.
func isSilentStep(q query, i int) bool {
	return q.Events[i].Kind == recording.Script && q.Texts.Text(q.Events[i].Text) == words.Acts
}

// handedOver returns the transfer request that led to a TimeoutNow message, or -1 for any other message.
func handedOver(q query, i int) int {
	e := &q.Events[i]
	if e.RPC != raftdef.MsgTimeoutNow {
		return -1
	}
	for _, a := range slices.Backward(q.actionsUpTo(i - 1)) {
		if _, ok := a.Scripted().(script.Transfer); ok || a.Fault != nil && a.Fault.Kind == "transfer" {
			return a.From
		}
	}
	return -1
}

// acknowledged returns the event in which a follower received the last entry that its reply let the leader commit,
// or -1 if the reply committed nothing. The request that the reply answers may have carried an earlier entry.
func acknowledged(q query, i int) int {
	e := &q.Events[i]
	commit := q.Nodes[e.Node-1].At(i).Commit
	if commit <= q.Nodes[e.Node-1].At(i-1).Commit {
		return -1
	}
	return q.lastChange(e.From, i, func(was, is state) bool { return was.LastIndex < commit && commit <= is.LastIndex })
}

// matters reports whether a cause is worth a line, because it changed a role, a log or a commit index.
func matters(f *finder, i int) bool {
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
