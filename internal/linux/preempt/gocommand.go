package preempt

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"time"
)

// DefaultMaxStall is well below common timeouts, so that stalls alone do not fail correct programs.
const DefaultMaxStall = 20 * time.Millisecond

// QuotedSelf returns the path of this program for a flag of the go command, which knows quotes but no escapes.
func QuotedSelf() (string, error) {
	self, err := os.Executable()
	quote := "'"
	if strings.Contains(self, quote) {
		quote = `"`
	}
	return quote + self + quote, err
}

// ToolexecFlag returns the flag with which the go command adds preemption points.
func ToolexecFlag(self string, maxStall time.Duration) string {
	return fmt.Sprintf("-toolexec=%s go toolexec %v", self, maxStall)
}

// CheckGo fails unless the go command's version, target and GOFLAGS allow preemption. A nil environ is inherited.
func CheckGo(ctx context.Context, chdir, environ []string) error {
	args := slices.Concat([]string{"env"}, chdir, []string{"-json", "GOVERSION", "GOOS", "GOARCH", "GOFLAGS"})
	cmd := exec.CommandContext(ctx, "go", args...)
	cmd.Env = environ
	out, err := cmd.Output()
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		return fmt.Errorf("go env failed: %s", strings.TrimSpace(string(exit.Stderr)))
	} else if err != nil {
		return fmt.Errorf("this command needs Go on PATH: %w", err)
	}
	var env struct{ GOVERSION, GOOS, GOARCH, GOFLAGS string }
	if err := json.Unmarshal(out, &env); err != nil {
		return fmt.Errorf("go env: %w", err)
	}
	for flag := range strings.FieldsSeq(env.GOFLAGS) {
		if err := CheckGoFlag(flag); err != nil {
			return fmt.Errorf("GOFLAGS: %w", err)
		}
	}
	return CheckToolchain(env.GOVERSION, env.GOOS, env.GOARCH)
}

// GoFlagName returns the name of a flag with one or two dashes, or "" for another argument.
func GoFlagName(arg string) string {
	if !strings.HasPrefix(arg, "-") {
		return ""
	}
	name, _, _ := strings.Cut(strings.TrimLeft(arg, "-"), "=")
	return name
}

// CheckGoFlag rejects a flag of the go command that does not work with preemption.
func CheckGoFlag(arg string) error {
	name := GoFlagName(arg)
	unsupported := []string{"toolexec", "exec", "race", "msan", "asan", "fuzz"}
	if slices.Contains(unsupported, name) && !strings.HasSuffix(arg, "=false") {
		return fmt.Errorf("-%s cannot be combined with preemption; use it with the go command itself", name)
	}
	return nil
}
