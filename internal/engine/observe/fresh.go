package observe

import "raftsim/internal/wire"

// CheckFreshPreVote checks the log end in a decoded pre-vote that is known to have been built after its sender's latest
// acknowledgement.
func (w *Watch) CheckFreshPreVote(m *wire.Message) {
	if w.wireShows() && !m.Secondary {
		w.wire.check.CheckFreshPreVote(uint64(w.world.Event()), m)
	}
}
