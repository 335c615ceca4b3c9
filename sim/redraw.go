package sim

import "slices"

// Redraw deterministically reseeds all random streams from the given number. Past decisions, such as the arrival times
// of messages in flight, are unchanged.
func (w *World) Redraw(number uint64) {
	w.config.Seed = scramble(w.config.Seed ^ scramble(number))
	w.net.seeds = newLinkSeeds(w.config.Seed)
	w.streams.redraw(w.config.Seed)
	for _, n := range w.nodes {
		n.streams.redraw(w.config.Seed)
		n.disk.latency.redraw(w.config.Seed)
	}
	for _, h := range w.hosts {
		h.streams.redraw(w.config.Seed)
	}
	for _, l := range append(slices.Concat(w.net.nodeLinks[:]...), w.net.clientLinks...) {
		if l != nil {
			for i := range l.random {
				l.random[i].redraw(w.config.Seed)
			}
		}
	}
}

// redraw has a stream go on elsewhere, by a seed and by where it was.
func (s *stream) redraw(seed uint64) { s.source.Seed(scramble(s.source.Uint64() ^ seed)) }

func (s *streams) redraw(seed uint64) {
	s.seed = seed
	for i := range s.list {
		s.list[i].stream.redraw(seed)
	}
}
