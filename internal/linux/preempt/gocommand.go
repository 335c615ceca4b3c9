package preempt

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"runtime"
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

// patchedPackages lists the packages for which [patchFor] has a patch on some target.
var patchedPackages = []string{"internal/poll", "runtime", "sync", "sync/atomic", "syscall", "testing"}

const shell = "/bin/sh"

// filterScript runs the tools whose input stays unchanged, and passes the others to the program in $0. A first build
// has over a hundred such calls, and starting raftsim costs more than most of them. The arguments of the format are a
// pattern of the patched packages, and the stall budget.
const filterScript = `case $1 in */asm) exec "$@";; */compile) _std= _package= _flag=; for _arg; do ` +
	`case $_arg in -std) _std=std;; esac; case $_flag in -p) _package=$_arg;; esac; _flag=$_arg; done; ` +
	`case $_package in %s) ;; *) case $_std in std) exec "$@";; esac;; esac;; esac; exec "$0" go toolexec %v "$@"`

// ToolexecFlag returns the flag with which the go command adds preemption points. self is from [QuotedSelf].
func ToolexecFlag(self string, maxStall time.Duration) string {
	if _, err := exec.LookPath(shell); err != nil || runtime.GOOS == "windows" {
		return fmt.Sprintf("-toolexec=%s go toolexec %v", self, maxStall)
	}
	script := fmt.Sprintf(filterScript, strings.Join(patchedPackages, "|"), maxStall)
	return fmt.Sprintf("-toolexec=%s -c '%s' %s", shell, script, self)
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
