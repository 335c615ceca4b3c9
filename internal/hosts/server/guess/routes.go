package guess

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"raftsim/internal/hosts/server"
	"raftsim/internal/hosts/serverclient"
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

// Routes searches the source on this machine and in the images.
func Routes(s *server.Description) *serverclient.Routes {
	routes := &serverclient.Routes{}
	seen, total := map[string]bool{}, int64(0)
	for _, file := range s.SourceFiles(isServerSource) {
		info, err := os.Stat(file)
		if seen[file] || err != nil || info.Size() > maxSourceSize || total > maxSourceTotal {
			continue
		}
		if text, err := os.ReadFile(file); err == nil {
			seen[file], total = true, total+info.Size()
			routes.Scan(string(text))
			if consult := s.Programs().Consulted; consult != nil {
				consult(file, false)
			}
		}
	}
	return routes
}
