package live

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"

	"raftsim/internal/campaign/mutation"
)

// FindRaftd locates raftd. It looks next to this executable, then builds it into dir if the working directory is in a
// checkout, then searches PATH.
func FindRaftd(ctx context.Context, dir string) (string, error) {
	name := "raftd"
	if runtime.GOOS == "windows" {
		name += ".exe"
	}
	if self, err := os.Executable(); err == nil {
		beside := filepath.Join(filepath.Dir(self), name)
		if st, err := os.Stat(beside); err == nil && st.Mode().IsRegular() {
			return beside, nil
		}
	}
	if checkout, err := mutation.Open("."); err == nil {
		return build(ctx, checkout.Root, filepath.Join(dir, name))
	}
	if path, err := exec.LookPath(name); err == nil {
		return path, nil
	}
	return "", errors.New("raftd not found next to raftsim or in PATH; run go build -o bin/ ./cmd/..., or use --raftd")
}

// build builds the program of a node from the checkout.
func build(ctx context.Context, root, path string) (string, error) {
	path, err := filepath.Abs(path)
	if err != nil {
		return "", err
	}
	cmd := exec.CommandContext(ctx, "go", "build", "-o", path, "./cmd/raftd")
	cmd.Dir = root
	if out, err := cmd.CombinedOutput(); err != nil {
		if ctx.Err() != nil {
			return "", ctx.Err()
		}
		return "", fmt.Errorf("raftd cannot be built from %s: %w\n%s", root, err, out)
	}
	return path, nil
}
