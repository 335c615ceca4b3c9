// Package preempt builds Go programs whose goroutines are preempted at random points. The choices come from the Go
// runtime's random numbers, which the simulator seeds.
//
// It wraps the compiler through the go command's -toolexec flag and passes it edited copies of the source files. Unlike
// -overlay, this reaches dependencies and toolchains in the module cache.
package preempt

import (
	"context"
	"crypto/sha256"
	"embed"
	"fmt"
	"go/version"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// goRelease is the release whose standard library the patches are tested with.
const goRelease = "go1.27"

var targets = []string{"linux/amd64", "linux/arm64", "wasip1/wasm"}

// rules are the files that determine the instrumented code. Their hash is part of the build cache key.
//
//go:embed compile.go instrument.go source.go stdlib.go _guest/*.go
var rules embed.FS

// CheckToolchain returns an error unless the Go version and the target, as printed by go env, are supported.
func CheckToolchain(goVersion, goos, goarch string) error {
	if release, _, _ := strings.Cut(goVersion, " "); version.Lang(release) != goRelease {
		return fmt.Errorf("preemption needs %s, but the go command is %s; set GOTOOLCHAIN=%s.0 or a later patch",
			goRelease, goVersion, goRelease)
	}
	if target := goos + "/" + goarch; !slices.Contains(targets, target) {
		return fmt.Errorf("cannot simulate programs for %s; set GOOS=wasip1 GOARCH=wasm, "+
			"or GOOS=linux with GOARCH=amd64 or arm64", target)
	}
	return nil
}

// RunTool runs a tool for go build -toolexec. maxStall is the program's stall budget per epoch.
func RunTool(ctx context.Context, tool string, args []string, maxStall time.Duration, stdout, stderr io.Writer) error {
	var (
		cacheKey string
		err      error
	)
	identify := len(args) == 1 && args[0] == "-V=full"
	switch name := strings.TrimSuffix(filepath.Base(tool), ".exe"); {
	case name == "compile" && identify:
		cacheKey, err = rulesHash()
	case name == "compile":
		args, err = rewriteCompile(args, os.Getenv("GOOS"))
	case name == "link" && identify:
		cacheKey = maxStall.String()
	case name == "link":
		args = append([]string{fmt.Sprintf("-X=runtime.raftsimMaxStall=%d", maxStall)}, args...)
	}
	if err != nil {
		return err
	}
	cmd := exec.CommandContext(ctx, tool, args...)
	cmd.Stdin, cmd.Stderr = os.Stdin, stderr
	if cacheKey == "" {
		cmd.Stdout = stdout
		return cmd.Run()
	}
	id, err := cmd.Output()
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(stdout, "%s raftsim=%s\n", strings.TrimSpace(string(id)), cacheKey)
	return err
}

func rulesHash() (string, error) {
	var all []byte
	err := fs.WalkDir(rules, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		text, err := rules.ReadFile(name)
		all = append(all, text...)
		return err
	})
	return fmt.Sprintf("%x", sha256.Sum256(all)), err
}
