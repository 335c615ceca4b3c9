package native

import (
	"maps"
	"slices"
	"strings"

	"raftsim/internal/linux/kernel/vfs"
	"raftsim/sim"
)

// EnvOf returns the environment of the first node, which must have booted. It gives access to [Env].Shared.
func EnvOf(w *sim.World) Env { return w.Resource().(*simulation).hosts[1].Env }

// Stored lists the part of a directory that is on the disk of a node's host, which may be down. It reports false if
// nothing in or below that directory can be on the disk.
func (h *Host) Stored(name string) (entries map[string]vfs.StoredFile, ok bool) {
	name = strings.TrimSuffix(name, "/") + "/"
	root, below := "", []string(nil)
	for _, candidate := range h.Kernel.StoredRoots() {
		if prefix := strings.TrimSuffix(candidate, "/") + "/"; strings.HasPrefix(name, prefix) {
			root = max(root, candidate) // the longer of two prefixes
		} else if rest, ok := strings.CutPrefix(candidate, name); ok {
			child, _, _ := strings.Cut(rest, "/")
			below = append(below, child)
		}
	}
	entries = map[string]vfs.StoredFile{}
	if root != "" {
		view := h.Env.Drive().View()
		dir := view.Root(h.diskPrefix() + root)
		for part := range strings.SplitSeq(name[len(root):], "/") {
			if part != "" && dir != nil {
				dir = view.Entries(dir)[part]
			}
		}
		if dir != nil {
			files := view.Entries(dir)
			for _, child := range slices.Sorted(maps.Keys(files)) {
				entries[child] = vfs.StoredFile{Mode: view.Mode(files[child]), File: files[child]}
			}
		}
	}
	for _, child := range below {
		entries[child] = vfs.StoredFile{Mode: vfs.TypeDir}
	}
	return entries, root != "" || below != nil
}
