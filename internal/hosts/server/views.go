package server

import (
	"fmt"
	"path"

	"raftsim/internal/hosts/serverfile"
	"raftsim/internal/linux/kernel/vfs"
	"raftsim/raft/raftdef"
)

// nodesDir is where workload commands find the stored files of each node's hosts, as /nodes/n1/node and so on.
const nodesDir = "/nodes"

// mountViews applies the key views, and fills nodesDir if the host runs workload commands.
func (h *host) mountViews() {
	for _, entry := range h.spec.Views {
		if v, ok := h.file.Layout.View(entry); ok {
			h.mountView(v)
		}
	}
	if plan := h.server.desc.plan; plan == nil || !plan.RunsOn(h.spec.Names()[0]) {
		return
	}
	for _, p := range h.placements() {
		if p.Node != raftdef.None {
			h.mountView(serverfile.View{Source: p, Dir: "/", Path: path.Join(nodesDir, p.Name)})
		}
	}
}

// mountView shows a directory of a node's host, which is empty until that host has booted.
func (h *host) mountView(v serverfile.View) {
	h.machine.Kernel.Mirror(v.Path, func(dir string) map[string]vfs.StoredFile {
		other := h.cluster.host(v.Source)
		if other == nil {
			return nil
		}
		entries, ok := other.machine.Stored(path.Join(v.Dir, dir))
		if !ok {
			h.machine.Abort(fmt.Errorf("views: %s is not on the disk of %s; list it under data", v.Dir, v.Source.Name))
		}
		return entries
	})
}
