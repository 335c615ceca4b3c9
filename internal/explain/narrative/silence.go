package narrative

import (
	"fmt"
	"slices"
	"time"

	"raftsim/internal/explain/recording"
	"raftsim/internal/explain/words"
	"raftsim/raft"
	"raftsim/scenarios/subject"
)

// silentTimeouts is the number of election timeouts after which a leader or candidate without a message is silent.
const silentTimeouts = 5

// lastBeforeSilence returns the last message of a running leader or candidate that has long sent none, or nil. If only
// messages show its role, that role is out of date.
func (f *finder) lastBeforeSilence(id raft.NodeID, timeout time.Duration, at int) *recording.Transmission {
	s := f.Nodes[id-1].At(at)
	if timeout == 0 || !s.Runs() || !s.Decoded || s.Shows != subject.ShowsNothing || s.Role == raft.Follower {
		return nil
	}
	for i, t := range slices.Backward(f.trafficUpTo(at)) {
		if t.From != id || t.Delivered {
			continue
		}
		if f.Events[at+1].At-t.At < silentTimeouts*timeout {
			return nil
		}
		return &f.Traffic[i]
	}
	return nil
}

// silence describes a silent node as the predicate of a sentence, with its last output.
func (f *finder) silence(s *recording.State, last *recording.Transmission, at int) string {
	text := fmt.Sprintf("was a %v in term %d, but has sent no Raft message since %s",
		s.Role, s.Term, words.Duration(last.At))
	for _, l := range slices.Backward(f.Output) {
		if l.Node == s.ID && l.Event <= at && isOwnOutput(&l) {
			return fmt.Sprintf("%s; it last logged, at %s: %.200s", text, f.timeOf(l.Event), l.Text)
		}
	}
	return text
}
