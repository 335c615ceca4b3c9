package interrupt

import (
	"fmt"
	"net/netip"
	"path"
	"regexp"
	"slices"
	"strings"

	"raftsim/internal/engine/trace"
	"raftsim/internal/fault"
	"raftsim/internal/linux/fileop"
	"raftsim/internal/model/interruption"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// This file names the steps of an activity: the messages that carry news, and the participants' file operations.

// step is a message that has just been sent, a file operation or a lock that is next, or the start or end.
type step struct {
	// kind is the name without the number of the occurrence.
	name, kind string
	// actor is raftdef.None for the start and the end.
	actor   raftdef.NodeID
	message *wire.Message
	file    *fileop.Op
	lock    *lockStep
	site    string
	// lockSite is the site of a lock without its context.
	lockSite string
	// noun is the result of [describeNews] for the message.
	noun string
	// booting is set if the actor of a file operation has neither led nor followed since its restart.
	booting bool
	// relayTo is the receiver of a message that is not Raft's own.
	relayTo raftdef.NodeID
	// faults lists those that apply. Only a run without a fault fills it in.
	faults []string
}

// stepRecorder follows the steps of a trial's activity.
type stepRecorder struct {
	x     *sweepTrial
	steps []*step
	locks lockRecorder
	// counts has the occurrences of each kind. A message that repeats the news of another is none.
	counts map[string]int
	told   map[news]bool
	// heartbeats is set if they are part of the activity.
	heartbeats bool
	// largest is the most entries that one message to the target has had.
	largest int
	// candidates, if set, lists the nodes of which the first to act becomes the target.
	candidates []raftdef.NodeID
	// relayEnds is the connection on which the target has asked the leader.
	relayEnds [2]netip.AddrPort
	// named is each node's latest change of a directory.
	named [sim.MaxNodes + 1]fileop.Op
	// handling is the kind of the latest request that has given a node something to save.
	handling [sim.MaxNodes + 1]wire.Kind
}

// news is the content by which the messages of a kind differ.
type news struct {
	kind string
	trace.Position
}

func (r *stepRecorder) begin(x *sweepTrial, heartbeats bool) {
	*r = stepRecorder{x: x, counts: map[string]int{}, told: map[news]bool{}, heartbeats: heartbeats}
	x.d.Trace().Observer, x.d.Trace().PacketObserver = r.onMessage, r.onPacket
	r.beginLocks()
	for _, id := range x.nodes() {
		x.d.World().WatchFiles(id, func(op fileop.Op) fileop.Outcome { return r.onFile(id, op) })
	}
}

func (r *stepRecorder) end() {
	r.x.d.Trace().Observer, r.x.d.Trace().PacketObserver = nil, nil
	r.endLocks()
	for _, id := range r.x.nodes() {
		r.x.d.World().WatchFiles(id, nil)
	}
}

// reach records a step, and injects the trial's fault if it is due.
func (r *stepRecorder) reach(s *step) {
	s.kind = s.name
	r.counts[s.kind]++
	if n := r.counts[s.kind]; n > 1 {
		s.name = fmt.Sprint(s.kind, ".", n)
	}
	if r.x.fault == nil {
		s.faults, r.steps = r.x.faultsAt(s), append(r.steps, s)
	}
	if r.x.hit == nil && s.name == r.x.Step {
		r.x.inject(s)
	}
}

func (r *stepRecorder) part(id raftdef.NodeID) string {
	switch id {
	case r.x.target:
		return "target"
	case r.x.leader:
		return "leader"
	}
	return "follower"
}

func (r *stepRecorder) onMessage(e *trace.Event) {
	x := r.x
	if e.Delivered {
		r.noteDelivery(e.Message)
		if e.Kind == wire.Vote || e.Kind == wire.Snapshot || len(e.Entries) > 0 {
			r.handling[e.To] = e.Kind
		}
		return
	}
	if x.leader == raftdef.None && e.Campaigns(e.From) && e.From != x.target { // the cluster is forming
		x.leader = e.From
	}
	if e.Campaigns(e.From) && slices.Contains(r.candidates, e.From) {
		x.target, r.candidates = e.From, nil
	}
	if e.To == x.target && len(e.Entries) > r.largest {
		r.largest, x.Batch = len(e.Entries), 0
		if e.End() < e.Node.Led.Index {
			x.Batch = r.largest
		}
	}
	noun, index := describeNews(e, new(x.d.Trace().Node(e.To)), r.heartbeats)
	n := news{fmt.Sprintf("%s-sends-%s-to-%s", r.part(e.From), noun, r.part(e.To)),
		trace.Position{Term: e.Term, Index: index}}
	if noun == "" || r.told[n] && e.Kind != wire.Snapshot { // the chunks of a snapshot have one index
		return
	}
	r.told[n] = true
	r.reach(&step{name: n.kind, actor: e.From, message: e.Message, noun: noun})
}

const configurationNoun = "configuration"

// repeatedNouns lists the messages that carry no state of their own, so that a timer repeats them anyway.
var repeatedNouns = []string{
	"heartbeat", "heartbeat-reply", "commit", "pre-vote-request", "pre-vote", "denial", "rejection",
}

// describeNews returns a noun for a message that is being sent, and the index that it is about. The noun is "" for the
// traffic of an idle cluster, unless heartbeats is set.
func describeNews(e *trace.Event, receiver *trace.Node, heartbeats bool) (noun string, index int64) {
	switch {
	case e.Kind == wire.PreVote:
		return "pre-vote-request", 0
	case e.Kind == wire.Vote:
		return "vote-request", 0
	case e.Kind == wire.PreVoteReply && e.OK:
		return "pre-vote", 0
	case e.Grants():
		return "vote", 0
	case e.Kind == wire.PreVoteReply, e.Kind == wire.VoteReply:
		return "denial", 0
	case e.Kind == wire.TimeoutNow:
		return "timeout-now", 0
	case e.Kind == wire.Snapshot:
		return "snapshot", e.Index
	case e.Kind == wire.SnapshotReply:
		return "snapshot-reply", e.Acknowledges()
	case trace.CarriesConfiguration(e.Message):
		for i, entry := range e.Entries {
			if entry.Configuration {
				index = e.Index + int64(i) + 1
			}
		}
		return configurationNoun, index
	case len(e.Entries) > 0:
		return "entries", e.End()
	case e.Kind.FromLeader() && e.Commit > receiver.Told:
		return "commit", e.Commit
	case e.Kind.FromLeader() && (heartbeats || !receiver.Contacted || e.Term > receiver.Term):
		return "heartbeat", 0
	case e.Kind.FromLeader():
		return "", 0
	case !e.Follows(e.From):
		return "rejection", 0
	case acknowledgesMore(e):
		return "ack", e.Acknowledges()
	case heartbeats:
		return "heartbeat-reply", 0
	}
	return "", 0
}

// acknowledgesMore reports whether a node sends an acknowledgement beyond its earlier ones.
func acknowledgesMore(e *trace.Event) bool {
	acked := trace.Position{Term: trace.RequestTerm(e.Message), Index: e.Acknowledges()}
	return acked.Index > 0 && trace.Later(e.Node.Acked, acked) != e.Node.Acked
}

func (r *stepRecorder) onFile(id raftdef.NodeID, op fileop.Op) fileop.Outcome {
	x := r.x
	if slices.Contains(r.candidates, id) && x.d.Trace().Silence(id) > x.d.Heartbeats(1) {
		x.target, r.candidates = id, nil // it saves its vote before it sends a request
	}
	if id != x.leader && id != x.target && !x.activity.involvesAll {
		return fileop.Succeed
	}
	operation := fmt.Sprintf("%ss-%s", op.Kind, fileNoun(op.Path))
	s := &step{name: r.part(id) + "-" + operation, actor: id, file: &op, site: operation}
	node := x.d.Trace().Refresh(id)
	s.booting = node.Restarted && !node.Contacted
	// Each caller of a function that saves a file handles its errors itself. Failing the sync tests them all.
	switch {
	case op.Kind == fileop.Open && s.booting:
		s.site += " at a boot"
	case op.Kind != fileop.Sync:
	case op.Path == path.Dir(r.named[id].Path):
		s.site += fmt.Sprint(" after ", r.named[id].Kind, " ", fileNoun(r.named[id].Path))
	case x.d.Trace().Node(id).Leading() && r.handling[id] == 0:
		s.site += " as the leader"
	case r.handling[id] != 0:
		s.site += " for " + r.handling[id].String()
	}
	if op.Kind == fileop.Create || op.Kind == fileop.Rename || op.Kind == fileop.Remove {
		r.named[id] = op
	}
	r.reach(s)
	if x.hit != s {
		return fileop.Succeed
	}
	if x.fault.outcome == fileop.Stall {
		x.d.World().Drive(id).StallTime = x.beginStall(id, fault.SyncStall, fault.Stall{Path: op.Path})
	}
	return x.fault.outcome
}

var (
	// varyingPart matches a word of a file name that holds an index, a time or a random suffix.
	varyingPart = regexp.MustCompile(`[0-9a-f]{8,}|[0-9]+`)
	separators  = regexp.MustCompile(`[^a-z]+`)
)

// fileNoun reduces a path to the words that are the same on every node and in every run.
func fileNoun(name string) string {
	const maxLength = 60
	name = varyingPart.ReplaceAllString(strings.ToLower(path.Base(name)), "")
	name = strings.Trim(separators.ReplaceAllString(name, "-"), "-")
	if name == "" {
		return "file"
	}
	return name[:min(len(name), maxLength)]
}

// distinct returns the steps that are worth a fault. Of a kind that repeats, those are the first two, the last, and
// the first at each site.
func (r *stepRecorder) distinct() (steps []interruption.Step) {
	seen, sites := map[string]int{}, map[[2]string]bool{}
	for _, s := range r.steps {
		if s.lock != nil && !s.lock.first {
			continue
		}
		if s.relayTo != raftdef.None && !r.x.relayed.OK { // the target has refused, so the packet had another purpose
			continue
		}
		seen[s.kind]++
		site := [2]string{s.kind, s.site}
		if n := seen[s.kind]; n > 2 && n < r.counts[s.kind] && sites[site] {
			continue
		}
		newSite := !sites[site]
		sites[site] = true
		if len(s.faults) > 0 {
			steps = append(steps, interruption.Step{
				Name: s.name, Site: s.site, Typical: r.typical(s, newSite), Faults: s.faults, Message: s.noun,
				Repeated: slices.Contains(repeatedNouns, s.noun), Lock: s.lock != nil, Relayed: s.relayTo == r.x.leader &&
					s.relayTo != raftdef.None,
				LockSite: s.lockSite, Opens: s.file != nil && (s.file.Kind == fileop.Open || s.file.Kind == fileop.List),
			})
		}
	}
	return steps
}

// typical reports whether an occurrence of a step belongs to the activity itself. Each configuration does.
func (r *stepRecorder) typical(s *step, first bool) bool {
	if s.lock != nil {
		return s.lock.continues
	}
	m := s.message
	if s.noun == configurationNoun {
		return true
	}
	if s.file != nil && s.file.Kind == fileop.Open { // only at a boot can the error pass for an empty state
		return first && s.booting && s.file.Size > 0
	}
	if s.file != nil { // a program can hardly go on without a file, and loses nothing by keeping one
		return first && s.file.Kind != fileop.Create && s.file.Kind != fileop.Remove
	}
	replicates := m != nil && m.Kind == wire.Append && m.To != r.x.target
	return first && (r.x.Backlog == 0 || !replicates)
}
