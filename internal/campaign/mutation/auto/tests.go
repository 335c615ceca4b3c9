package auto

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"strings"
	"time"

	"raftsim/internal/campaign/mutation"
)

// tests are the packages' own test programs, with all changes in. Each is built when it is first needed.
type tests struct {
	c     *mutation.Checkout
	files map[string][]byte
	// dir is where they are, built which there are.
	dir   string
	built map[string]string
}

// mostTested is how long the tests of a package may take: longer is what a change does that keeps them busy for ever.
const mostTested = 3 * time.Minute

// fail says whether the tests of a change's package fail with it.
func (t *tests) fail(ctx context.Context, c *Change) (bool, error) {
	pkg := path.Dir(c.File)
	program, err := t.program(ctx, pkg)
	if err != nil {
		return false, err
	}
	said, err := t.run(ctx, pkg, program, c.Number)
	if ctx.Err() != nil {
		return false, ctx.Err()
	}
	var failed *exec.ExitError
	if err != nil && !errors.As(err, &failed) {
		return false, fmt.Errorf("the tests of %s do not run: %w\n%s", pkg, err, said)
	}
	return err != nil, nil
}

// program builds a package's tests, and sees that they pass without a change.
func (t *tests) program(ctx context.Context, pkg string) (string, error) {
	if program := t.built[pkg]; program != "" {
		return program, nil
	}
	if t.dir == "" {
		dir, err := os.MkdirTemp("", "raftsim-auto-")
		if err != nil {
			return "", err
		}
		t.dir, t.built = dir, map[string]string{}
	}
	program := filepath.Join(t.dir, strings.ReplaceAll(pkg, "/", "-")+".test")
	if err := t.c.BuildTests(ctx, pkg, t.files, program); err != nil {
		return "", fmt.Errorf("the tests of %s do not compile: %w", pkg, err)
	}
	if said, err := t.run(ctx, pkg, program, 0); err != nil {
		return "", errors.Join(ctx.Err(), fmt.Errorf("the tests of %s fail on unmutated code: %w\n%s", pkg, err, said))
	}
	t.built[pkg] = program
	return program, nil
}

func (t *tests) run(ctx context.Context, pkg, program string, change int) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, mostTested)
	defer cancel()
	cmd := exec.CommandContext(ctx, program, "-test.short", "-test.failfast")
	cmd.Dir = filepath.Join(t.c.Root, filepath.FromSlash(pkg))
	cmd.Env = append(os.Environ(), ChangeVariable+"="+number(change))
	return cmd.CombinedOutput()
}

func (t *tests) close() error {
	if t.dir == "" {
		return nil
	}
	return os.RemoveAll(t.dir)
}
