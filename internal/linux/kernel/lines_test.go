//go:build linux && (amd64 || arm64)

package kernel_test

import (
	"bytes"
	"debug/elf"
	"os"
	"os/exec"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/linux/kernel"
	"raftsim/internal/linux/source"
)

// stepListener records the named lines of a test program, with their tasks.
type stepListener struct {
	table *source.Table
	text  []string
	// repeats is how often a site is reported again.
	repeats int
	counts  map[int]int
	steps   []string
	tasks   map[string]uint64
	// atStep, if set, is called at each named line.
	atStep   func(name string)
	previous int
	// satisfied makes it want no more traps.
	satisfied bool
}

func (l *stepListener) Wants(int) bool { return !l.satisfied }

func (l *stepListener) Round() uint64 {
	if l.satisfied {
		return 2
	}
	return 1
}

func (l *stepListener) Hit(site int, task uint64) bool {
	line := l.table.LineOf(site).Number
	if _, name, ok := strings.Cut(l.text[line-1], " step "); ok && line != l.previous {
		l.steps, l.tasks[name] = append(l.steps, name), task
		if l.atStep != nil {
			l.atStep(name)
		}
	}
	l.previous = line
	l.counts[site]++
	return l.counts[site] <= l.repeats
}

func newStepListener(t *testing.T, file string, repeats int) *stepListener {
	text, err := os.ReadFile("testdata/" + file)
	require.NoError(t, err)
	lines := strings.Split(string(text), "\n")
	return &stepListener{text: lines, repeats: repeats, counts: map[int]int{}, tasks: map[string]uint64{}}
}

func (l *stepListener) observe(p source.Program) source.Listener {
	if l.table = p.Table; p.Table == nil {
		return nil
	}
	return l
}

// linesProgram returns the command line of a test program, and the directory that guests must see as /out.
func linesProgram(t *testing.T, file string) (args []string, out string) {
	out = t.TempDir()
	switch path.Ext(file) {
	case ".go":
		build(t, "go", "build", "-ldflags=-s -w", "-o", out+"/lines", "testdata/"+file)
	case ".c":
		build(t, "gcc", "-g", "-pthread", "-o", out+"/lines", "testdata/"+file)
	default:
		text, err := os.ReadFile("testdata/" + file)
		require.NoError(t, err)
		require.NoError(t, os.WriteFile(out+"/"+file, text, 0o644))
		return []string{tool(t, "python3"), "-S", "/out/" + file}, out
	}
	return []string{"/out/lines"}, out
}

// runObserved runs a program, and returns its output and its system calls with their times.
func runObserved(t *testing.T, args []string, out string, l *stepListener, started func(*node)) (output, calls string) {
	var trace bytes.Buffer
	config := kernel.Config{Mounts: map[string]string{"/out": out}}
	if l != nil {
		config.Observer = l.observe
	}
	w := newWorld(t, 1, kernel.Options{Trace: &trace})
	n := w.add(config)
	n.observed = true
	if started != nil {
		started(n)
	}
	output = n.run(args...)
	require.NoError(t, w.machine.Close())
	return output, trace.String()
}

func TestLineTrapsFollowThePathAndChangeNothing(t *testing.T) {
	for file, want := range map[string][]string{
		"lines.go": {"even", "odd", "even", "count", "other", "end"},
		"lines.c":  {"even", "odd", "even", "other", "child", "end"},
	} {
		t.Run(file, func(t *testing.T) {
			args, out := linesProgram(t, file)
			output, calls := runObserved(t, args, out, nil, nil)

			repeated := newStepListener(t, file, 50)
			tracedOutput, tracedCalls := runObserved(t, args, out, repeated, nil)
			require.Equal(t, want, repeated.steps)
			require.Equal(t, output, tracedOutput)
			require.Equal(t, calls, tracedCalls)
			require.Equal(t, repeated.tasks["even"], repeated.tasks["end"])
			require.NotEqual(t, repeated.tasks["even"], repeated.tasks["other"])

			once := newStepListener(t, file, 0)
			_, tracedCalls = runObserved(t, args, out, once, nil)
			require.Equal(t, slices.Delete(want, 2, 3), once.steps)
			require.Equal(t, calls, tracedCalls)
			require.Len(t, once.table.Files, 1, "the runtime and the libraries are not the user's code")

			early := newStepListener(t, file, 0)
			early.atStep = func(string) { early.satisfied = true }
			_, tracedCalls = runObserved(t, args, out, early, nil)
			require.NotContains(t, early.steps, "end", "a new round removes the traps that are not wanted")
			require.Equal(t, calls, tracedCalls)
		})
	}
}

func TestPythonReportsItsLines(t *testing.T) {
	args, out := linesProgram(t, "lines.py")
	output, _ := runObserved(t, args, out, nil, nil)
	l := newStepListener(t, "lines.py", 0)
	traced, _ := runObserved(t, args, out, l, nil)
	require.Equal(t, output, traced)
	require.Equal(t, []string{"even", "odd", "even", "other", "end"}, l.steps)
	require.Equal(t, []string{"/out/lines.py"}, l.table.Files)
	require.NotEqual(t, l.tasks["even"], l.tasks["other"])
}

// coreAt runs a test program, and writes a core file when it first reaches a named line.
func coreAt(t *testing.T, program, step string) (snapshot *source.Snapshot, file *os.File) {
	args, out := linesProgram(t, program)
	file, err := os.Create(out + "/core")
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, file.Close()) })
	l := newStepListener(t, program, 0)
	runObserved(t, args, out, l, func(n *node) {
		l.atStep = func(name string) {
			if name == step && snapshot == nil {
				snapshot, err = n.Snapshot()
				require.NoError(t, err)
				require.NoError(t, snapshot.WriteCore(file, snapshot.Executable))
			}
		}
	})
	require.Equal(t, out+"/lines", snapshot.Executable)
	require.Greater(t, len(snapshot.Threads), 1)
	return snapshot, file
}

func TestGDBShowsTheThreadsOfACProgram(t *testing.T) {
	snapshot, core := coreAt(t, "lines.c", "other")
	output, err := exec.Command(tool(t, "gdb"), "-nx", "-batch", "-ex", "thread apply all backtrace",
		"-ex", "print brief.tv_nsec", snapshot.Executable, core.Name()).CombinedOutput()
	require.NoError(t, err, "%s", output)
	require.Regexp(t, `(?s)#0 .*main \(\) at .*#0 +release .*#1 .*start_thread.*\$1 = 1000\n`, string(output))
}

func TestLineTrapsAreNotInTheCoreFile(t *testing.T) {
	snapshot, file := coreAt(t, "lines.go", "odd")
	program, err := os.ReadFile(snapshot.Executable)
	require.NoError(t, err)
	image, err := elf.NewFile(bytes.NewReader(program))
	require.NoError(t, err)
	text := image.Section(".text")
	core, err := elf.NewFile(file)
	require.NoError(t, err)
	i := slices.IndexFunc(core.Progs, func(p *elf.Prog) bool { return text.Addr-p.Vaddr < p.Filesz })
	require.Positive(t, i)
	saved := make([]byte, text.Size)
	_, err = core.Progs[i].ReadAt(saved, int64(text.Addr-core.Progs[i].Vaddr))
	require.NoError(t, err)
	require.True(t, bytes.Equal(program[text.Offset:][:text.Size], saved), "the core file has patched code")
}
