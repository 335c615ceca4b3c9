package where

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"raftsim/internal/explain/narrative"
	"raftsim/internal/explain/words"
	"raftsim/internal/linux/source"
	"raftsim/raft/raftdef"
)

// This file finds the goroutines that stay in one place during a stall, and that a healthy node does not have.

// wait says what a goroutine is doing.
type wait string

const (
	spinning    wait = "spinning"
	onSend      wait = "chan send"
	onMutex     wait = "mutex"
	onCondition wait = "Cond.Wait"
	notFound    wait = "missing"
	inSyscall   wait = "system call"
)

// waits maps parts of the names of library functions to the waits in them. The first match counts.
var waits = []struct {
	function string
	wait     wait
}{
	{"raftsimPace", spinning}, // a lab's harness sleeps there only after thousands of quick turns of a loop
	{"runtime.chansend", onSend}, {"runtime.chanrecv", "chan receive"}, {"runtime.selectgo", "select"},
	{"runtime.block", "select"}, {"SemacquireMutex", onMutex}, {"SemacquireRWMutex", onMutex},
	{"notifyListWait", onCondition}, {"(*WaitGroup).Wait", "WaitGroup.Wait"}, {"time.Sleep", "sleep"},
	{"runtime.netpollblock", "network wait"}, {"runtime.gopark", "waiting"},
}

func (g *goroutine) wait() wait {
	inside := strings.Join(g.Inside, " ")
	for _, w := range waits {
		if strings.Contains(inside, w.function) && strings.Contains(inside, "runtime.gopark") {
			return w.wait
		}
	}
	if strings.Contains(inside, "syscall") || strings.Contains(inside, "cgocall") {
		return inSyscall
	}
	return spinning
}

// outermost returns the frames from the goroutine's own function on.
func (g *goroutine) outermost() []source.Frame {
	last := len(g.Frames) - 1
	if last > 0 && strings.Contains(g.Frames[last].Function, goWrapper) {
		last--
	}
	return g.Frames[last:]
}

// group holds the goroutines of a node that have had the same wait and frames in a series of samples.
type group struct {
	goroutine
	state wait
	count int
}

// key is equal for like groups of different nodes. A loop has many lines.
func (g *group) key() string {
	if g.state == spinning {
		return fmt.Sprint(g.state, g.outermost()[0].Function)
	}
	return fmt.Sprint(g.state, g.Frames[0].Function, g.Frames)
}

// blocks reports whether the wait is one in which an idle goroutine does not usually rest.
func (g *group) blocks() bool { return g.active() || g.state == onMutex }

// active reports whether the goroutine spins or sends, which it may do with a mutex held.
func (g *group) active() bool { return g.state == spinning || g.state == onSend }

// steadyGroups returns the groups of a node's goroutines that have not moved on in a series of samples.
func steadyGroups(series []sample, node int) (groups []*group) {
	type identity struct {
		process *goProcess
		task    uint64
	}
	seen, byKey := map[identity][]goroutine{}, map[string]*group{}
	for _, s := range series {
		for _, g := range s[node] {
			id := identity{g.process, g.Task}
			seen[id] = append(seen[id], g)
			if len(seen[id]) < len(series) {
				continue
			}
			if one := steadyState(seen[id]); one != nil && byKey[one.key()] != nil {
				byKey[one.key()].count++
			} else if one != nil {
				groups, byKey[one.key()] = append(groups, one), one
			}
		}
	}
	return groups
}

// steadyState returns nil unless the samples of a goroutine have one wait, or mostly show it running in one function.
func steadyState(seen []goroutine) *group {
	g, same, running := &group{goroutine: seen[0], state: seen[0].wait(), count: 1}, true, 0
	for _, other := range seen {
		same = same && other.wait() == g.state && slices.Equal(other.Frames, seen[0].Frames)
		g.Frames = sharedCalls(g.Frames, other.Frames)
		if other.wait() == spinning {
			running++
		}
	}
	if 2*running > len(seen) && len(g.Frames) > 0 {
		g.state = spinning
	} else if !same {
		return nil
	}
	return g
}

// sharedCalls returns the outer frames of a whose functions are on the stack b too.
func sharedCalls(a, b []source.Frame) []source.Frame {
	i, k := len(a), len(b)
	for i > 0 && k > 0 && a[i-1].Function == b[k-1].Function {
		i, k = i-1, k-1
	}
	return a[i:]
}

// restingGroups returns the groups of a node in any two successive samples.
func restingGroups(series []sample, node int) (groups []*group) {
	for i := 2; i <= len(series); i++ {
		groups = append(groups, steadyGroups(series[i-2:i], node)...)
	}
	return groups
}

// without removes the groups that are like a usual one. A wait for a mutex that outlasts all samples is never usual.
func without(groups, usual []*group, counts func(g, like *group) bool) []*group {
	byKey := map[string][]*group{}
	for _, g := range usual {
		byKey[g.key()] = append(byKey[g.key()], g)
	}
	deadlocked := map[raftdef.NodeID]bool{}
	for _, g := range groups {
		deadlocked[g.process.node] = deadlocked[g.process.node] || g.state == onMutex
	}
	return slices.DeleteFunc(groups, func(g *group) bool {
		if deadlocked[g.process.node] && g.blocks() { // another node may have blocked in the same way
			return false
		}
		return slices.ContainsFunc(byKey[g.key()], func(like *group) bool { return counts(g, like) })
	})
}

// stuckGroups returns the unusual groups of the stuck node, of its leader, and of any other node that has a blocked
// goroutine. The most telling come first.
func (s *samples) stuckGroups(onset *narrative.Onset) (stuck []*group) {
	var earlier, healthy []*group
	for node := range len(sample{}) {
		earlier = append(earlier, restingGroups(s.before, node)...)
	}
	for node := range len(sample{}) {
		id := raftdef.NodeID(node)
		// A goroutine may block some time before its node's last progress. A lagging follower has peers to compare with.
		own := without(steadyGroups(s.during, node), earlier, func(g, like *group) bool {
			return like.process.node != id || (id == onset.Leader || id != onset.Node) && g.state != onSend
		})
		if onset.Node == raftdef.None || id == onset.Node || id == onset.Leader || slices.ContainsFunc(own, (*group).blocks) {
			stuck = append(stuck, own...)
		} else {
			healthy = append(healthy, restingGroups(s.during, node)...)
		}
	}
	stuck = without(stuck, healthy, func(_, _ *group) bool { return true })
	if onset.Node != onset.Leader {
		stuck = append(stuck, s.missingAt(onset.Node)...)
	}
	slices.SortStableFunc(stuck, func(a, b *group) int {
		return cmp.Or(a.rank(onset.Node)-b.rank(onset.Node), len(b.Frames)-len(a.Frames))
	})
	return stuck
}

// rank puts the waiters for a mutex after the goroutines that may hold it, and the stuck node before the others.
func (g *group) rank(stuck raftdef.NodeID) int {
	own, active := g.process.node == stuck, g.active()
	return slices.Index([]bool{
		own && active, active, g.state == notFound, own && g.state != onMutex, own, g.state == onMutex, true,
	}, true)
}

// missingAt returns the goroutines that a running node lacks in every sample, while all others, and at least two, have
// them in every sample. They are identified by their outermost functions.
func (s *samples) missingAt(id raftdef.NodeID) (missing []*group) {
	root := func(g goroutine) string { return g.outermost()[0].Function }
	if len(s.during) == 0 || len(s.during[0][id]) == 0 {
		return nil
	}
	tried := map[string]bool{}
	for _, g := range slices.Concat(s.during[0][:]...) {
		others, fits := 0, !tried[root(g)]
		tried[root(g)] = true
		for _, one := range s.during {
			for node := 0; fits && node < len(one); node++ {
				has := slices.ContainsFunc(one[node], func(other goroutine) bool { return root(other) == root(g) })
				fits = has == (node != int(id) && len(one[node]) > 0)
				if has {
					others++
				}
			}
		}
		if fits && others >= 2*len(s.during) {
			g.process, g.Frames = &goProcess{node: id, table: g.process.table}, g.outermost()
			missing = append(missing, &group{goroutine: g, state: notFound})
		}
	}
	return missing
}

func (g *group) line(finder *source.Finder) Line {
	return (&hit{siteKey: siteKey{table: g.process.table}, frames: g.Frames}).line(finder)
}

// describeGroups returns a line for each of the first groups. Like groups of several nodes share a line.
func describeGroups(groups []*group, finder *source.Finder) (lines []string) {
	const maxGroups = 6
	var distinct []*group
	owners := map[string][]string{}
	for _, g := range groups {
		if owners[g.key()] == nil {
			distinct = append(distinct, g)
		}
		owner := g.process.node.String()
		if g.count > 1 {
			owner += fmt.Sprintf(" (%d goroutines)", g.count)
		}
		owners[g.key()] = append(owners[g.key()], owner)
	}
	for _, g := range distinct[:min(len(distinct), maxGroups)] {
		lines = append(lines, strings.Join(owners[g.key()], ", ")+": "+g.describe(finder))
	}
	if more := len(distinct) - maxGroups; more > 0 {
		lines = append(lines, "and "+words.Count(more, "other stack"))
	}
	return lines
}

func (g *group) describe(finder *source.Finder) string {
	const maxFrames = 4
	top := g.line(finder)
	var frames []string
	for _, l := range top.stack()[:min(len(g.Frames), maxFrames)] {
		if frames == nil || !strings.Contains(l.Function, goWrapper) {
			frames = append(frames, fmt.Sprintf("%s (%s:%d)", l.Function, path.Base(l.File), l.Number))
		}
	}
	if g.state == notFound {
		return "no goroutine in " + frames[0] + ", unlike every other node"
	}
	text := fmt.Sprintf("%s in %s", g.state, strings.Join(frames, " from "))
	if top.Path != "" {
		text += ": " + top.brief()
	}
	return text
}
