package invariants

import (
	"fmt"
	"math/bits"

	"raftsim/internal/failure"
	"raftsim/raft/raftdef"
)

// step is one observation that showed something new, beside what was known before it.
type step struct {
	n  *node
	o  *Observation
	at Moment
	// changed selects the invariants to check.
	changed change
	// was is the node's state before; after a boot its role, commit and applied are those of a fresh node.
	was *state
	// boot says that this is the first sight of the node since it booted.
	boot bool
	// wasIncarnation is, after a boot, which node of its name there was before, 0 when there was none.
	wasIncarnation raftdef.Incarnation
	// elected says that the node was not seen to lead this term before.
	elected bool
	// earlierLeader is the node that was elected in the same term before, or None.
	earlierLeader raftdef.NodeID
	// storesLeader reports that the new vote is a [leaderVote].
	storesLeader bool

	// fork is the lowest index at which the node held an entry that it no longer holds, lost that entry; 0
	// when the log only grew.
	fork raftdef.Index
	lost link
	// lastTerm is the term of the last entry when the log changed, otherwise 0.
	lastTerm raftdef.Term
	// unordered is the lowest index of an entry whose term is below that of the one before, 0 when there is
	// none.
	unordered raftdef.Index
	// mismatch is the lowest index at which log-matching does not hold, 0 when there is none.
	mismatch raftdef.Index

	// old is the log before when another has taken its place, otherwise nil.
	old *chain
	// renewed says that the node's configurations were read anew, rolledBack that some went, changes how many came; unreadable
	// is what is wrong with the first that is none, at unreadableAt.
	renewed      bool
	rolledBack   bool
	changes      int
	unreadable   error
	unreadableAt raftdef.Index
	// ledBy is the configuration of a deposed leader that has just truncated it, or nil. Within one batch of inputs, it
	// may have committed by that configuration first.
	ledBy *raftdef.Configuration
	// applied says that the node has applied another configuration than before, and otherwise is what others have applied at that index, if
	// that is another: of a node that goes by configurations once it has applied them.
	applied   bool
	otherwise *raftdef.Configuration

	// known is the last committed index before this observation.
	known raftdef.Index
	// claim is the node's commit index when it lies beyond known and is new, otherwise 0.
	claim raftdef.Index
}

// Observe checks a node's state after an event, and returns the first violation or nil. Call it after every event that
// changed the node, including the last before a crash, and whenever [Checker.Owes] returns true. It does not retain o.
func (c *Checker) Observe(at Moment, o *Observation) *Violation {
	n := c.node(o.Node)
	if n == nil {
		return c.report(at, violation(failure.UnknownNode, facts{Node: o.Node, Limit: mostNodes}))
	}
	return c.observe(at, n, o, n.stateChanges(o))
}

// ObserveProgress is a faster [Checker.Observe]. The caller guarantees that only LastIndex, Changed, Suffix,
// DurableIndex, Commit and Applied differ from the previous observation of the same boot.
func (c *Checker) ObserveProgress(at Moment, o *Observation) *Violation {
	if n := c.known(o.Node); n != nil && n.seen.boot == o.Boot {
		return c.observe(at, n, o, 0)
	}
	return c.Observe(at, o)
}

// observe is the path of every observation:
//
//	compare ──► validate ──► update the shadow ──► check the table ──► keep the state ──► check the messages
//
// The invariants see the new log beside the previous state, so the state is kept only after them. The messages of the
// event must agree with the new state, so they come last. Skipping the stages that a change does not concern saves a
// tenth of a busy run.
func (c *Checker) observe(at Moment, n *node, o *Observation, changed change) *Violation {
	if c.first != nil {
		return c.first
	}
	changed |= n.seen.progressChanges(o)
	if changed != 0 {
		if v := inconsistent(n, o); v != nil {
			return c.report(at, v)
		}
		changed |= truncated.when(o.Changed != 0 && o.Changed < n.log.n || durable(o) < max(n.acked.index, n.older))
		if concerned[changed&anyChange] != 0 {
			s := &c.step
			*s = step{}
			s.n, s.o, s.at, s.changed, s.was, s.known = n, o, at, changed, &n.seen, c.Committed()
			c.updateShadow(s)
			for due := concerned[s.changed&anyChange] & c.on; due != 0 && c.first == nil; due &= due - 1 {
				if v := invariants[bits.TrailingZeros32(uint32(due))].check(c, s); v != nil {
					c.keepFirst(at, v)
				}
			}
			if c.first == nil && (s.elected || s.claim != 0) {
				c.promiseToSelf(s)
			}
			if s.changed&^progress != 0 {
				c.keepState(s)
			}
		}
		n.seen.takeProgress(o)
	}
	n.event = at.Event
	if len(n.pending) > 0 && c.first == nil {
		c.settle(at, n)
	}
	if n.owing && c.first == nil {
		c.keepsClaims(at, n)
	}
	return c.first
}

// updateShadow applies a valid observation to the node's log, the committed log, the configurations and the leaders. It
// runs whichever properties are enabled, and leaves its findings in the step.
func (c *Checker) updateShadow(s *step) {
	n, o := s.n, s.o
	s.boot = o.Boot != n.seen.boot
	if s.boot && n.seen.boot != 0 {
		c.Down(s.at, n.id)
	}
	if s.boot && o.Incarnation != 0 {
		s.wasIncarnation, n.incarnation = n.incarnation, o.Incarnation
	}
	if s.changed&(appended|compacted) != 0 {
		c.takeLog(s)
	}
	if o.Commit > s.known {
		c.takeCommit(s)
	}
	if s.changed&^progress == 0 {
		return
	}
	s.changed |= truncated.when(s.fork != 0) // a snapshot may have replaced the log
	if o.InForceWhenApplied {
		c.takeApplied(s)
	}
	if o.FollowsVote {
		c.takeLeaderVote(s)
	}
	s.elected = o.Role == raftdef.Leader && (s.was.role != raftdef.Leader || s.was.term != o.Term)
	s.earlierLeader = c.leaders[o.Term]
	if s.elected && s.earlierLeader == raftdef.None {
		c.leaders[o.Term], c.led = n.id, max(c.led, o.Term)
	}
}

// keepState makes the observed state the node's previous one.
func (c *Checker) keepState(s *step) {
	n, o := s.n, s.o
	if s.was.leads() && !s.boot && (o.Role != raftdef.Leader || o.Term != s.was.term) {
		c.stepsDown(n, o.Commit)
	}
	shorter := o.Base > s.was.base
	n.boots, n.shown, n.readsUntold, n.wiped = o.Boot, o.Configuration, o.ReadsUntold, false
	n.seen.take(o)
	if shorter {
		c.forget()
	}
}

// takeLog brings the node's shadow up to date, at a cost of the entries handed over.
func (c *Checker) takeLog(s *step) {
	if s.boot || s.o.Base != s.was.base {
		c.takeBase(s)
	}
	if s.o.Changed == 0 {
		return
	}
	log, i, rest := &s.n.log, s.o.Changed, s.o.Suffix
	last := *log.at(i - 1)
	// What was written again as it was is no change.
	for len(rest) > 0 && i < log.n {
		next := *log.at(i)
		if i-1 <= log.vague && log.vague != 0 {
			if rest[0].Term != next.term {
				break
			}
		} else if last.next(&rest[0]) != next {
			break
		}
		last, rest, i = next, rest[1:], i+1
	}
	if i < log.n {
		s.fork, s.lost = i, *log.at(i)
		log.cut(i)
		latest := s.n.latest().config
		s.rolledBack = s.n.rollBack(i)
		if s.rolledBack && s.was.leads() && !s.boot {
			s.ledBy = latest
		}
	}
	match := c.checks(logMatching)
	for k := range rest {
		e := &rest[k]
		if e.Term < last.term && s.unordered == 0 {
			s.unordered = i
		}
		if i-1 > log.vague || log.vague == 0 {
			last = last.next(e)
		} else {
			last = c.resume(s, last, i, e)
		}
		*log.add() = last
		if match && i > log.vague && !c.matching.add(i, last) && s.mismatch == 0 {
			s.mismatch, s.changed = i, s.changed|diverged
		}
		if e.Kind == raftdef.EntryConfiguration && !s.renewed {
			s.takeConfiguration(e)
		}
		i++
	}
	s.lastTerm = last.term
	if s.old != nil {
		s.compareOld()
		c.spare.reset(0)
		s.old = nil
	}
	if s.renewed {
		for k := range s.o.Suffix {
			if e := &s.o.Suffix[k]; e.Kind == raftdef.EntryConfiguration {
				s.takeConfiguration(e)
			}
		}
	}
}

// inconsistent says in what way an observation contradicts itself or the one before.
func inconsistent(n *node, o *Observation) *Violation {
	boot := o.Boot != n.seen.boot
	switch {
	case o.Boot == 0 || boot && o.Boot <= n.boots:
		return violation(failure.BootsUnordered, facts{Node: n.id, Count: uint64(o.Boot), Limit: uint64(n.boots)})
	case !boot && o.Incarnation != n.incarnation && o.Incarnation != 0:
		return violation(failure.TwoIncarnations,
			facts{Node: n.id, Text: fmt.Sprintf("%d", o.Incarnation), OtherText: fmt.Sprintf("%d", n.incarnation)})
	case o.Base > o.LastIndex || o.LastIndex > farthestIndex || o.Base == 0 && o.BaseTerm != 0:
		return violation(failure.InvalidLogRange, facts{Node: n.id, Index: o.Base, EntryTerm: o.BaseTerm, Last: o.LastIndex})
	case boot && o.Changed != o.Base+1:
		return violation(failure.PartialFirstReport,
			facts{Node: n.id, Count: uint64(o.Boot), Index: o.Changed, OtherIndex: o.Base + 1})
	case o.Role > raftdef.Leader:
		return violation(failure.UnknownRole, facts{Node: n.id, Name: o.Role.String()})
	case o.DurableIndex > o.LastIndex:
		return violation(failure.DurableBeyondLog, facts{Node: n.id, Last: o.LastIndex, Index: o.DurableIndex})
	case !boot && o.Base < n.seen.base:
		return violation(failure.BaseFell, facts{Node: n.id, Index: o.Base, OtherIndex: n.seen.base})
	case o.Changed == 0:
		if o.LastIndex != n.seen.last || len(o.Suffix) != 0 {
			return violation(failure.UnreportedChange,
				facts{Node: n.id, Last: o.LastIndex, Count: uint64(len(o.Suffix)), OtherLast: n.seen.last})
		}
		if was := n.termAt(o.Base); was != o.BaseTerm {
			return violation(failure.BaseTermChanged,
				facts{Node: n.id, Index: o.Base, EntryTerm: o.BaseTerm, OtherEntryTerm: was})
		}
		return nil
	case o.Changed <= o.Base || o.Changed-1 > o.LastIndex:
		return violation(failure.ChangeOutsideLog, facts{Node: n.id, Index: o.Changed, OtherIndex: o.Base, Last: o.LastIndex})
	case o.Changed > n.log.n && o.Changed != o.Base+1:
		return violation(failure.ChangeAfterGap,
			facts{Node: n.id, Index: o.Changed, OtherLast: n.log.last(), Last: o.LastIndex})
	case !boot && (o.Changed != o.Base+1 || o.Base == n.seen.base) && n.termAt(o.Base) != o.BaseTerm:
		return violation(failure.ChangeBeforeSuffix,
			facts{Node: n.id, OtherIndex: o.Changed, Index: o.Base, EntryTerm: o.BaseTerm, OtherEntryTerm: n.termAt(o.Base)})
	case raftdef.Index(len(o.Suffix)) != o.LastIndex-(o.Changed-1):
		return violation(failure.WrongEntryCount,
			facts{Node: n.id, Count: uint64(len(o.Suffix)), Index: o.Changed, Last: o.LastIndex})
	}
	for i := range o.Suffix {
		if want := o.Changed + raftdef.Index(i); o.Suffix[i].Index != want {
			return violation(failure.WrongEntryIndex, facts{Node: n.id, Index: o.Suffix[i].Index, OtherIndex: want})
		}
	}
	return nil
}

// farthestIndex is far beyond any log.
const farthestIndex = 1 << 62
