package compose

import (
	"errors"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"

	"raftsim/internal/model/template"
)

// HasWorkload reports whether the project brings workload commands, whose data a guessed client could disturb.
func (p *Project) HasWorkload() bool {
	return p.Sets("workload") || slices.ContainsFunc(p.containers(), p.hasTemplates)
}

func (p *Project) hasTemplates(c container) bool {
	if dir := p.images[c.Name].Root.Lookup(template.ImageDir); dir != nil && len(dir.Entries) > 0 {
		return true
	}
	return slices.ContainsFunc(p.volumesOf(c.ServiceConfig), func(v types.ServiceVolumeConfig) bool {
		return v.Type == types.VolumeTypeBind && strings.HasPrefix(v.Target, path.Dir(template.ImageDir))
	})
}

// addViews lets a container that is no node see the volumes of the nodes, instead of copies of its own. A view is
// read-only, so this applies to read-only mounts, and to containers with test templates, which inspect the nodes' data.
func (p *Project) addViews(c container, h mapping, nodes []string) {
	tests := p.hasTemplates(c)
	for _, v := range p.volumesOf(c.ServiceConfig) {
		// A view shows only the node's disk, so the volume must start empty.
		if v.Source == "" || !tests && !v.ReadOnly || p.IsJob(c.name) ||
			v.Type == types.VolumeTypeBind && !empty(v.Source) {
			continue
		}
		var sources []string
		for _, name := range nodes {
			for _, w := range p.volumesOf(p.container(name).ServiceConfig) {
				if w.Source == v.Source && !w.ReadOnly {
					sources = append(sources, name+":"+path.Join("/", w.Target))
				}
			}
		}
		if len(sources) != 1 {
			continue
		}
		own := mapping{}
		p.volume(c, v, own)
		// determinism: each key is edited alone
		for key, entry := range own {
			entries, _ := h[key].([]any)
			entries = slices.DeleteFunc(entries, func(e any) bool { return e == entry.([]any)[0] })
			if h[key] = entries; len(entries) == 0 {
				delete(h, key)
			}
		}
		set(h, "views", []string{sources[0] + ":" + path.Join("/", v.Target)})
		p.Notes = slices.DeleteFunc(p.Notes, func(note string) bool { return note == p.copiesNote(v) })
	}
}

// empty reports whether a path is an empty directory, or missing.
func empty(name string) bool {
	entries, err := os.ReadDir(name)
	return len(entries) == 0 && (err == nil || errors.Is(err, fs.ErrNotExist))
}

func (p *Project) copiesNote(v types.ServiceVolumeConfig) string {
	return "each service has its own copy of the volume " + p.relative(v.Source)
}
