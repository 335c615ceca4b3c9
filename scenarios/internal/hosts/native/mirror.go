package native

import (
	"strings"

	"raftsim/internal/drive"
	"raftsim/internal/kernel"
	"raftsim/sim"
)

// EnvOf returns the environment of the first node, which must have booted. It gives access to [Env].Shared.
func EnvOf(w *sim.World) Env { return w.Resource().(*simulation).hosts[1].Env }

// DataDirs returns the directories of a node's host that are on its disk.
func (h *Host) DataDirs() []string { return append([]string{kernel.DataDir}, h.dataDirs...) }

// Stored returns the directory at a path of a node's host, which may be down. The directory is nil if it does not
// exist now. ok is false if the path is not on the disk at all.
func (h *Host) Stored(name string) (view drive.View, dir *drive.File, ok bool) {
	root := ""
	for _, candidate := range h.Kernel.StoredRoots() {
		if strings.HasPrefix(name+"/", strings.TrimSuffix(candidate, "/")+"/") && len(candidate) > len(root) {
			root = candidate
		}
	}
	if root == "" {
		return view, nil, false
	}
	view = h.Env.Drive().View()
	dir = view.Root(h.diskPrefix() + root)
	for part := range strings.SplitSeq(name[len(root):], "/") {
		if part != "" && dir != nil {
			dir = view.Entries(dir)[part]
		}
	}
	return view, dir, true
}
