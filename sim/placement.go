package sim

import (
	"raftsim/internal/fault"
	"raftsim/raft/raftdef"
)

// Placement gives a client links of its own.
type Placement struct {
	// Like is the client whose entry in [World.ConfineClients] applies.
	Like ClientID
	// Link returns the current settings of a link, and the faults behind them. The client's end is [raftdef.None].
	Link func(from, to raftdef.NodeID) (Link, *fault.Layers)
}

// PlaceClient places a client that has sent no request yet. Unknown clients are ignored.
func (w *World) PlaceClient(c ClientID, p Placement) {
	if h := w.host(c); h != nil {
		h.placement = &p
		w.net.placed = append(w.net.placed, h)
	}
}

// UpdatePlacedLinks asks for the settings of the placed clients' links again. It is no event, because they follow from
// changes that are.
func (w *World) UpdatePlacedLinks() {
	for _, h := range w.net.placed {
		for id, pair := range h.links {
			if pair != nil {
				pair.request.linkSettings, pair.response.linkSettings = w.net.settingsOfClient(h, raftdef.NodeID(id))
				w.net.adapt(&pair.request)
				w.net.adapt(&pair.response)
			}
		}
	}
}

// settingsOfClient returns the settings of both links between a client and a node.
func (net *network) settingsOfClient(h *host, id raftdef.NodeID) (request, response *linkSettings) {
	if h.placement == nil {
		return net.clientSettings, net.clientSettings
	}
	of := func(from, to raftdef.NodeID) *linkSettings {
		link, layers := h.placement.Link(from, to)
		return net.settings(link).layered(layers)
	}
	return of(raftdef.None, id), of(id, raftdef.None)
}

// confinedAs returns the client whose entry in [World.ConfineClients] applies to a client.
func (w *World) confinedAs(c ClientID) ClientID {
	if h := w.host(c); h != nil && h.placement != nil {
		return h.placement.Like
	}
	return c
}
