package server

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"raftsim/internal/drive"
	"raftsim/scenarios/internal/hosts/serverfile"
)

// nodesDir is where workload commands find the data directories of each node's hosts.
const nodesDir = "/nodes"

// mountViews applies the key views.
func (h *host) mountViews() {
	for _, entry := range h.spec.Views {
		if v, ok := h.server.Layout.View(entry); ok {
			h.mountView(v.Path, v.Source, v.Dir)
		}
	}
}

// mountView shows a directory of a node's host, which is empty until that host has booted.
func (h *host) mountView(name string, source *serverfile.Placement, dir string) {
	h.Kernel.Mirror(name, func() (drive.View, *drive.File) {
		other := h.cluster.host(source)
		if other == nil {
			return drive.View{}, nil
		}
		view, stored, ok := other.Stored(dir)
		if !ok {
			h.Abort(fmt.Errorf("views: %s is not on the disk of %s; list it under data", dir, source.Name))
		}
		return view, stored
	})
}

// mountNodes shows the data directories of the hosts that have booted since the last call, as /nodes/n1/node and so on.
func (h *host) mountNodes() {
	for _, p := range h.placements() {
		other := h.cluster.host(p)
		if other == nil || other.node == nil || h.Kernel.Exists(path.Join(nodesDir, p.Name)) {
			continue
		}
		dirs := other.DataDirs()
		for _, dir := range dirs {
			// A view cannot contain another one.
			if !slices.ContainsFunc(dirs, func(outer string) bool { return strings.HasPrefix(dir, outer+"/") }) {
				h.mountView(path.Join(nodesDir, p.Name, dir), p, dir)
			}
		}
	}
}
