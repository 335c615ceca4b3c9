//go:build linux && (amd64 || arm64)

package kernel_test

import (
	"bytes"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/linux/fileop"
	"raftsim/internal/linux/kernel"
	"raftsim/internal/linux/source"
)

// stackListener records call stacks as lists of functions and named lines.
type stackListener struct {
	*stepListener
	stack func() []source.Frame
	seen  []string
}

func (l *stackListener) Start(_ *source.Table, stack func() []source.Frame) { l.stack = stack }

func (*stackListener) WantsLibrary() bool { return false }

func (*stackListener) MayWant(int) bool { return true }

func (l *stackListener) record(text string) {
	for _, f := range l.stack() {
		_, name, _ := strings.Cut(l.text[f.Number-1], " step ")
		text += " " + source.ShortName(f.Function) + ":" + name
	}
	l.seen = append(l.seen, text)
}

func TestGoStacksIncludeInlinedCallsAndChangeNothing(t *testing.T) {
	args, out := linesProgram(t, "stacks.go")
	l := &stackListener{stepListener: newStepListener(t, "stacks.go", 0)}
	l.atStep = func(string) { l.record("line") }
	run := func(observed bool) string {
		var calls bytes.Buffer
		w := newWorld(t, 1, kernel.Options{Trace: &calls})
		n := w.add(kernel.Config{
			Mounts: map[string]string{"/out": out},
			Observer: func(p source.Program) source.Listener {
				l.table = p.Table
				return l
			},
		})
		n.observed = observed
		if observed {
			n.drive.Observe(func(op fileop.Op, _ fileop.Outcome) { l.record(op.Kind.String()) })
			n.drive.SetDecider(nil)
		}
		n.run(append(args, "/node/state")...)
		require.NoError(t, w.machine.Close())
		return calls.String()
	}
	require.Equal(t, run(false), run(true))
	require.Subset(t, l.seen, []string{
		"line inlined:inlined inlinedToo:middle main:first", "line frameless:frameless main:second",
		"write save:write main:third", "rename save:rename main:third",
	})
}

type goroutineListener struct {
	stackListener
	list func() []source.Goroutine
}

func (l *goroutineListener) StartGo(list func() []source.Goroutine) { l.list = list }

func (*goroutineListener) Round() uint64 { return 0 }

func TestGoroutinesOfAStrippedProgram(t *testing.T) {
	args, out := linesProgram(t, "goroutines.go")
	l, w := &goroutineListener{}, newWorld(t, 1, kernel.Options{})
	n := w.add(kernel.Config{
		Mounts: map[string]string{"/out": out}, Observer: func(source.Program) source.Listener { return l },
	})
	n.observed = true
	n.start(kernel.Command{Args: args})
	n.awaitOutput("ready")
	w.sleep(30 * time.Millisecond)
	inside := map[string]string{}
	for _, g := range l.list() {
		inside[source.ShortName(g.Frames[0].Function)] = strings.Join(g.Inside, " ")
	}
	require.Contains(t, inside["send"], "runtime.chansend")
	require.Contains(t, inside["lock"], "SemacquireMutex")
	require.Regexp(t, `runtime.gopark.*time.Sleep`, inside["main"])
	require.Contains(t, inside, "spin")
	require.NotContains(t, inside["spin"], "gopark")
	require.NotContains(t, inside, "exit")
}
