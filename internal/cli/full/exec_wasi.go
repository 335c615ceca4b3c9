package full

import (
	"context"
	"io"
	"path/filepath"

	"raftsim/internal/cli/console"
	"raftsim/internal/hosts/wasi"
	"raftsim/internal/hosts/wasi/exec"
	"raftsim/internal/util/abandon"
)

// execMemory is the memory limit of a program: WebAssembly's whole address space.
const execMemory = 4 << 30

// wasiTemp is a program's temporary directory, and wasiAssertions the file in it to which the Antithesis SDKs write.
const (
	wasiTemp       = "/tmp.raftsim"
	wasiAssertions = wasiTemp + "/sdk.jsonl"
)

func wasiRunner(ctx context.Context, s console.Streams, dir string, args []string) (runner, error) {
	program, err := wasi.Open(args[0], execMemory)
	if err != nil {
		return nil, err
	}
	// The first value of a variable counts.
	env := []string{"ANTITHESIS_OUTPUT_DIR=" + wasiTemp, "ANTITHESIS_SDK_LOCAL_OUTPUT=" + wasiAssertions}
	env = append(env, guestEnv(nil)...)
	c := &exec.Command{
		Program: program, Args: append([]string{filepath.Base(args[0])}, args[1:]...), Env: env,
		Dir: exec.GuestPath(dir), Files: exec.NewFiles(), In: exec.NewInput(s.In), Keep: keptFiles(dir, args[1:]),
	}
	return func(seed uint64, stdout, stderr io.Writer) outcome {
		o, finished := abandon.Call(ctx, func() exec.Outcome { return c.Run(seed, stdout, stderr) })
		if !finished {
			return outcome{why: "interrupted", limit: true}
		}
		result := outcome{why: o.Why(), code: int(min(o.Code, maxExitCode)), lasted: o.Lasted, keep: o.Keep}
		if o.Beyond {
			result.hint = "A WASI program cannot start or connect to other processes; only in-process connections work."
		}
		result.readAssertions(o.ReadFile(wasiAssertions))
		return result
	}, nil
}
