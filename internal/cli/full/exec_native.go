//go:build !mutated

package full

import (
	"context"
	"fmt"
	"io"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"raftsim/internal/cli/console"
	"raftsim/internal/hosts/native"
	"raftsim/internal/hosts/wasi/exec"
	"raftsim/internal/linux/kernel"
)

func nativeRunner(ctx context.Context, s console.Streams, dir string, args []string, strace bool) (runner, error) {
	if err := checkNative(s); err != nil {
		return nil, err
	}
	args, outputs := redirectOutputs(dir, args)
	if err := outputs.stage(s.Remote); err != nil {
		return nil, err
	}
	if isFile(args[0]) && !strings.Contains(args[0], "/") {
		args[0] = "./" + args[0]
	}
	c, err := native.NewCommand(dir, args)
	if err != nil {
		return nil, inContainer(s, err)
	}
	c.Env = guestEnv(describesUser)
	if strace {
		c.Calls = s.Err
	}
	c.Input, c.KeepFiles = exec.NewInput(s.In).Reader, len(outputs) > 0
	return func(seed uint64, stdout, stderr io.Writer) outcome {
		began := time.Now()
		o, err := c.Run(ctx, seed, stdout, stderr)
		result := outcome{code: o.Code, lasted: o.Lasted, keep: func() error { return outputs.save(o.Files) }}
		switch {
		case err != nil:
			result.addAssertions(o.Assertions, o.Failed)
			result.why, result.limit = inContainer(s, err).Error(), true
			return result
		case o.Deadlocked:
			result.why = "deadlock: every thread waits without a timeout"
		case o.Signal != 0:
			result.why = fmt.Sprintf("signal %d", o.Signal)
			result.hint = "The program was killed by " + result.why + "."
		case o.Code != 0:
			result.why = fmt.Sprintf("exit code %d", o.Code)
		}
		if len(o.Unsupported) > 0 {
			result.limit = true
			result.hint = "The program tried system calls that raftsim does not support: " + strings.Join(o.Unsupported, ", ")
		}
		result.addAssertions(o.Assertions, o.Failed)
		result.warning = o.Warning
		result.verify = func() error { return c.Verify(ctx, seed, o, began) }
		return result
	}, nil
}

// testOutputs maps names in the guest's data directory to the real paths at which go test expects them.
type testOutputs map[string]string

// redirectOutputs points a test binary's output flags at the guest's data directory. The real paths are read-only for
// the guest, and differ between invocations of go test.
func redirectOutputs(dir string, args []string) ([]string, testOutputs) {
	outputs, redirected := testOutputs{}, slices.Clone(args)
	dir = outputDir(dir, args)
	for i, arg := range args {
		flag, _, _ := strings.Cut(arg, "=")
		switch name, kept := strings.TrimPrefix(flag, "-test."), keptFiles(dir, []string{arg}); {
		case flag == "-test.outputdir":
			redirected[i] = flag + "=" + kernel.DataDir
		case len(kept) == 0:
		case name == "artifacts":
			outputs["_artifacts"] = kept[0]
		case name == coverDir:
			outputs[name], redirected[i] = kept[0], flag+"="+kernel.DataDir
		default:
			outputs[name], redirected[i] = kept[0], flag+"="+path.Join(kernel.DataDir, name)
		}
	}
	return redirected, outputs
}

// stage redirects the outputs to the user's machine, if that is another one.
func (o testOutputs) stage(machine console.Remote) (err error) {
	if machine == nil {
		return nil
	}
	for _, name := range slices.Sorted(maps.Keys(o)) {
		if o[name], err = machine.Output(o[name]); err != nil {
			return err
		}
	}
	return nil
}

func (o testOutputs) save(files map[string][]byte) error {
	// determinism: each file has its own target
	for name, data := range files {
		first, rest, _ := strings.Cut(name, "/")
		if strings.HasPrefix(name, "covmeta.") || strings.HasPrefix(name, "covcounters.") {
			first, rest = coverDir, name
		}
		if o[first] == "" {
			continue
		}
		target := filepath.Join(o[first], rest)
		if err := os.MkdirAll(filepath.Dir(target), 0o777); err != nil {
			return err
		}
		if err := os.WriteFile(target, data, 0o666); err != nil {
			return err
		}
	}
	return nil
}
