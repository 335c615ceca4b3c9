package server

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"raftsim/raft"
	"raftsim/raft/raftpb"
)

// A lone founder is a node that founds a cluster with only itself in --peers. If its cluster grows and the node is then
// wiped, it looks like a new cluster of one, and has no peer to ask. The other members keep calling its address, so:
//
//   - Before it founds a cluster, it waits for their calls. A call makes it a node that has to be added.
//   - If they call only later, it suspends its service to clients. It cannot tell whether it was wiped or the caller is
//     left over from an earlier cluster, so it keeps its data, and the operator decides.
//   - A restart ends the suspension, unless they call again within the same wait.

const (
	// redialWait is the time within which a running peer connects. gRPC redials after at most longestPause plus 20%
	// jitter. If the address dropped packets, the attempt in progress first takes up to 250 ms to fail.
	redialWait = longestPause*6/5 + 250*time.Millisecond
	// callPoll is how often the wait checks whether a silent connection has ended or made its call.
	callPoll = 20 * time.Millisecond
)

// awaitingCalls is the suspension of a lone founder that has restarted after a claim.
const awaitingCalls = "serves no clients yet, because the other cluster that knows it may call again"

// caller is a node that has opened a stream to this node.
type caller struct {
	id       raft.NodeID
	identity identity
	// claims reports whether the caller has this node as a member of its cluster, or has had if it runs raftd 0.13.
	claims bool
}

// readCaller reads the start of a stream. raftd 0.13 sends no badge, but its addresses say which nodes have taken part.
func (s *Server) readCaller(sender badge, first *raftpb.Parcel) caller {
	c := caller{id: raft.NodeID(first.GetHello().GetFrom()), identity: sender.identity, claims: sender.listed != 0}
	tookPart := func(a *raftpb.Address) bool { return raft.NodeID(a.GetNode()) == s.cfg.ID && a.GetMet() }
	if sender == (badge{}) && slices.ContainsFunc(first.Addresses, tookPart) {
		c.claims = true
	}
	return c
}

// reportCall ends the wait of [Server.foundAlone], unless the caller has no cluster yet and may be joining this node's.
// A call without a claim counts too: a removed node that was wiped to be added again must not serve an empty store.
func (s *Server) reportCall(c caller) {
	if c.claims || c.identity != noIdentity {
		select {
		case s.callers <- c:
		default:
		}
	}
}

// foundAlone is [Server.meetPeers] for a node without peers.
func (s *Server) foundAlone(ctx context.Context) (identity, error) {
	c := s.awaitCall(ctx, s.callers)
	switch {
	case ctx.Err() != nil:
		return noIdentity, errToldToStop
	case c.claims:
		return noIdentity, s.recordWipe()
	case c.id != raft.None:
		s.logNonMember(c.id)
		return noIdentity, nil
	}
	return s.folder.identity(), nil
}

// awaitCall returns the first of the callers, or the zero caller once every running peer has had time to call.
//
// A peer connects in the background, and calls up to longestPause later. Clients call at once, so only a connection
// without a call prolongs the wait, and a new cluster seldom pays for that part.
func (s *Server) awaitCall(ctx context.Context, callers <-chan caller) caller {
	limit := time.Now().Add(redialWait + longestPause + s.peerTimeout())
	for wait := redialWait; ; wait = callPoll {
		select {
		case c := <-callers:
			return c
		case <-ctx.Done():
			return caller{}
		case <-time.After(wait):
		}
		mayCall := len(callers) > 0 || s.listener.anySilent()
		if !mayCall || time.Now().After(limit) {
			return caller{}
		}
	}
}

// loneFounder reports whether this node has founded its cluster, and the cluster has never had another member.
func (s *Server) loneFounder(v *state) bool {
	if v.incarnation != raft.FirstIncarnation || !slices.Equal(v.config.IDs(nil), []raft.NodeID{s.cfg.ID}) {
		return false
	}
	if v.ConfigurationIndex == 0 {
		return true
	}
	// A snapshot does not show earlier configurations, but the book keeps the address of every former member,
	// unless book.json was deleted.
	return v.ConfigurationIndex <= v.snapshot && slices.Equal(s.book.ids(), []raft.NodeID{s.cfg.ID})
}

// checkClaim suspends a lone founder that a caller of another cluster lists as a member, and then returns the conflict.
// Any other node is left alone, so that a leftover node cannot stop a cluster that has had several members.
func (s *Server) checkClaim(ctx context.Context, c caller) error {
	if v := s.view.get(); !c.claims || c.identity == s.identity() || !s.loneFounder(&v) {
		return nil
	}
	var suspension string
	err := s.onLoop(ctx, func() { suspension = s.loop.suspendFor(c.id) })
	if err != nil || suspension == "" {
		return err
	}
	// The record makes the node wait for calls after a restart.
	if err := s.book.meet(s.cfg.ID); err != nil {
		s.logRejection(c.id, err)
	}
	err = conflictError("%v %s", s.cfg.ID, suspension)
	s.logRejection(c.id, err)
	return err
}

// suspendFor suspends the node because of a peer's claim, and returns the suspension, or "" if the cluster has just
// grown. It runs on the loop, so no request is accepted after the writes are counted.
func (l *loop) suspendFor(peer raft.NodeID) string {
	l.s.view.publish(l.replica)
	v := l.s.view.get()
	if l.suspension != "" && l.suspension != awaitingCalls {
		return l.suspension
	}
	if !l.s.loneFounder(&v) {
		return ""
	}
	// Without clients, a lone founder appends one entry per term. The store may not have applied the others yet.
	writes := "no writes"
	if uint64(v.LastIndex) > uint64(v.Term) || l.replica.Store().Len() > 0 {
		writes = "writes, which only its data directory holds"
	}
	l.setSuspension(fmt.Sprintf("serves no clients, because it founded a cluster alone, but %[2]v knows it from "+
		"another with the same name; it has taken %[3]s; if %[1]v was wiped, stop it, move its data "+
		"directory away, and start it with --join and %[2]v in --peers; if %[2]v is left over from an earlier "+
		"cluster, stop that cluster's nodes and restart %[1]v", v.ID, peer, writes))
	l.s.cfg.Log.LogAttrs(context.Background(), slog.LevelError, fmt.Sprintf("Node %v %s", v.ID, l.suspension),
		attributes(v.ID, &v.Status)...)
	return l.suspension
}

// suspendIfClaimed keeps a lone founder that was claimed before its restart from serving until the callers have had
// time to call again. It must be called before the loop runs.
func (s *Server) suspendIfClaimed() {
	if v := s.view.get(); !s.book.met(s.cfg.ID) || !s.loneFounder(&v) {
		return
	}
	s.loop.setSuspension(awaitingCalls)
	s.work.Go(func() {
		s.awaitCall(s.ctx, nil)
		if s.awaitBoot(s.ctx) != nil {
			return
		}
		_ = s.onLoop(s.ctx, func() { // it fails only if the node is stopping
			if s.loop.suspension == awaitingCalls {
				s.loop.setSuspension("")
			}
		})
	})
}

func (l *loop) setSuspension(suspension string) {
	l.suspension = suspension
	l.s.view.setSuspension(suspension)
}
