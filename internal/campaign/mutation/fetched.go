package mutation

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
)

// fetched returns a folder with the sources of the module that this program was built from, if the Go tool has fetched it, as it does for
// `go install PATH@VERSION` and `go tool`; "" if the program was built in another way.
func fetched(goTool, cache string) (string, error) {
	info, ok := debug.ReadBuildInfo()
	if !ok || goTool == "" {
		return "", nil
	}
	m := fetchedModule(info)
	if m == nil {
		return "", nil
	}
	out, err := exec.Command(goTool, "mod", "download", "-json", m.Path+"@"+m.Version).Output()
	var download struct{ Dir, Sum string }
	if err != nil || json.Unmarshal(out, &download) != nil || !isRoot(download.Dir) {
		return "", nil
	}
	return copied(download.Dir, download.Sum, filepath.Join(cache, "sources"))
}

// copied returns the copy of a module that a folder keeps by its sum, and makes it if it is not there. The Go tool refuses to build with
// altered files in the place of those in its own cache.
func copied(dir, sum, kept string) (string, error) {
	id := sha256.Sum256([]byte(sum))
	to := filepath.Join(kept, hex.EncodeToString(id[:10]))
	if isRoot(to) {
		return to, nil
	}
	if err := os.MkdirAll(kept, 0o777); err != nil {
		return "", err
	}
	work, err := os.MkdirTemp(kept, ".copy-")
	if err != nil {
		return "", err
	}
	defer os.RemoveAll(work)
	made := filepath.Join(work, "module")
	if err := os.CopyFS(made, os.DirFS(dir)); err != nil {
		return "", err
	}
	// The name appears only with all that it stands for. If another process was first, its copy is the same.
	if err := os.Rename(made, to); err != nil && !isRoot(to) {
		return "", err
	}
	return to, nil
}

// fetchedModule returns raftsim's module as the Go tool can fetch it again, nil where the program was built from a folder.
func fetchedModule(info *debug.BuildInfo) *debug.Module {
	for _, m := range append([]*debug.Module{&info.Main}, info.Deps...) {
		if m.Path != module {
			continue
		}
		if m.Replace != nil {
			m = m.Replace
		}
		if m.Sum == "" { // only what was fetched has one
			return nil
		}
		return m
	}
	return nil
}
