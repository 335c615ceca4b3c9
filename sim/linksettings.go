package sim

import (
	"raftsim/internal/fault"
	"raftsim/raft/raftdef"
)

// linkSettings is a [Link] with the values derived from it. It is immutable, so equal links share it.
type linkSettings struct {
	spec Link
	// delay is the normalized latency.
	delay Range
	// latencyOnly is set if nothing else applies to a packet, and selective if some have chances of their own.
	latencyOnly, selective bool
	usual, some            chances
	// layers lists the overlapping faults that add up to spec. It is nil unless [World.LayerLink] has set it.
	layers *fault.Layers
}

// chances are thresholds of draws.
type chances struct{ loss, duplicate, reorder uint64 }

func (net *network) settings(spec Link) *linkSettings {
	if some := &spec.Some; net.latest == nil || net.latest.spec != spec {
		net.latest = &linkSettings{
			spec:        spec,
			delay:       spec.Latency.normalized(),
			latencyOnly: spec == Link{Latency: spec.Latency},
			selective:   *some != Some{},
			usual:       chances{threshold(spec.Loss), threshold(spec.Duplicate), threshold(spec.Reorder)},
			some:        chances{threshold(some.Loss), threshold(some.Duplicate), threshold(some.Reorder)},
		}
	}
	return net.latest
}

// layered returns a copy with layers, or s itself if there are none.
func (s *linkSettings) layered(layers *fault.Layers) *linkSettings {
	if layers == nil {
		return s
	}
	with := *s
	with.layers, with.latencyOnly = layers, false
	return &with
}

// chances returns the thresholds for a message. selects reports whether a selection includes it.
func (s *linkSettings) chances(selects func(fault.Selection) bool) chances {
	switch {
	case !s.selective:
	case s.layers != nil:
		of := func(c fault.Chance) uint64 { return threshold(s.layers.PPM(c, selects)) }
		return chances{of(fault.Loss), of(fault.Duplicate), of(fault.Reorder)}
	case selects(fault.Selection{Above: s.spec.Some.Above, Names: s.spec.Some.Names}):
		return s.some
	}
	return s.usual
}

// hit credits the faults that have made a chance happen to a message.
func (s *linkSettings) hit(c fault.Chance, selects func(fault.Selection) bool) {
	if s.layers != nil {
		s.layers.Hit(c, selects)
	}
}

// Link returns the settings of a link, ignoring cuts, or the zero value if it does not exist.
func (w *World) Link(from, to raftdef.NodeID) Link {
	if l := w.net.existingLink(from, to); l != nil {
		return l.spec
	}
	return Link{}
}

// ClientLink returns the settings of the links of clients that are not placed.
func (w *World) ClientLink() Link { return w.net.clientSettings.spec }
