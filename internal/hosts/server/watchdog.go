package server

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"raftsim/internal/linux/kernel"
	"raftsim/raft"
)

// This file ends a start-up that only repeats itself. Its deadline is in virtual time, which a program that loops
// takes minutes to reach. A start-up that keeps showing something new may take as long as it needs.

const (
	// callCost is roughly the CPU time of a simulated system call, and lineCost that of making and keeping a log line.
	callCost, lineCost = 10 * time.Microsecond, 12 * time.Microsecond
	// loopBudget is the estimated CPU time without news for a cluster that shows signs of a loop: a busy-wait, or
	// loopLines repeated lines. Any other may compute for longer, but may make only silentCalls system calls.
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
	node raft.NodeID
	text string
}

type repeatedLine struct {
	node   raft.NodeID
	latest string
	count  int
}

// noteLine counts a line of the log.
func (d *driver) noteLine(id raft.NodeID, line string) {
	const maxShape = 200
	if strings.Contains(line, " raftsim: ") {
		return
	}
	words := strings.Fields(line[:min(len(line), maxShape)])
	words = slices.DeleteFunc(words, func(w string) bool { return strings.ContainsAny(w, "0123456789") })
	shape := lineShape{id, strings.Join(words, " ")}
	r := d.shapes[shape]
	if r == nil && len(d.shapes) < maxShapes {
		r = &repeatedLine{node: id}
		d.shapes[shape] = r
		d.noteNews()
	}
	d.repeats++
	if r == nil {
		return
	}
	r.latest, r.count = line, r.count+1
	if d.mostRepeated == nil || r.count > d.mostRepeated.count {
		d.mostRepeated = r
	}
}

func (d *driver) work() kernel.Work {
	if d.cluster == nil || d.cluster.nodes[1] == nil {
		return kernel.Work{}
	}
	return d.cluster.nodes[1].Work()
}

func (d *driver) noteNews() { d.newsWork, d.repeats = d.work(), 0 }

// noteMilestones looks for the news that no event announces.
func (d *driver) noteMilestones() {
	count := 0
	for _, h := range d.hosts() {
		count += len(h.Kernel.Listening())
	}
	if d.stopwatch.leader != raft.None {
		count++
	}
	const trialRequests = 10
	accepted := 0
	for _, e := range d.exchanges {
		if e.accepted() {
			accepted++
		}
	}
	count += min(accepted, trialRequests)
	if count > d.milestones {
		d.milestones = count
		d.noteNews()
	}
}

// watch sets stuck if the cluster has used up its budget. The server file's key startup suspends the budget.
func (d *driver) watch() {
	work := d.work()
	if work.Files > d.newsWork.Files || d.world.Now() < d.Startup {
		d.noteNews()
		return
	}
	calls := work.Calls - d.newsWork.Calls
	// The measured time covers only the guests, and the counts mostly the simulator.
	used := max(work.CPU-d.newsWork.CPU, time.Duration(calls)*callCost+time.Duration(d.repeats)*lineCost)
	d.stuck = calls >= silentCalls || used >= loopBudget && (d.repeats >= loopLines || d.busyHost() != nil)
}

// busyHost returns a host on which a program busy-waits, or nil.
func (d *driver) busyHost() *host {
	for _, h := range d.hosts() {
		if h.BusyLoop != nil {
			return h
		}
	}
	return nil
}

// busiestNode returns the node that is most likely to explain a trial that does not advance.
func (d *driver) busiestNode() *node {
	if h := d.busyHost(); h != nil && h.node != nil {
		return h.node
	}
	if r := d.mostRepeated; r != nil {
		return d.cluster.nodes[cmp.Or(r.node, 1)]
	}
	return d.cluster.nodes[1]
}

// repetitions describes the log line that the hosts repeat most, and their busy-waiting.
func (d *driver) repetitions() string {
	text := ""
	if r := d.mostRepeated; r != nil && r.count >= minRepeats {
		source, line, _ := strings.Cut(r.latest, " ")
		if r.node != raft.None && source == r.node.String() {
			source = d.cluster.nodes[r.node].spec.Name
		}
		text += fmt.Sprintf("\n%s has logged %d lines like: %.200s", strings.TrimSuffix(source, ":"), r.count, line)
	}
	if h := d.busyHost(); h != nil {
		text += fmt.Sprintf("\n%s: %v", h.spec.Name, h.BusyLoop)
	}
	return text
}

var pythonFrame = regexp.MustCompile(`File "[^"]*", line \d+(, in \S+)?`)

// locateLoop makes a busy-waiting Python program print its stack, and returns the innermost frame. That ends the
// program, so it must be the last thing that a trial does.
func (d *driver) locateLoop() string {
	const patience = 200 * time.Millisecond
	h := d.busyHost()
	if h == nil || !strings.HasPrefix(h.BusyLoop.Program, "python") || d.world.Stopped() {
		return ""
	}
	d.world.At(d.world.Now(), h.BusyLoop.Interrupt)
	interrupted := func() bool { return strings.Contains(h.Output(), "KeyboardInterrupt") }
	for end := d.world.Now() + patience; d.world.Now() < end && !d.world.Stopped() && !interrupted(); {
		d.world.RunUntil(d.world.Now() + time.Millisecond)
	}
	frames := pythonFrame.FindAllString(h.Output(), -1)
	if !interrupted() || frames == nil {
		return ""
	}
	return fmt.Sprintf("\nthe main thread of %s was at %s", h.spec.Name, frames[len(frames)-1])
}
