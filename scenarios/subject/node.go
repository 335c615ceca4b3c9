package subject

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"raftsim/internal/model/capability"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/raft/wal"
)

// Timers of a node. A scenario's `timeout` action fires the first.
const (
	timerCampaign = nodeenv.TimerElection
	timerTick     = nodeenv.TimerHeartbeat
)

// node is a stepped core with all that makes it a node.
type node struct {
	id    raftdef.NodeID
	env   nodeenv.Env
	opts  nodeenv.Options
	host  Host
	core  stepper
	can   abilities
	style style

	disk    Storage
	machine Machine
	log     log
	tick    time.Duration
	timeout int // see [Host.ElectionTimeout]
	// timeoutUsed is set once the core has asked for it.
	timeoutUsed bool

	// hard is what was last given to the disk, and saved the commit index that went with it.
	hard    hard
	saved   raftdef.Index
	members Members
	config  *raftdef.Configuration

	writes []batch // not durable yet, oldest first
	ticket raftdef.Ticket
	// write is reused for every call of Save, and spare holds the message lists of finished batches.
	write   Write
	spare   [][]sent
	stalled *Output // the Ready that a blocking host is writing, or nil
	durable hard
	synced  raftdef.Index // up to where the log, as it stands, is on the disk
	// installs is how many snapshots have taken the place of the log.
	installs int

	// heardLeader has sent an append or a snapshot in heardTerm, the highest term of any. namesLeader is set once the
	// core has named a leader itself.
	heardLeader raftdef.NodeID
	heardTerm   raftdef.Term
	namesLeader bool
	// alwaysReady is set once the core's Ready has returned true mostIdleReadies times without news.
	alwaysReady bool

	now      raftdef.Status
	news     News
	look     looking
	compacts compacting
	pace     pace
	batching batching

	clients    clients
	membership membership
	refusals   map[raftdef.NodeID]string
	halted     bool
}

// style holds the options of [Stepped] that change how the host drives its core.
type style struct {
	blocking, batches, retryReads, singleChanges, reusesIDs, noLearners, noDemotion, leaderOnlyReads bool

	membersOnAppend func(Members, raftdef.Entry) (Members, error)
}

var (
	_ nodeenv.Process        = (*node)(nil)
	_ nodeenv.Tunable        = (*node)(nil)
	_ nodeenv.Transferable   = (*node)(nil)
	_ nodeenv.Reconfigurable = (*node)(nil)
	_ nodeenv.Compactable    = (*node)(nil)
	_ View                   = (*node)(nil)
)

type hard struct {
	Term raftdef.Term
	Vote uint64
}

// abilities are what a core implements beside [Core], nil for what it does not.
type abilities struct {
	Persister
	Reader
	Transferer
	Changer
	Compacter
	Applier
	// core is the value that was asked for those interfaces.
	core any
}

// batch is what a Ready asked for and waits for the disk.
type batch struct {
	ticket raftdef.Ticket
	hard   hard
	// last is up to where the log is on the disk then; it goes down with what is cut off meanwhile.
	last     raftdef.Index
	snapshot bool
	// installs is how many snapshots had taken the place of the log by then.
	installs int
	// applied is the last index that the core had handed out to be applied.
	applied raftdef.Index
	// own says that the core has not asked for this write.
	own      bool
	messages []sent
}

const defaultElectionTicks = 10

func newNode(id raftdef.NodeID, env nodeenv.Env, o nodeenv.Options, electionTicks int) *node {
	if electionTicks == 0 {
		electionTicks = defaultElectionTicks
	}
	n := &node{id: id, env: env, opts: o, log: log{memory: o.Memory}, refusals: map[raftdef.NodeID]string{}}
	n.tick = o.Timeouts.ElectionMin / time.Duration(electionTicks)
	n.host = Host{node: n, Options: o, ElectionTicks: electionTicks}
	n.host.Founders = slices.Clone(o.Founders) // the core may update its members in place
	n.host.MaxInflight = cmp.Or(o.MaxInflight, 512)
	n.host.HeartbeatTicks = capability.HeartbeatTicks(electionTicks, n.tick, o.Timeouts.Heartbeat)
	return n
}

// open reads the disk.
func (n *node) open(storage func(wal.FS, raftdef.Birth) (Storage, *Found, error), machine func() Machine) error {
	if storage == nil {
		storage = OpenDisk
	}
	if machine == nil {
		machine = newStore
	}
	n.machine = machine()
	disk, found, err := storage(n.env.FS(), n.birth())
	if err != nil {
		return err
	}
	n.disk, n.host.Found = disk, *found
	n.host.ID = idOf(n.id, found.Born.Incarnation)
	for _, v := range found.Born.Configuration.Voters {
		n.host.Voters = append(n.host.Voters, idOf(v.ID, v.Incarnation))
	}
	n.members = Members{Voters: n.host.Voters}
	n.config, n.log.members = n.members.configuration(), []Members{n.members.clone()}
	if s := found.Snapshot; s != nil {
		if err := n.machine.Restore(s.Data); err != nil {
			return fmt.Errorf("restoring the snapshot at index %d: %w", s.Index, err)
		}
		n.restartLog(s)
		n.configured(&s.Members, s.Index)
		n.now.Applied, n.compacts.last = s.Index, s.Index
	}
	if len(found.Entries) > 0 {
		n.log.write(found.Entries)
	}
	if err := n.trackMembers(found.Entries); err != nil {
		return err
	}
	n.log.note(n.log.base + 1)
	n.now.Commit, n.saved = n.now.Applied, found.Commit // a core may find out anew what is committed
	n.hard = hard{found.Term, found.Vote}
	n.durable, n.synced = n.hard, n.log.last()
	n.clients.begin(n.env)
	n.drawTimeout()
	return nil
}

// birth is what the node is if its disk is empty: one of those the cluster begins with, or somebody whom nobody has heard of.
func (n *node) birth() raftdef.Birth {
	b := raftdef.Birth{Cluster: n.opts.Cluster, Incarnation: raftdef.FirstIncarnation}
	if len(n.opts.Voters) == 0 {
		b.Incarnation += 1 + raftdef.Incarnation(n.env.Draw("incarnation", 1<<40))
		b.Incarnation = cmp.Or(n.opts.Incarnation, b.Incarnation)
		return b
	}
	for _, id := range n.opts.Voters {
		b.Configuration.Voters = append(b.Configuration.Voters, raftdef.Member{ID: id, Incarnation: raftdef.FirstIncarnation})
	}
	return b
}

// start goes on with a core.
func (n *node) start(s stepper, core any) {
	n.core = s
	n.can.core = core
	n.can.Persister, _ = core.(Persister)
	n.can.Reader, _ = core.(Reader)
	n.can.Transferer, _ = core.(Transferer)
	n.can.Changer, _ = core.(Changer)
	n.can.Compacter, _ = core.(Compacter)
	n.can.Applier, _ = core.(Applier)
	o := s.output()
	o.Term, o.Vote, o.Commit = n.host.Found.Term, n.hard.Vote, n.now.Commit
	n.show(o)
	n.news = Anything
	n.startBatching()
	n.startTicks()
	n.act()
}

// startTicks gives the ticks a random phase. Nodes that tick in step would often campaign at the same instant.
func (n *node) startTicks() {
	n.env.SetTimer(timerTick, n.env.Now()+n.tick-time.Duration(n.env.Draw("tick", uint64(max(n.tick, 1)))))
}

// Timer implements [nodeenv.Process].
func (n *node) Timer(t nodeenv.TimerID) {
	switch t {
	case timerTick:
		n.env.SetTimer(timerTick, n.env.Now()+n.tick)
		n.core.Tick()
		n.saveCommit()
		n.expireSessions()
		n.retryReads()
		n.endInput(nil, true)
		return
	case nodeenv.TimerApply:
		if err := n.finishApply(); err != nil {
			n.halt(err)
		}
	case timerCampaign:
		// Only a voter has an election timer, and a snapshot makes a node a voter only once it is durable.
		if n.now.Role != raftdef.Leader && n.members.votes(n.host.ID) && n.Configuration().Voter(n.id) {
			n.campaign()
		}
	}
	n.act()
}

// campaign starts an election, if necessary by running out the core's timer. A lease relies on the core's clock, so
// extra ticks would break a correct one.
func (n *node) campaign() {
	if err := n.core.Campaign(); !errors.Is(err, errors.ErrUnsupported) || n.opts.Lease > 0 {
		n.refused(n.id, "Campaign", err)
		return
	}
	const timeouts = 4 // a core may draw from a wider range than the paper's
	term := n.now.Term
	for range timeouts * n.host.ElectionTicks {
		n.core.Tick()
		asksPreVotes := n.act() && n.now.Role == raftdef.PreCandidate
		if asksPreVotes || n.now.Term != term || n.halted || n.blocked() {
			return
		}
	}
}

// Receive implements [nodeenv.Process].
func (n *node) Receive(from raftdef.NodeID, m nodeenv.Message) {
	if e, ok := n.addressed(m); ok {
		rpc := &e.to().meaning
		fromLeader := rpc.Kind == raftdef.MsgAppendEntries || rpc.Kind == raftdef.MsgInstallSnapshot
		if fromLeader && rpc.Term >= n.heardTerm {
			n.heardLeader, n.heardTerm = from, rpc.Term
		}
		n.step(from, e, n.shared(e))
		n.endInput(rpc, false)
	}
}

// addressed reports whether m is a core's message for this incarnation of the node.
func (n *node) addressed(m nodeenv.Message) (envelope, bool) {
	e, ok := m.(envelope)
	return e, ok && e.to().receiver == n.host.ID
}

// shared reports whether a message is still needed after this delivery: for a duplicate, or by the checker, which
// compares its entries or snapshot with the node's next state.
func (n *node) shared(e envelope) bool {
	env, ok := n.env.(interface{ LastDelivery() bool })
	m := &e.to().meaning
	return !ok || !env.LastDelivery() || len(m.Append.Entries) > 0 || m.Kind == raftdef.MsgInstallSnapshot
}

// step hands a message to the core. Its name may be expensive to compute, so that is left to the error path.
func (n *node) step(from raftdef.NodeID, m envelope, shared bool) {
	if err := n.core.step(m, shared); err != nil {
		n.refused(from, m.Name(), err)
	} else if len(n.refusals) > 0 {
		delete(n.refusals, from)
	}
}

// refused logs why a core does not do what it was asked for, once until there is something else to say.
func (n *node) refused(from raftdef.NodeID, what string, err error) {
	switch {
	case err == nil:
		if len(n.refusals) > 0 {
			delete(n.refusals, from)
		}
	case n.env.Logging() && n.refusals[from] != err.Error():
		n.refusals[from] = err.Error()
		n.env.Log(n.id.String() + " rejects " + what + " from " + from.String() + ": " + err.Error())
	}
}

// SetTimeouts implements [nodeenv.Tunable]: ticks get longer or shorter, of which there are as many as before.
func (n *node) SetTimeouts(t nodeenv.Timeouts) {
	if t.ElectionMin > 0 {
		n.tick = t.ElectionMin / time.Duration(n.host.ElectionTicks)
		n.startTicks()
	}
}

// TransferLeadership implements [nodeenv.Transferable].
func (n *node) TransferLeadership(to raftdef.NodeID) error {
	switch {
	case n.can.Transferer == nil:
		return errors.New("the core does not implement TransferLeader")
	case n.now.Role != raftdef.Leader:
		return raftdef.ErrNotLeader
	case n.members.standing(n.members.named(to)) != Voter:
		return fmt.Errorf("cannot transfer leadership to %s, which is not a voter", to)
	}
	n.can.TransferLeader(n.members.named(to))
	n.act()
	return nil
}

// mostReadies is how often a core may have something to do after one event. Entries, and what is to be applied, come in parts.
const mostReadies = 100_000

// mostIdleReadies is the number of Readies in a row without news that shows that a core is always ready. Any other core
// may have a queue of actions that mean nothing to the host, and returns false at its end.
const mostIdleReadies = 1000

// act handles the core's Readies, and reports whether any had something new. It ends every event or batch of events.
// One Ready without news never ends the loop, because its call of Persisted may give the core further work.
func (n *node) act() (worked bool) {
	for k, idle := 0, 0; !n.halted && !n.blocked(); k++ {
		n.alwaysReady = n.alwaysReady || idle == mostIdleReadies
		if n.alwaysReady && idle >= 2 {
			break
		}
		o := n.core.ready()
		if o == nil {
			break
		}
		if k == mostReadies {
			n.halt(breach(readyEnds, "Ready returned true %d times after one event", k))
			return worked
		}
		was, ticket := n.now, n.ticket
		if err := n.take(o); err != nil {
			n.halt(err)
			return worked
		}
		idle++
		if n.now != was || n.ticket != ticket || len(o.now)+len(o.later)+len(o.Committed)+len(o.Reads) > 0 {
			idle, worked = 0, true
		}
	}
	n.resetBatch()
	if !n.halted {
		n.serveReads()
		n.tendSnapshots()
	}
	if n.style.blocking {
		n.gateInputs()
	}
	return worked
}

func (n *node) halt(err error) {
	if !n.halted {
		n.halted = true
		n.env.Halt(err)
	}
}

// take does what one Ready asks for.
func (n *node) take(o *Output) error {
	o.late = n.pace.late()
	n.recoverCommit(o)
	if err := n.skipCompacted(o); err != nil {
		return err
	}
	hardChanged := o.Term != n.hard.Term || o.Vote != n.hard.Vote
	replaces := len(o.Entries) > 0 || o.Snapshot != nil
	if replaces || o.cut > n.log.last() {
		o.cut = 0
	}
	if hardChanged || replaces || o.cut != 0 || o.Commit != n.now.Commit {
		if err := n.honours(o); err != nil {
			return err
		}
	}
	if err := n.names(o); err != nil {
		return err
	}
	if n.retainsSuffix(o) {
		if err := n.fastForward(o.Snapshot); err != nil {
			return err
		}
		o.Snapshot = nil
	}
	b := batch{hard: hard{o.Term, o.Vote}, snapshot: o.Snapshot != nil}
	n.hard = b.hard
	if o.Snapshot != nil {
		if err := n.install(o.Snapshot); err != nil {
			return err
		}
	}
	b.installs = n.installs
	b.applied = n.now.Applied + raftdef.Index(len(n.pace.backlog)+len(o.Committed))
	entries := n.log.stored().Lacks(o.Entries)
	changesLog := len(entries) > 0 || o.cut != 0
	if changesLog {
		n.writeLog(entries, o.cut)
		if err := n.trackMembers(entries); err != nil {
			return err
		}
	}
	writes := hardChanged || b.snapshot || changesLog
	if n.style.blocking && (writes || len(n.writes) > 0) {
		n.stall(o)
	} else {
		n.show(o)
	}
	if err := n.sendAll(o.now); err != nil {
		return err
	}
	if writes {
		n.ticket++
		b.ticket, b.last = n.ticket, n.log.last()
		n.enqueue(&b, o.later)
		n.write = Write{
			Ticket: b.ticket, Term: o.Term, Vote: o.Vote, Commit: o.Commit,
			Hard: hardChanged, Snapshot: o.Snapshot, Entries: entries, Cut: o.cut,
		}
		n.saved = max(n.saved, o.Commit)
		if err := n.disk.Save(&n.write); err != nil {
			return err
		}
	} else if k := len(n.writes); k > 0 {
		b.ticket, b.last = n.writes[k-1].ticket, n.writes[k-1].last
		n.enqueue(&b, o.later)
	} else {
		if err := n.sendAll(o.later); err != nil {
			return err
		}
		n.persisted(&b)
	}
	if n.blocked() {
		return nil
	}
	return n.deliver(o)
}

// enqueue makes a batch and its messages wait for the disk.
func (n *node) enqueue(b *batch, messages []sent) {
	if last := len(n.spare) - 1; last >= 0 && len(messages) > 0 {
		b.messages, n.spare = n.spare[last], n.spare[:last]
	}
	b.messages = append(b.messages, messages...)
	n.writes = append(n.writes, *b)
}

// deliver passes a Ready's committed entries, membership and reads on to the state machine and the clients.
func (n *node) deliver(o *Output) error {
	if err := n.applyCommitted(o); err != nil {
		return err
	}
	if o.Members != nil {
		n.configured(o.Members, o.Members.Since)
	}
	n.clients.reads = append(n.clients.reads, o.Reads...)
	return nil
}

// writeLog replaces the end of the log with entries, or if there are none, removes it from the index cut on.
func (n *node) writeLog(entries []raftdef.Entry, cut raftdef.Index) {
	same := cut - 1 // the last index that stays as it is
	if len(entries) == 0 {
		n.log.truncate(same)
	} else {
		same = entries[0].Index - 1
		if n.log.stored().Has(&entries[0]) {
			same++
		}
		n.log.write(entries)
	}
	n.synced = min(n.synced, same)
	for k := range n.writes {
		if b := &n.writes[k]; b.installs == n.installs {
			b.last = min(b.last, same)
		}
	}
	n.fresh(Progress)
}

// saveCommit has the disk know the commit index when nothing else has been written since it moved: the last entry is written again.
func (n *node) saveCommit() {
	last := n.log.last()
	if n.saved >= n.now.Commit || last == n.log.base || len(n.writes) > 0 {
		return
	}
	n.saved = n.now.Commit
	n.ticket++
	n.writes = append(n.writes, batch{ticket: n.ticket, hard: n.hard, last: last, installs: n.installs, own: true})
	n.write = Write{
		Ticket: n.ticket, Term: n.hard.Term, Vote: n.hard.Vote, Commit: n.now.Commit,
		Entries: n.log.entries(last, last),
	}
	if err := n.disk.Save(&n.write); err != nil {
		n.halt(err)
	}
}

// persisted tells the core that a Ready is complete.
func (n *node) persisted(b *batch) {
	n.compacts.advanced = b.applied
	if n.can.Persister != nil {
		n.can.Persisted(n.synced)
	}
}

// Synced implements [nodeenv.Process].
func (n *node) Synced(t wal.SyncTicket, err error) {
	durable, err := n.disk.Synced(t, err)
	if err != nil {
		n.halt(err)
		return
	}
	for !n.halted && len(n.writes) > 0 && n.writes[0].ticket <= durable {
		b := n.writes[0]
		n.writes = n.writes[:copy(n.writes, n.writes[1:])]
		if n.durable != b.hard {
			n.durable = b.hard
			n.fresh(Anything)
		}
		if b.snapshot {
			n.look.installing--
			n.fresh(Anything)
		}
		switch {
		case b.installs == n.installs:
			n.synced = b.last
		case b.installs == n.look.installs:
			n.look.synced = b.last
		default: // a later snapshot has overtaken this one, and says more to others
			b.messages = slices.DeleteFunc(b.messages, func(s sent) bool { return s.to != n.host.ID })
		}
		n.fresh(Progress)
		if !b.own && n.blocked() {
			if err := n.resume(); err != nil {
				n.halt(err)
				return
			}
		}
		if err := n.sendAll(b.messages); err != nil {
			n.halt(err)
			return
		}
		if b.messages != nil {
			n.spare = append(n.spare, b.messages[:0])
		}
		if !b.own {
			n.persisted(&b)
		}
	}
	n.act()
}

func (n *node) sendAll(list []sent) error {
	for _, s := range list {
		if s.to == n.host.ID {
			n.step(n.id, s.m, false)
			s.m.Release()
			continue
		}
		n.core.explain(s.m)
		to := nameOf(s.to)
		if to == n.id && n.Incarnation() != raftdef.FirstIncarnation {
			s.m.Release() // for an earlier incarnation of this node, whose request may have been forwarded here
			continue
		}
		if to == n.id || !n.exists(to) {
			return breach(nodesExist, "%s sends %s to node %s", n.id, s.m.Name(), strconv.FormatUint(s.to, 10))
		}
		a := s.m.to()
		if a.meaning.Kind == raftdef.MsgInstallSnapshot && n.discardSnapshot(a.meaning.Install.Index, s.to) {
			s.m.Release()
			continue
		}
		a.receiver = s.to
		if m := &a.meaning; m.Kind != 0 {
			m.From, m.To, m.Incarnation, m.Cluster = n.id, to, n.Incarnation(), n.opts.Cluster
			if m.Kind == raftdef.MsgVoteReply {
				m.VoteReply.Candidate = incarnationOf(s.to)
			}
		}
		n.env.Send(to, s.m)
	}
	return nil
}

// exists says whether there is a node of that name, as far as can be told.
func (n *node) exists(id raftdef.NodeID) bool {
	e, tells := n.env.(interface{ Exists(raftdef.NodeID) bool })
	return id != raftdef.None && (!tells || e.Exists(id))
}

// install replaces the log and the state machine with a leader's snapshot.
func (n *node) install(s *Snapshot) error {
	n.hide()
	n.installs++
	n.restartLog(s)
	n.synced = 0
	n.compacts.last = s.Index // only an installed snapshot is stored, and so postpones the node's own
	return n.fastForward(s)
}

// restartLog replaces the log with a snapshot.
func (n *node) restartLog(s *Snapshot) {
	n.log.restart(s.Index, s.Term)
	n.log.members = []Members{s.Members.clone()}
	if n.style.membersOnAppend != nil {
		n.use(&s.Members, s.Since)
	}
}

// retainsSuffix reports whether the core keeps the entries that follow a snapshot of a prefix of its log (Raft paper,
// Figure 13, step 6). The log then stays on disk, because a crash during a rewrite would lose acknowledged entries.
func (n *node) retainsSuffix(o *Output) bool {
	s := o.Snapshot
	if s == nil || s.Index > n.log.last() {
		return false
	}
	keeps := len(o.Entries) > 0
	if s.Index == n.log.last() { // the suffix is empty
		keeps = s.Index > n.log.base
	}
	return keeps && n.log.term(s.Index) == s.Term
}

// fastForward replaces the state machine with a leader's snapshot.
func (n *node) fastForward(s *Snapshot) error {
	if err := n.machine.Restore(s.Data); err != nil {
		return fmt.Errorf("restoring the leader's snapshot at index %d: %w", s.Index, err)
	}
	n.pace = pace{cost: n.pace.cost} // the snapshot includes the backlog
	n.configured(&s.Members, s.Index)
	n.now.Applied = s.Index
	n.compacts.received = s.Index
	return nil
}

// apply has the state machine take in an entry.
func (n *node) apply(e *raftdef.Entry) error {
	if err := n.applies(e); err != nil {
		return err
	}
	n.now.Applied = e.Index
	n.fresh(Progress)
	return n.execute(e)
}
