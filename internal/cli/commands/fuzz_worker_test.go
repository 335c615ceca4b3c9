package commands

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/fuzz"
	"raftsim/internal/cli/console"
)

func TestSlurmShards(t *testing.T) {
	const unsharded = `{"raftsim_fuzz":1,"strategy":"swarm","from":1,"shard":"1/1"}` + "\n" + `{"totals":{}}` + "\n"
	for _, c := range []struct {
		// task has the ID, minimum, maximum, step and count.
		name, task, flags, ownIndex, file string
		shard, err                        string
	}{
		{name: "from 0", task: "0,0,3,1,4", shard: "1/4"},
		{name: "from 1", task: "3,1,3,1,3", shard: "3/3"},
		{name: "step", task: "9,5,13,4,3", shard: "2/3"},
		{name: "one task", task: "7,7,7,1,1", shard: "1/1"},
		{name: "list", task: "6,0,32,1,19", shard: "7/33"},
		{name: "list with a step", task: "9,0,9,4,4", shard: "10/10"},
		{name: "list that resembles a range", task: "5,0,12,4,4", err: "ID=5 is not in the range 0-12:4"},
		{name: "missing variable", task: "1,,3,1,4", err: "SLURM_ARRAY_TASK_MIN=: want a number"},
		{name: "lone ID", task: "2,,,,", shard: "1/1"},
		{name: "lone ID with a total", task: "2,,,,", flags: "--shard-total 4", shard: "3/4"},
		{name: "own seed", task: "1,0,3,1,4", flags: "--seed 1", shard: "1/1"},
		{name: "own shard", task: "1,0,3,1,4", flags: "--shard 3/5", shard: "3/5"},
		{name: "own variables", task: "1,0,3,1,4", flags: "--shard-total 5", ownIndex: "2", shard: "3/5"},
		{name: "invalid own variables", task: "1,0,3,1,4", ownIndex: "x", err: "RAFTSIM_SHARD_INDEX=x"},
		{name: "total", task: "3,3,3,1,1", flags: "--seed 9 --shard-total 8", shard: "4/8"},
		{name: "total of one", task: "1,0,3,1,4", flags: "--shard-total 1", shard: "1/1"},
		{name: "total without an array", flags: "--shard-total 2", err: "the environment has no shard index"},
		{name: "unsharded file", task: "1,0,3,1,4", file: unsharded, shard: "1/1"},
		{name: "requeued", task: "1,0,3,1,4", file: strings.Replace(unsharded, "1/1", "2/4", 1), shard: "2/4"},
	} {
		t.Run(c.name, func(t *testing.T) {
			inFolder(t, map[string]string{"part.jsonl": c.file})
			for i, value := range strings.Split(c.task, ",") {
				t.Setenv("SLURM_ARRAY_TASK_"+[]string{"ID", "MIN", "MAX", "STEP", "COUNT"}[i], value)
			}
			t.Setenv("RAFTSIM_SHARD_INDEX", c.ownIndex)
			got := raftsim(t, strings.Fields("fuzz --count 1 --resume part.jsonl "+c.flags)...)
			require.Equal(t, c.err != "", got.code == console.ExitUsage, got.err)
			require.Contains(t, got.err, c.err)
			if c.err == "" {
				header, err := fuzz.ReadFailures("part.jsonl", func(*fuzz.Failure) {})
				require.NoError(t, err)
				require.Equal(t, c.shard, header.Shard)
			}
		})
	}
}

func TestScenariosAreSavedBesideResults(t *testing.T) {
	inFolder(t, map[string]string{"results/part.jsonl": ""})
	f := fuzzFlags{strategy: fuzz.Timeouts, now: time.Now, options: warnedRuns(t, panicking())}
	f.count.Value, f.resume.Value, f.resume.Given = 4, "results/part.jsonl", true
	got := running(t.Context(), func(ctx context.Context, s console.Streams) error { return fuzzWorlds(ctx, s, f) })
	require.Contains(t, got.out, "replay results/part.jsonl:3 --seed 4")
	require.Contains(t, contentOf(t, "results/part.jsonl"), "replay results/follow-up-4.yaml --seed 4")
	require.FileExists(t, "results/follow-up-4.yaml")
	written, err := filepath.Glob("*")
	require.NoError(t, err)
	require.Equal(t, []string{"results"}, written)
}

func TestScenariosAreNotSavedBesideAStream(t *testing.T) {
	file, err := os.Create(filepath.Join(t.TempDir(), "part.jsonl"))
	require.NoError(t, err)
	for _, stream := range []string{"", os.DevNull, "/dev/stdout", fmt.Sprint("/dev/fd/", file.Fd())} {
		require.Equal(t, ".", scenarioDir(stream), stream)
	}
	require.NoError(t, file.Close())
}

// signalWorker starts a shard, sends it SIGHUP, and returns its exit code and output.
func signalWorker(t *testing.T, cmd *exec.Cmd) (code int, output string) {
	pipe, err := cmd.StdoutPipe()
	require.NoError(t, err)
	cmd.Stderr = cmd.Stdout
	require.NoError(t, cmd.Start())
	lines := bufio.NewReader(pipe)
	first, err := lines.ReadString('\n')
	require.NoError(t, err)
	require.Contains(t, first, "running shard")
	require.NoError(t, cmd.Process.Signal(syscall.SIGHUP))
	rest, err := io.ReadAll(lines)
	require.NoError(t, err)
	if err := cmd.Wait(); err != nil {
		require.ErrorAs(t, err, new(*exec.ExitError))
	}
	return cmd.ProcessState.ExitCode(), string(rest)
}

func TestHangupInterruptsWorker(t *testing.T) {
	// A child inherits an ignored signal, as under nohup go test, but not a handled one.
	handled := make(chan os.Signal, 1)
	signal.Notify(handled, syscall.SIGHUP)
	defer signal.Stop(handled)
	inFolder(t, nil)
	code, output := signalWorker(t, process(t, "fuzz", "--shard", "1/2", "--time", "1m"))
	require.Equal(t, console.ExitUnfinished, code, output)
	require.Contains(t, output, "interrupted after")
}

func TestWorkerUnderNohupIgnoresHangup(t *testing.T) {
	inFolder(t, nil)
	worker := process(t, "fuzz", "--shard", "1/2", "--count", "20")
	cmd := exec.CommandContext(t.Context(), "nohup", worker.Args...)
	cmd.Env = worker.Env
	code, output := signalWorker(t, cmd)
	require.Equal(t, console.ExitPass, code, output)
}

func TestResultsFileHasOneWriter(t *testing.T) {
	for _, flag := range []string{"--out", "--resume"} {
		inFolder(t, nil)
		first := process(t, "fuzz", "--shard", "1/2", "--workers", "1", "--time", "5m", flag, "r.jsonl")
		pipe, err := first.StderrPipe()
		require.NoError(t, err)
		require.NoError(t, first.Start())
		line, err := bufio.NewReader(pipe).ReadString('\n')
		require.NoError(t, err)
		require.Contains(t, line, "running shard")

		const second = "fuzz --shard 1/2 --count 1 "
		for _, output := range []string{"--out r.jsonl", "--resume ./r.jsonl"} {
			require.Contains(t, exits(t, console.ExitUnfinished, second+output), "r.jsonl: another process is writing it")
		}
		require.Contains(t, exits(t, console.ExitUnfinished, "merge r.jsonl"), "unfinished: shard 1/2")

		require.NoError(t, first.Process.Kill())
		require.ErrorAs(t, first.Wait(), new(*exec.ExitError))
		require.Contains(t, exits(t, console.ExitUsage, second+"--out r.jsonl"), "already exists")
		exits(t, console.ExitPass, second+"--resume r.jsonl")
		require.NotContains(t, exits(t, console.ExitUnfinished, "merge r.jsonl"), "unfinished: ")
	}
}
