package cases

import (
	"cmp"
	"fmt"
	"strings"
	// determinism: it only guards a cache of parsed texts
	"sync"
	"time"

	"raftsim/internal/generate/effect"
	"raftsim/internal/generate/faultmodel"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/internal/model/shape"
	"raftsim/internal/model/template"
	"raftsim/scenarios/subject"
	"raftsim/sim"
)

const (
	// minStreamUnit leaves room for TCP's retransmission timeout of 200 ms within each step.
	minStreamUnit = 500 * time.Millisecond
	// minStreamStart covers the first reconnection delays of RPC libraries. Until a leader has connected to a node that
	// started after it, that node campaigns.
	minStreamStart = 3 * time.Second
	// rapidCampaigns is the number of campaigns that count as rapid timeouts, and rapidElections the number of
	// elections if campaigns cannot be seen.
	rapidCampaigns, rapidElections = 6, 3
)

// The awaits whose events are the evidence of a case.
const (
	awaitFirst     = "first-leader"
	awaitSuccessor = "successor"
	awaitRapid     = "rapid"
)

// writer collects the text of one scenario. Times are counted in units from start, when the cluster is up.
type writer struct {
	under  *subject.Subject
	caps   capability.Set
	faults faultmodel.Selection
	random *sim.Stream
	seed   uint64

	nodes, late      int
	election         script.DurationRange
	heartbeat        time.Duration
	start, unit, end time.Duration
	clients, keys    int
	timeline, expect []string
	// options holds further keys of the cluster, each after a comma.
	options string
	load    script.SnapshotLoad
	// sized is set if a shape has fixed the number of nodes.
	sized bool
}

// Scenario returns the case for a subject. It leaves out the faults that the selection does not allow.
func (c *Case) Scenario(under *subject.Subject, seed uint64, faults faultmodel.Selection) *script.Scenario {
	w := newWriter(under, seed, faults)
	w.load = c.load
	if size := c.size(); size > 0 && w.caps.Cluster.Size == 0 {
		w.nodes, w.sized = size, true
	}
	c.write(w)
	if c.Basic() {
		w.expect = append(w.expect, "audit: all"+w.without())
	}
	s := w.parse(c)
	s.Knobs = c.knobs(w.caps.Knobs(), s.Cluster.Nodes, seed)
	return s
}

// parsed holds the scenarios of rules and trials by their [parseKey]. Most seeds share a text, which takes a good part
// of a short run's time to parse.
var parsed sync.Map

// parseKey is everything on which such a scenario depends.
type parseKey struct {
	text        string
	shape       shape.Shape
	ownTimeouts bool
}

// parse returns the scenario that has been written. The caller may set its fields and expectations.
func (w *writer) parse(c *Case) *script.Scenario {
	key := parseKey{w.text(c), c.Shape, c.Name == "random-timeouts" && effect.OffersOwnTimeouts(w.under)}
	// determinism: a cached scenario equals a parsed one
	if s, ok := parsed.Load(key); ok {
		return template.Unshare(s.(*script.Scenario))
	}
	s, err := script.Read(c.Path(), []byte(key.text))
	if err == nil { // positions must refer to the formatted text, which is what reports show
		w.addOddNode(c, s)
		s.Cluster.OwnTimeouts = key.ownTimeouts
		s, err = script.Read(c.Path(), script.Format(s))
	}
	if err != nil {
		panic(fmt.Sprintf("the case %s is not a valid scenario: %v", c.Name, err))
	}
	if !c.Basic() && !c.AllShapes() { // those differ with every seed
		// determinism: the value depends only on the key
		parsed.Store(key, template.Unshare(s))
	}
	return s
}

func newWriter(under *subject.Subject, seed uint64, faults faultmodel.Selection) *writer {
	w := &writer{under: under, caps: under.Capabilities(), faults: faults, random: sim.NewStream(seed, "case")}
	w.seed = seed
	w.nodes, w.clients, w.keys = cmp.Or(w.caps.Cluster.Size, 3), 2, 4
	if w.caps.Cluster.Size == 0 && !w.caps.Has(capability.Costly) && seed%2 == 0 {
		w.nodes = 5
	}
	base := &script.Scenario{Duration: time.Second, Cluster: script.Cluster{
		ElectionTimeout: script.DurationRange{Min: 150 * time.Millisecond, Max: 300 * time.Millisecond},
		Heartbeat:       50 * time.Millisecond,
	}}
	paced := faultmodel.Stretch(base, under).Cluster
	w.election, w.heartbeat = paced.ElectionTimeout, paced.Heartbeat
	w.unit = min(w.election.Max, time.Hour/4)
	w.start = 4 * w.unit
	if w.caps.Has(capability.Streams) {
		w.unit, w.start = max(w.unit, minStreamUnit), max(w.start, minStreamStart)
	}
	w.start += w.formed()
	return w
}

// formed returns when all nodes have started and joined.
func (w *writer) formed() time.Duration {
	return min(max(w.caps.Startup, w.caps.Cluster.FormedBy(w.nodes)), time.Hour)
}

// testStart returns the duration of the scenario before a rule or a trial. Such a test waits for a leader itself. Only
// a change of the members needs an idle period, because a server may refuse one until its members have been stable.
func (w *writer) testStart(changesMembers bool) time.Duration {
	if changesMembers || w.caps.Commands != nil {
		return w.start
	}
	return w.formed() + time.Millisecond
}

// at returns the time of a step.
func (w *writer) at(units int) time.Duration { return w.start + time.Duration(units)*w.unit }

// boot returns how many units a node needs to start.
func (w *writer) boot() int {
	return int(min((w.caps.Startup+w.unit-1)/w.unit, 20))
}

// joining returns how many units a node may need to join a cluster that forms in that way.
func (w *writer) joining() int { return int(w.caps.Cluster.FormedBy(w.nodes) / w.unit) }

// jitter returns a random time below a limit, so that seeds meet the protocol in different states.
func (w *writer) jitter(limit time.Duration) time.Duration {
	return time.Duration(w.random.Below(uint64(max(limit, 1)))).Truncate(time.Microsecond)
}

func (w *writer) allows(f subject.Fault) bool { return w.faults.Allows(w.under, f) }

func (w *writer) add(format string, args ...any) {
	w.timeline = append(w.timeline, fmt.Sprintf(format, args...))
}

// mix returns the shares of the operations. Deletes and operations that are not idempotent show a state machine's bugs.
func (w *writer) mix() string {
	put, others := 50, ""
	if w.caps.Has(capability.Deletes) {
		put, others = put-10, ", delete: 10%"
	}
	if w.caps.HasAny(capability.Appends | capability.Increments) {
		put, others = put-15, others+", append: 15%"
	}
	return fmt.Sprintf("{get: 40%%, put: %d%%, cas: 10%%%s}", put, others)
}

func (w *writer) text(c *Case) string {
	// The latency of one data center, as between containers. The start-up check of a server has passed with it.
	latency := script.DurationRange{Min: 200 * time.Microsecond, Max: time.Millisecond}
	if !w.caps.Has(capability.Streams) {
		latency.Max = 5 * time.Millisecond
	}
	var b strings.Builder
	fmt.Fprintf(&b, "name: %s\nabout: %q\nduration: %v\n", c.ScenarioName(), c.about, w.end)
	fmt.Fprintf(&b, "origin: %s\n", c.origin())
	fmt.Fprintf(&b, "network: {latency: %v}\n", latency)
	fmt.Fprintf(&b, "cluster: {nodes: %d, late: %d, election_timeout: %v, heartbeat: %v, ",
		w.nodes, w.late, w.election, w.heartbeat)
	fmt.Fprintf(&b, "pre_vote: %t, check_quorum: %t%s}\n",
		w.declares(subject.PreVote), w.declares(subject.CheckQuorum) || w.options == leaseReads, w.options)
	// Each client sends two requests per unit. Some Rafts replicate only one entry per heartbeat.
	rate := max(2000*time.Second/w.unit, 1)
	fmt.Fprintf(&b, "clients: {count: %d, rate: %d.%03d/s, keys: %d, timeout: %v, mix: %s}\n",
		w.clients, rate/1000, rate%1000, w.keys, 2*w.unit, w.mix())
	if len(w.timeline) > 0 {
		fmt.Fprintf(&b, "timeline: [{%s}]\n", strings.Join(w.timeline, "}, {"))
	}
	expect := append([]string{"always: safety", "history: linearizable", "replicas: identical"}, w.expect...)
	if w.caps.Commands != nil && w.nodes > 2 { // with this expectation, the run does not end when the commands do
		expect = append(expect, "leader: elected")
	}
	fmt.Fprintf(&b, "expect: [{%s}]\n", strings.Join(expect, "}, {"))
	return b.String()
}

// choosesReads reports whether a scenario can select ReadIndex. Otherwise that code of the subject would never run.
func (w *writer) choosesReads() bool {
	return w.caps.Has(capability.StateMachine) && !effect.Option(w.under, "reads").Open()
}

// declares reports whether a server says that it has a feature. Other subjects run Raft as in the paper.
func (w *writer) declares(feature string) bool {
	return w.caps.Has(capability.OwnFeatures) && w.under.Has(feature)
}

func (w *writer) firstElection() {
	w.end = w.at(6)
	w.add("at: 0s, await: {name: %s, event: elected}", awaitFirst)
	// The first election may be slow, but nothing justifies a second one.
	w.expect = append(w.expect, fmt.Sprintf(`during: %v..%v, elections: "<= 1"`, w.at(0), w.end))
}

// stop takes nodes out for a period: by a power failure, or by a pause if the subject does not survive a restart.
func (w *writer) stop(from, to time.Duration, nodes string) {
	if w.allows(subject.FaultCrash) {
		w.add("during: %v..%v, crash: %s", from, to, nodes)
	} else if w.allows(subject.FaultPause) {
		w.add("during: %v..%v, pause: %s", from, to, nodes)
	}
}

// stopLeaderForGood ends the scenario with a cluster whose leader stays away, so that the other nodes must replace it.
func (w *writer) stopLeaderForGood(step int) {
	w.end = w.at(step + 4)
	switch from := w.at(step) + w.jitter(w.unit); {
	case w.nodes < 3: // no majority would be left
	case w.allows(subject.FaultCrash):
		w.add("at: %v, crash: leader", from) // the progress check then applies to the rest
	case w.allows(subject.FaultPause):
		w.end = w.at(step + 18)
		w.add("at: %v, pause: leader", from)
		w.expect = append(w.expect, fmt.Sprintf("by: %v, leader: elected", w.at(step+16)-time.Millisecond))
	}
}

func (w *writer) leaderFailure() {
	from := w.at(1) + w.jitter(w.unit)
	w.stop(from, w.at(8), "leader")
	w.add("at: %v, await: {name: %s, event: elected, within: %v}", from, awaitSuccessor, w.at(8)-from)
	w.stopLeaderForGood(14 + w.boot())
}

func (w *writer) rapidTimeouts() {
	step := 1
	mayRetime := w.allows(subject.FaultCrash) || !w.under.Capabilities().Has(capability.RestartsToRetime)
	if w.under.Has(subject.SetTimeouts) && w.allows(subject.FaultTimeout) && mayRetime {
		step = w.shortenTimeouts(step)
	} else if w.allows(subject.FaultClock) {
		step = w.hurryClocks(step)
	}
	// Some timers count ticks and ignore a clock's jump, but all expire if no heartbeat arrives.
	for range rapidElections {
		if w.nodes > 1 && w.allows(subject.FaultDelay) {
			from := w.at(step) + w.jitter(w.unit/2)
			w.add("during: %v..%v, hold: {from: leader, to: rest}", from, from+w.election.Max*3/2)
		}
		step += 2
	}
	w.end = w.at(step + 4)
	event, count := script.EventCampaign, rapidCampaigns
	if w.caps.Event(event).Open() {
		event, count = script.EventElected, rapidElections
	}
	trigger := fmt.Sprintf("at: %v", w.at(1))
	for i := 1; i < count; i++ {
		w.add("%s, await: {name: timeout-%d, event: %s}", trigger, i, event)
		trigger = fmt.Sprintf("after: timeout-%d", i)
	}
	w.add("%s, await: {name: %s, event: %s}", trigger, awaitRapid, event)
}

// shortenTimeouts makes elections time out within a round trip, and returns the next step.
func (w *writer) shortenTimeouts(step int) int {
	from, to, t := w.at(step), w.at(step+4+w.boot()), w.election.Max
	w.add("during: %v..%v, timeouts: {election: %v..%v}", from, to, t/60, t/15)
	if w.allows(subject.FaultDelay) {
		w.add("during: %v..%v, network: {latency: %v..%v}", from, to, w.caps.Cluster.FitLatency(t/60),
			w.caps.Cluster.FitLatency(t/20))
	}
	return step + 6 + 2*w.boot()
}

// hurryClocks makes fixed timeouts expire early, and returns the next step. All clocks jump alike, so that leases stay
// valid. The leader's heartbeat is due after a jump too, and is held back so that it does not reset the timers first.
func (w *writer) hurryClocks(step int) int {
	const rounds, perUnit = 12, 3
	interval := w.unit / perUnit
	for round := range time.Duration(rounds) {
		at := w.at(step) + round*interval
		if w.nodes > 1 && w.allows(subject.FaultDelay) {
			w.add("during: %v..%v, hold: {from: leader, to: rest}", at, at+interval/2)
		}
		jump := w.election.Min + w.jitter(w.election.Max-w.election.Min)
		w.add("at: %v, clock: {jump: %v}", at+w.jitter(interval/4), jump)
	}
	return step + rounds/perUnit + 1
}

// joins reports whether the late node is added by a membership change. Otherwise it is a member from the start.
func (w *writer) joins() bool {
	return w.caps.Cluster.Size == 0 && w.under.Has(subject.Membership) && w.allows(subject.FaultMembership) &&
		!w.caps.Cluster.Members.NoAdd
}

func (w *writer) lateJoiner() {
	arrival := w.at(2) + w.jitter(w.unit)
	w.add("at: 0s, await: {name: %s, event: elected, within: %v}", awaitFirst, arrival)
	if w.joins() {
		w.nodes++
		w.add("at: %v, join: n%d", arrival, w.nodes)
		var members []string
		for id := range w.nodes {
			members = append(members, fmt.Sprintf("n%d", id+1))
		}
		w.nodes--
		w.expect = append(w.expect, "members: ["+strings.Join(members, ", ")+"]")
		// A server may refuse changes for some time after it has started.
		w.end = w.at(16 + w.boot() + w.joining())
		w.stop(w.end-6*w.unit, w.end-2*w.unit, "leader")
		return
	}
	// Only the last nodes can start late. If the others need the last one, n1 is held back before its program starts.
	if w.nodes > 2 && int(w.caps.Cluster.Founder) == w.nodes && w.allows(subject.FaultPause) {
		w.add("during: 0s..%v, pause: n1", arrival)
	} else if w.nodes > 1 {
		w.late = 1
		w.add("at: %v, restart: n%d", arrival, w.nodes)
	}
	w.stopLeaderForGood(12 + w.boot() + w.joining())
}

func (w *writer) logInconsistency() {
	w.clients, w.end = 4, w.at(17)
	if w.nodes < 2 || !w.allows(subject.FaultPartition) {
		return
	}
	// The second partition starts as the first ends, so that the node with the stale entries is needed for a majority.
	first, second, minority := w.at(1)+w.jitter(w.unit), w.at(6)+w.jitter(w.unit), "leader"
	if w.nodes >= 5 {
		minority = "leader, follower"
	}
	w.add("during: %v..%v, partition: [[%s], rest]", first, second, minority)
	w.add("during: %v..%v, partition: [[leader], rest]", second, w.at(12))
	for _, from := range []time.Duration{first, second} {
		if !w.caps.Has(capability.Writes) {
			continue
		}
		// A leader that dials for each call sends nothing during a partition. Its appends are seen if they are held
		// just before it, while handshakes still pass.
		spread := w.election.Min / 4
		if w.caps.Has(capability.Streams|capability.WireLogs) && w.allows(subject.FaultDelay) {
			from -= spread
			w.add("during: %v..%v, hold: {from: leader, to: rest, messages: AppendEntries}", from, from+2*spread)
		}
		// The burst comes before the isolated leader steps down or gives up on its connections.
		w.add("at: %v, burst: {requests: 6, within: %v}", from, spread)
	}
}
