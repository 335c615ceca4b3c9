package observe

import "raftsim/internal/wire"

// PreVoteFitsLog reports whether a decoded pre-vote shows no loss of entries that its sender must hold by now.
func (w *Watch) PreVoteFitsLog(m *wire.Message) bool {
	return !w.wireShows() || m.Secondary || w.wire.check.PreVoteFitsLog(m)
}

// CheckFreshPreVote checks the log end in a decoded pre-vote that is known to have been built after its sender's latest
// acknowledgement.
func (w *Watch) CheckFreshPreVote(m *wire.Message) {
	if w.wireShows() && !m.Secondary {
		w.wire.check.CheckFreshPreVote(uint64(w.world.Event()), m)
	}
}
