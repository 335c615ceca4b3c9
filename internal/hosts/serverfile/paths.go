package serverfile

import (
	"slices"
	"strings"
)

// besidePaths checks the paths of files that raftsim itself reads, once for all nodes. They are relative to the server
// file, so it removes {here}, which means the same.
func (v validator) besidePaths(paths ...*Text) {
	for _, p := range paths {
		if rest, ok := strings.CutPrefix(p.Text, "{here}/"); ok {
			p.Text = strings.TrimLeft(rest, "/")
		}
		for _, match := range placeholder.FindAllStringSubmatch(p.Text, -1) {
			if name, _ := nameAndFilter(match); slices.Contains(strings.Fields(nodeVars), name) {
				v.errorf(p.Position, "placeholder {%s} is not available here; the path is relative to the server file, "+
					"and may only begin with {here}/", name)
			}
		}
	}
}
