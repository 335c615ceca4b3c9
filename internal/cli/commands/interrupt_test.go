package commands

import (
	"bytes"
	"context"
	"os"
	"regexp"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/campaign/retest"
	"raftsim/internal/campaign/testrun"
	"raftsim/internal/cli/console"
	"raftsim/internal/cli/load"
	"raftsim/internal/explain/recording"
	"raftsim/internal/model/capability"
	"raftsim/internal/util/abandon"
	"raftsim/internal/util/activity"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

// sharedBuffer collects the output of a command and of its progress line.
type sharedBuffer struct {
	mu   sync.Mutex
	text bytes.Buffer
}

func (b *sharedBuffer) Write(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.text.Write(p)
}

// interrupted returns the stderr of a command whose subject is stuck after some runs, and which is then interrupted.
func interrupted(t *testing.T, line string, runs int64) string {
	var said sharedBuffer
	synctest.Test(t, func(t *testing.T) {
		ctx, interrupt := context.WithCancel(t.Context())
		defer time.AfterFunc(time.Minute, interrupt).Stop()
		s := console.Streams{Out: new(sharedBuffer), Err: &said, Activity: new(activity.Meter)}
		s.Subject = stuckAfter(t, runs)
		Execute(abandon.After(ctx, abandon.Grace), strings.Fields(line), s)
	})
	return said.text.String()
}

func TestInterruptNamesTheRunInProgress(t *testing.T) {
	inFolder(t, map[string]string{"x.yaml": calm})
	t.Setenv("TMPDIR", t.TempDir())
	said := interrupted(t, "run x.yaml --seeds 7..9 --workers 1", 1)
	require.Contains(t, said, "x.yaml seed 8 for ")
	require.Contains(t, said, "run in progress: raftsim replay x.yaml --seed 8\n")
	require.Regexp(t, `run in progress: raftsim replay fuzz\S* --seed \d+`, interrupted(t, "fuzz --workers 1", 0))

	said = interrupted(t, "sweep x.yaml --vary cluster.nodes=7,5 --workers 1", 0)
	saved := regexp.MustCompile(`replay (\S+) --seed`).FindStringSubmatch(said)
	require.NotNil(t, saved, said)
	text, err := os.ReadFile(saved[1])
	require.NoError(t, err)
	require.Contains(t, string(text), "nodes: 7")
}

func TestFailureIsPrintedBeforeItIsRepeated(t *testing.T) {
	inFolder(t, map[string]string{"early.yaml": tooEarly})
	const line, notice = "run early.yaml --seed 1 --workers 1", "\n  replay: raftsim replay early.yaml --seed 1"
	require.Regexp(t, "(?m)^a run has failed: .*"+notice, interrupted(t, line, 1))
	require.NotContains(t, interrupted(t, line, 100), notice, "a quick command prints only its result")
}

func TestBuiltInRaftHasAWatchdog(t *testing.T) {
	file, err := scenarios.Load("basic-election")
	require.NoError(t, err)
	command := console.Streams{IsProcess: true}.RunOptions()
	for _, o := range []scenarios.Options{command, testrun.Guarded(t, scenarios.Options{})} {
		o.Boot = func(raftdef.NodeID, nodeenv.Env, nodeenv.Options) (p nodeenv.Process, err error) {
			runtime.Goexit() // like a hang, this never returns, but the watchdog need not wait
			return p, err
		}
		campaign := assess.NewRunner(assess.Request{
			Tests: []assess.Test{{File: file}}, Sweep: scenarios.SweepOptions{Run: o, Workers: 1},
		})
		require.NoError(t, campaign.Run(t.Context()))
		require.EqualValues(t, 1, campaign.Summary.Runs)
		require.Equal(t, "no-panic/process-exit", campaign.Leading().Example.ID)
	}
}

func TestRecordingOfEndlessElectionsIsBounded(t *testing.T) {
	file, err := scenarios.Parse("votes.yaml", []byte("name: votes\nduration: 20s\ncluster: {nodes: 15}\n"+
		"network: {latency: 10ms..15ms}\ntimeline: [{at: 0s, timeouts: {election: 5ms..10ms}}]\n"))
	require.NoError(t, err)
	recorder := recording.NewRecorder(recording.Keep{From: 149_000, To: 150_000})
	file.Run(1, recorder.Listen(scenarios.Options{StopAtEvent: 150_000}))
	require.Less(t, len(recorder.Events), 60_000)
	require.Positive(t, recorder.Place(149_500))
}

// slowBoot returns a costly subject that calls wait whenever n1 boots.
func slowBoot(wait func()) *subject.Subject {
	under := mine("v1")
	under.Declared = new(under.Capabilities())
	under.Declared.Have |= capability.Costly
	boot := under.Boot
	under.Boot = func(id raftdef.NodeID, env nodeenv.Env, o nodeenv.Options) (nodeenv.Process, error) {
		if id == 1 {
			wait()
		}
		return boot(id, env, o)
	}
	return under
}

func TestInterruptKeepsAFailureThatIsBeingRepeated(t *testing.T) {
	for _, line := range []string{
		"run early.yaml", "run early.yaml --first", "run early.yaml --details", "run early.yaml --json",
		"fuzz early.yaml --deadlines --out night.jsonl", "fuzz early.yaml --deadlines --time 1s",
	} {
		// The repetition either ends in time, or is abandoned.
		for _, delay := range []time.Duration{abandon.Grace / 2, time.Hour} {
			inFolder(t, map[string]string{"early.yaml": tooEarly})
			synctest.Test(t, func(t *testing.T) {
				ctx, interrupt := context.WithCancel(t.Context())
				defer interrupt()
				var out bytes.Buffer
				s, boots := console.Streams{Out: &out, Err: &out, Still: true}, 0
				s.ResultDir, s.Subject = "cache", slowBoot(func() {
					if boots++; boots != 2 {
						return
					}
					if strings.Contains(line, "--time") {
						time.Sleep(time.Second + overtime)
					} else {
						interrupt()
					}
					select {
					case <-time.After(delay):
					case <-t.Context().Done():
					}
				})
				code := Execute(abandon.After(ctx, abandon.Grace), strings.Fields(line+" --workers 1"), s)
				require.Equal(t, console.ExitViolation, code, "%s\n%s", line, &out)
				require.Contains(t, out.String(), "not yet repeated", line)
				require.Len(t, load.Memory(s).Load().Findings, 1, line)
			})
			if strings.Contains(line, "--out") {
				require.Contains(t, contentOf(t, "night.jsonl"), "leader-elected")
			}
		}
	}
	require.NotContains(t, exits(t, console.ExitViolation, "run early.yaml"), "not yet repeated")
}

func TestFailureIsSavedAndPrintedBeforeItIsMeasured(t *testing.T) {
	for _, interrupts := range []bool{false, true} {
		inFolder(t, map[string]string{"early.yaml": tooEarly})
		synctest.Test(t, func(t *testing.T) {
			ctx, interrupt := context.WithCancel(t.Context())
			defer interrupt()
			var out bytes.Buffer
			s := console.Streams{Out: &out, Err: &out, Still: true}
			saved := func() []*retest.Finding { return load.Memory(s).Load().Findings }
			s.ResultDir, s.Subject = "cache", slowBoot(func() {
				if strings.Contains(out.String(), "\nFAIL: ") && len(saved()) == 1 && interrupts {
					interrupt()
					<-t.Context().Done()
				}
			})
			code := Execute(abandon.After(ctx, abandon.Grace), strings.Fields("run early.yaml --first --workers 1"), s)
			require.Equal(t, console.ExitViolation, code, out.String())
			require.Equal(t, interrupts, ctx.Err() != nil, "no run has followed the verdict")
			require.Len(t, saved(), 1)
			require.Equal(t, !interrupts, saved()[0].Rate.Measured().Known())
		})
	}
}

func TestInterruptKeepsAFailureBehindAStuckRun(t *testing.T) {
	inFolder(t, map[string]string{"early.yaml": tooEarly})
	for _, line := range []string{"run early.yaml --seeds 1..2", "fuzz early.yaml --deadlines --count 2"} {
		synctest.Test(t, func(t *testing.T) {
			ctx, interrupt := context.WithCancel(t.Context())
			defer time.AfterFunc(time.Minute, interrupt).Stop()
			var out bytes.Buffer
			var boots atomic.Int64
			s := console.Streams{Out: &out, Err: &out, Still: true}
			s.Subject = slowBoot(func() {
				if boots.Add(1) != 2 {
					<-t.Context().Done()
				}
			})
			code := Execute(abandon.After(ctx, abandon.Grace), strings.Fields(line+" --workers 2"), s)
			require.Equal(t, console.ExitViolation, code, "%s\n%s", line, &out)
			require.Contains(t, out.String(), "not yet repeated", line)
		})
	}
}

func TestInterruptAtAnyRunAfterAFailureKeepsItAndItsCause(t *testing.T) {
	inFolder(t, map[string]string{"s.yaml": slowFailover})
	for last, reached := 2, true; reached; last++ {
		ctx, interrupt := context.WithCancel(t.Context())
		var out bytes.Buffer
		s, boots := console.Streams{Out: &out, Err: &out, Still: true}, 0
		s.Subject = slowBoot(func() {
			if boots++; boots == last {
				interrupt()
			}
		})
		code := Execute(ctx, strings.Fields("run s.yaml --seed 1 --first --workers 1"), s)
		reached = ctx.Err() != nil
		interrupt()
		require.Equal(t, console.ExitViolation, code, out.String())
		if needs := regexp.MustCompile("needs: .*").FindString(out.String()); needs != "" || !reached {
			require.Contains(t, needs, "crash", "interrupted at boot %d:\n%s", last, &out)
		}
	}
}
