package trial

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"raftsim/internal/hosts/server"
	"raftsim/internal/linux/kernel"
	"raftsim/raft/raftdef"
)

// This file ends a start-up that only repeats itself. Its deadline is in virtual time, which a program that loops
// takes minutes to reach. A start-up that keeps showing something new may take as long as it needs.

const (
	// callCost is roughly the CPU time of a simulated system call, and lineCost that of making and keeping a log line.
	callCost, lineCost = 10 * time.Microsecond, 12 * time.Microsecond
	// loopBudget is the estimated CPU time without news for a cluster that shows signs of a loop: a busy-wait, or
	// loopLines repeated lines. Any other may compute for longer, but may make only silentCalls system calls.
	// A user waits that long for the error.
	loopBudget  = 7 * time.Second
	loopLines   = 100
	silentCalls = 1_500_000
	// maxShapes bounds the different lines that count as news, and minRepeats is the count that is worth reporting.
	maxShapes, minRepeats = 10_000, 10
)

var errStuck = errors.New("it keeps the CPU busy without making progress; if it is only slow, set startup")

// watchdog measures the work since the last news: a new kind of log line, a new file or port, a first leader, or
// one of the first successful requests.
type watchdog struct {
	trial *Trial
	// starting is set until the cluster works. Later phases are bounded by the kernel's limits.
	starting bool
	// stuck is set once the watchdog has ended the trial.
	stuck bool

	shapes map[lineShape]*repeatedLine
	// mostRepeated is nil until a host has logged a line.
	mostRepeated *repeatedLine
	// milestones is the sum of the counts whose growth is news.
	milestones int
	// newsWork is the work at the last news, and repeats counts the log lines since.
	newsWork kernel.Work
	repeats  int
}

// lineShape is a node's log line without its numbers and identifiers.
type lineShape struct {
	node raftdef.NodeID
	text string
}

type repeatedLine struct {
	node   raftdef.NodeID
	latest string
	count  int
}

// noteLine counts a line of the log.
func (w *watchdog) noteLine(id raftdef.NodeID, line string) {
	const maxShape = 200
	if strings.Contains(line, " raftsim: ") {
		return
	}
	words := strings.Fields(line[:min(len(line), maxShape)])
	words = slices.DeleteFunc(words, func(w string) bool { return strings.ContainsAny(w, "0123456789") })
	shape := lineShape{id, strings.Join(words, " ")}
	r := w.shapes[shape]
	if r == nil && len(w.shapes) < maxShapes {
		r = &repeatedLine{node: id}
		w.shapes[shape] = r
		w.noteNews()
	}
	w.repeats++
	if r == nil {
		return
	}
	r.latest, r.count = line, r.count+1
	if w.mostRepeated == nil || r.count > w.mostRepeated.count {
		w.mostRepeated = r
	}
}

func (w *watchdog) work() kernel.Work {
	if w.trial.cluster.Node(1) == nil {
		return kernel.Work{}
	}
	return w.trial.cluster.Node(1).Machine.Work()
}

func (w *watchdog) noteNews() { w.newsWork, w.repeats = w.work(), 0 }

// noteMilestones looks for the news that no event announces.
func (w *watchdog) noteMilestones() {
	count := 0
	for _, h := range w.trial.cluster.Hosts() {
		count += len(h.Machine.Kernel.Listening())
	}
	if w.trial.stopwatch.leader != raftdef.None {
		count++
	}
	const trialRequests = 10
	accepted := 0
	for _, e := range w.trial.exchanges {
		if e.Accepted() {
			accepted++
		}
	}
	count += min(accepted, trialRequests)
	if count > w.milestones {
		w.milestones = count
		w.noteNews()
	}
}

// watch sets stuck if the cluster has used up its budget. The server file's key startup suspends the budget.
func (w *watchdog) watch() {
	work := w.work()
	if work.Files > w.newsWork.Files || w.trial.world.Now() < w.trial.file.Startup {
		w.noteNews()
		return
	}
	calls := work.Calls - w.newsWork.Calls
	// The measured time covers only the guests, and the counts mostly the simulator.
	used := max(work.CPU-w.newsWork.CPU, time.Duration(calls)*callCost+time.Duration(w.repeats)*lineCost)
	w.stuck = calls >= silentCalls || used >= loopBudget && (w.repeats >= loopLines || w.busyHost() != nil)
}

// problem says why the watchdog has ended the trial.
func (w *watchdog) problem() error {
	if h := w.busyHost(); h != nil && h.Machine.BusyLoop.Spins {
		return fmt.Errorf("%w; %w", errStuck, kernel.ErrSpins)
	}
	return errStuck
}

// busyHost returns a host on which a program busy-waits, or nil.
func (w *watchdog) busyHost() *server.Host {
	for _, h := range w.trial.cluster.Hosts() {
		if h.Machine.BusyLoop != nil {
			return &h
		}
	}
	return nil
}

// busiestNode returns the node that is most likely to explain a trial that does not advance.
func (w *watchdog) busiestNode() *server.Node {
	if h := w.busyHost(); h != nil && h.Spec.Node != raftdef.None {
		return w.trial.cluster.Node(h.Spec.Node)
	}
	if r := w.mostRepeated; r != nil {
		return w.trial.cluster.Node(cmp.Or(r.node, 1))
	}
	return w.trial.cluster.Node(1)
}

// repetitions describes the log line that the hosts repeat most, and their busy-waiting.
func (w *watchdog) repetitions() string {
	text := ""
	if r := w.mostRepeated; r != nil && r.count >= minRepeats {
		source, line, _ := strings.Cut(r.latest, " ")
		if r.node != raftdef.None && source == r.node.String() {
			source = w.trial.cluster.Node(r.node).Spec.Name
		}
		text += fmt.Sprintf("\n%s has logged %d lines like: %.200s", strings.TrimSuffix(source, ":"), r.count, line)
	}
	if h := w.busyHost(); h != nil {
		text += fmt.Sprintf("\n%s: %v", h.Spec.Name, h.Machine.BusyLoop)
	}
	return text
}

var pythonFrame = regexp.MustCompile(`File "[^"]*", line \d+(, in \S+)?`)

// locateLoop makes a busy-waiting Python program print its stack, and returns the innermost frame. That ends the
// program, so it must be the last thing that a trial does.
func (w *watchdog) locateLoop() string {
	const patience = 200 * time.Millisecond
	h := w.busyHost()
	if h == nil || !strings.HasPrefix(h.Machine.BusyLoop.Program, "python") || w.trial.world.Stopped() {
		return ""
	}
	w.trial.world.At(w.trial.world.Now(), h.Machine.BusyLoop.Interrupt)
	interrupted := func() bool { return strings.Contains(h.Machine.Output(), "KeyboardInterrupt") }
	for end := w.trial.world.Now() + patience; w.trial.world.Now() < end && !w.trial.world.Stopped() && !interrupted(); {
		w.trial.world.RunUntil(w.trial.world.Now() + time.Millisecond)
	}
	frames := pythonFrame.FindAllString(h.Machine.Output(), -1)
	if !interrupted() || frames == nil {
		return ""
	}
	return fmt.Sprintf("\nthe main thread of %s was at %s", h.Spec.Name, frames[len(frames)-1])
}
