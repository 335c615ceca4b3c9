package mutation

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
)

// workshop is where a mutant is built: a folder that is taken away afterwards.
type workshop struct {
	*Checkout
	mutant  *Mutant
	dir     string
	mutated map[string][]byte
}

// named is the linker's flag that makes a raftsim know which mutant it is.
func (w *workshop) named() string {
	return "raftsim/internal/cli/mutant.Built=" + w.mutant.Name
}

// noInlining keeps the core's function bodies out of the packages that import it. A mutant that edits a small function
// can then be relinked in seconds, instead of recompiling most of raftsim.
const noInlining = "-gcflags=./raft/...=-l"

// flags returns the go command's flags for compiling the mutant.
func (w *workshop) flags() []string {
	flags := []string{"-tags", tag, "-pgo=off", "-buildvcs=false"}
	if len(w.mutant.Edits) == 0 { // a binary from [Checkout.BuildFiles] is built once and runs for a long time
		return flags
	}
	return append(flags, noInlining)
}

// whole builds the mutant as any other program: what imports an altered package is compiled as well.
func (w *workshop) whole(ctx context.Context, made string) error {
	overlay, err := w.overlay()
	if err != nil {
		return err
	}
	_, err = w.goOutput(ctx, slices.Concat([]string{"build"}, w.flags(),
		[]string{"-overlay", overlay, "-o", made, "-ldflags", "-s -w -X " + w.named(), w.main()})...)
	return err
}

// overlay writes the altered files into the folder, and beside them what tells the Go tool where they belong.
func (w *workshop) overlay() (string, error) {
	replace := map[string]string{}
	for k, file := range slices.Sorted(maps.Keys(w.mutated)) {
		at := filepath.Join(w.dir, fmt.Sprintf("%d-%s", k, filepath.Base(file)))
		if err := os.WriteFile(at, w.mutated[file], 0o666); err != nil {
			return "", err
		}
		replace[filepath.Join(w.Root, filepath.FromSlash(file))] = at
	}
	text, err := json.Marshal(map[string]any{"Replace": replace})
	if err != nil {
		return "", err
	}
	at := filepath.Join(w.dir, "overlay.json")
	return at, os.WriteFile(at, text, 0o666)
}
