package server

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"raftsim/internal/hosts/compose"
	"raftsim/internal/hosts/serverclient"
	"raftsim/internal/util/sourcetree"
	"raftsim/internal/wire/mapping"
	"raftsim/internal/wire/record"
)

// Bounds on the source that is searched for routes. A larger file is generated or bundled.
const maxSourceSize, maxSourceTotal = 256 << 10, 4 << 20

// isServerSource reports whether a file may define the routes of a server.
func isServerSource(path string) bool {
	name := strings.ToLower(filepath.Base(path))
	extensions := strings.Fields(".go .py .js .mjs .cjs .ts .java .kt .scala .rs .cs .rb .ex .c .cc .cpp .h .hpp")
	return slices.Contains(extensions, filepath.Ext(name)) &&
		!strings.Contains(name, "test") && !strings.Contains(name, ".pb.") && !strings.Contains(name, "_pb2")
}

// findRoutes searches the source on this machine and in the images.
func (s *description) findRoutes() *serverclient.Routes {
	routes := &serverclient.Routes{}
	var files []string
	for _, dir := range slices.Compact(slices.Clone(s.sourceDirs)) {
		if dir != "" {
			files = append(files, sourcetree.Find(dir, sourcetree.IsOwn, isServerSource)...)
		}
	}
	for _, host := range s.file.Layout.Descriptions() {
		if host.Root != nil {
			files = append(files, imageFiles(host.Root.Root, []string{workdirOf(host, &host.Program)}, isServerSource)...)
		}
	}
	seen, total := map[string]bool{}, int64(0)
	for _, file := range files {
		info, err := os.Stat(file)
		if seen[file] || err != nil || info.Size() > maxSourceSize || total > maxSourceTotal {
			continue
		}
		if text, err := os.ReadFile(file); err == nil {
			seen[file], total = true, total+info.Size()
			routes.Scan(string(text))
			if consult := s.programs.Consulted; consult != nil {
				consult(file, false)
			}
		}
	}
	return routes
}

// projectRoutes searches a project's source, and the settings of its containers.
func (s *description) projectRoutes(p *compose.Project) *serverclient.Routes {
	routes, private := s.findRoutes(), p.PrivateValues()
	for _, host := range s.file.Layout.Descriptions() {
		for _, name := range slices.Sorted(maps.Keys(host.Env)) {
			routes.AddSetting(host.Env[name].Text, private)
		}
		for _, word := range host.Command {
			routes.AddSetting(word.Text, private)
		}
	}
	return routes
}

// noteRequest keeps the requests that the project's own clients send, as routes to try.
func (v *projectSurvey) noteRequest(link mapping.Link, r *record.Record) {
	const limit = 100
	fromClient := link.From > 0 && !v.speaks(v.names[link.From-1])
	if r.Protocol == record.HTTP && !r.Reply && fromClient && v.requests < limit {
		v.requests++
		v.routes.AddRequest(r.Method, r.Body, v.private)
	}
}
