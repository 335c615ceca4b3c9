package workload

import (
	"slices"
	"strconv"
	"time"

	"raftsim/checker"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/raft/kv"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
)

// KeyValue is the workload of clients that get and put keys. It uses only the operations that the subject has.
type KeyValue struct {
	Env
	spec *script.Clients
	// originalNodes is the result of [script.OriginalNodes].
	originalNodes int
	// history is allocated separately, because a run's result keeps it and must not keep the simulation.
	history *checker.History
	clients []*client
	// keys holds the names of the keys, and seen the value that a client saw last, both by key number.
	keys, seen []string
	// writes says, by key number, how far the writes of each key have come. It grows on demand.
	writes []writeState
	// chosen holds the current operation of each session that a client chose, by SessionID, and opened that of each
	// session that the store assigned.
	chosen []sessionAt
	opened map[kv.SessionID]sessionAt
	// expiry is set once a session has expired. The store then refuses sessions that it has not assigned.
	expiry bool
	// idle lists the burst clients without a request. backlog has an element for each request that found no client.
	idle    []*client
	backlog []*Burst
	stopped bool
	// callers lists the clients that have finished a [Call].
	callers []*client
	// prober is nil unless the scenario probes for stale reads, and stale is nil if every read must be fresh.
	prober *prober
	stale  *staleReads
	// endedAt holds the end of each write that was answered early, by the name of its value.
	endedAt map[string]time.Duration

	counts Counts
	// services is indexed by operation.
	services [kv.Execute + 1]service
	// counters is keyed by number, and usedCounters lists its keys.
	counters     map[uint64]*counter
	usedCounters []int
	// lone is the client of [WriteOnce].
	lone loneWriter
}

// sessionAt is an operation of a session: its place in the history.
type sessionAt struct {
	seq    uint64
	handle int
}

func newKeyValue(env Env) *KeyValue {
	w := &KeyValue{Env: env, spec: &env.Scenario.Clients, history: new(checker.History)}
	w.originalNodes = script.OriginalNodes(env.Scenario)
	w.chosen = make([]sessionAt, 1, 1+w.spec.Count)
	w.keys, w.seen = make([]string, w.spec.Keys), make([]string, w.spec.Keys)
	for range w.spec.Count {
		c := w.newLoadClient()
		if w.spec.Every > 0 {
			// The first requests are spread over one interval, so that the clients are not in step.
			c.due = c.draw("first request", w.spec.Every)
			w.World.WakeAt(c.host, c.due)
		}
	}
	if w.spec.ProbeStale && w.Capabilities.Has(capability.Reads|capability.LeaderReads) {
		w.prober = newProber(w)
	}
	if w.Capabilities.Has(capability.Reads) && !w.Capabilities.Has(capability.FreshReads) {
		w.stale = &staleReads{writes: map[keyedValue]writeFate{}}
	}
	return w
}

// opShare is an operation's part of the mix.
type opShare struct {
	op    kv.Op
	share script.PPM
}

func (w *KeyValue) shares() [5]opShare {
	m := &w.spec.Mix
	return [...]opShare{{kv.Get, m.Get}, {kv.Put, m.Put}, {kv.Append, m.Append}, {kv.CAS, m.CAS}, {kv.Delete, m.Delete}}
}

// newClient adds a client that does nothing until it is woken. It returns nil when the world takes no more.
func (w *KeyValue) newClient() *client {
	c := &client{w: w}
	if c.host = w.World.AddHost(c); c.host == 0 {
		return nil
	}
	c.session = w.NewSession()
	c.target = 1 + raftdef.NodeID(w.World.HostDraw(c.host, "first node", uint64(w.Scenario.Cluster.Nodes)))
	c.probe = c.target
	c.prefix = "c" + strconv.FormatUint(uint64(c.host), 10) + "-"
	w.clients = append(w.clients, c)
	return c
}

// newLoadClient is like [KeyValue.newClient], for a client whose requests are measured.
func (w *KeyValue) newLoadClient() *client {
	c := w.newClient()
	if c == nil || w.Place == nil {
		return c
	}
	joinsLater := func(id raftdef.NodeID) bool { return int(id) > w.Scenario.Cluster.Nodes }
	home := slices.DeleteFunc(slices.Clone(w.Place(c.host)), joinsLater)
	if len(home) > 0 && len(home) < w.Scenario.Cluster.Nodes {
		c.home = home
		c.target = home[int(c.target)%len(home)]
	}
	return c
}

// NewSession chooses a session, or returns 0 when one has to be opened.
func (w *KeyValue) NewSession() kv.SessionID {
	if w.expiry {
		return 0
	}
	w.chosen = append(w.chosen, sessionAt{})
	return kv.SessionID(len(w.chosen) - 1)
}

// began records the start of an operation, whose handle in the history is given.
func (w *KeyValue) began(q *kv.Request, handle int) {
	w.services[q.Op].asked++
	w.stale.sent(q)
	if q.Value != "" { // an unknown value could be taken for a known one that it starts with
		w.Watch.Writing(q.Value)
	}
	id, at := q.Session, sessionAt{q.Seq, handle}
	if id < kv.SessionID(len(w.chosen)) {
		w.chosen[id] = at
		return
	}
	if w.opened == nil {
		w.opened = make(map[kv.SessionID]sessionAt)
	}
	w.opened[id] = at
}

// Applied implements [Workload]. A request's position in the log speeds up the linearizability check.
func (w *KeyValue) Applied(a nodeenv.Applied) {
	if a.Session == 0 {
		return
	}
	if w.Application != nil {
		w.Application.Placed(a.Entry.Index, a.Session, a.Seq)
	}
	at := w.opened[a.Session]
	if a.Session < kv.SessionID(len(w.chosen)) {
		at = w.chosen[a.Session]
	}
	if at.seq == a.Seq {
		w.history.SetOrder(at.handle, uint64(a.Entry.Index))
	}
}

// Stop implements [Workload].
func (w *KeyValue) Stop() { w.stopped = true }

// Burst implements [Workload]. Each request gets an idle client, or waits for one if no more can be added.
func (w *KeyValue) Burst(requests int, within time.Duration) *Burst {
	b := &Burst{}
	begin, every := w.World.Now(), within/time.Duration(requests)
	var from func(k int)
	from = func(k int) {
		for ; k < requests && !w.stopped; k++ {
			if at := begin + every*time.Duration(k); at > w.World.Now() {
				w.World.At(at, func() { from(k) })
				return
			}
			w.ask(b)
		}
	}
	from(0)
	return b
}

// ask has a free client send one request of a burst.
func (w *KeyValue) ask(b *Burst) {
	var c *client
	if n := len(w.idle); n > 0 {
		c, w.idle = w.idle[n-1], w.idle[:n-1]
	} else if c = w.newLoadClient(); c == nil {
		w.backlog = append(w.backlog, b)
		return
	}
	c.oneShot, c.burst = true, b
	c.begin()
}

// free takes back a client of a burst.
func (w *KeyValue) free(c *client) {
	c.burst = nil
	w.idle = append(w.idle, c)
	if len(w.backlog) > 0 && !w.stopped {
		b := w.backlog[0]
		w.backlog = w.backlog[1:]
		w.ask(b)
	}
}

// key is the name of the k-th key.
func (w *KeyValue) key(k uint64) string {
	if w.keys[k] == "" {
		w.keys[k] = "k" + strconv.FormatUint(k+1, 10)
	}
	return w.keys[k]
}

func (w *KeyValue) rejectedAsInvalid(q *kv.Request) {
	w.Watch.Fault("a node rejected a request as invalid: " + q.Op.String() + " " + q.Key)
}

// RolesChanged implements [Workload].
func (w *KeyValue) RolesChanged() {
	if w.prober != nil && w.ready() {
		w.prober.rolesChanged()
	}
}

// FaultsChanged implements [Workload].
func (w *KeyValue) FaultsChanged() {
	if w.prober != nil && w.ready() {
		w.prober.survey()
	}
}

// History implements [Workload].
func (w *KeyValue) History() *checker.History { return w.history }

// Counts implements [Workload].
func (w *KeyValue) Counts() Counts { return w.counts }
