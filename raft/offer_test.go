package raft_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/raft"
)

// released returns a cluster of five whose leader n1 has compacted 9 entries and released its snapshot. n4 and n5 have
// no entries.
func released(t *testing.T) *cluster {
	c := newTunedCluster(t, func(cfg *raft.Config) { cfg.MaxChunkBytes = 4 }, make([]raft.Restored, 5)...)
	c.elect(1, 1, 2, 3)
	c.commitAmongThree("a", "b", "c", "d", "e", "f", "g", "h")
	c.compact(1)
	c.core(1).ReleaseSnapshot()
	return c
}

func (c *cluster) commitAmongThree(data ...string) {
	c.propose(1, data...)
	c.settle(1, 2, 3)
}

// askForSnapshot shows n1 that a follower has no entries.
func (c *cluster) askForSnapshot(from raft.NodeID) {
	rejection := raft.AppendReply{PrevIndex: c.status(1).LastIndex}
	c.step(&raft.Message{Kind: raft.MsgAppendReply, From: from, To: 1, Term: 1, AppendReply: rejection})
}

// offer serializes the state machine of n1, which must have asked for that.
func (c *cluster) offer() {
	require.True(c.t, c.core(1).LacksSnapshot())
	c.core(1).OfferSnapshot(slices.Concat([]byte{magic}, c.nodes[1].state))
	c.act(1)
	require.False(c.t, c.core(1).LacksSnapshot())
}

func (c *cluster) chunkFor(to raft.NodeID) *raft.Message {
	return c.one(filter{to: to, kind: raft.MsgInstallSnapshot})
}

func TestOfferedSnapshotIsSentAtOnceAndOutlastsNewerOnes(t *testing.T) {
	c := released(t)
	c.commitAmongThree("i")
	c.askForSnapshot(4)
	c.offer()
	first := c.chunkFor(4)
	require.EqualValues(t, 10, first.Install.Index, "the applied index")
	require.Empty(t, c.take(filter{to: 5, kind: raft.MsgInstallSnapshot}), "n5 has not replied")
	c.commitAmongThree("j")
	c.compact(1)
	c.core(1).ReleaseSnapshot()
	c.step(first)
	c.settle(1, 4)
	require.Equal(t, c.nodes[1].state[:10], c.nodes[4].state[:10])
}

func TestFollowersShareAnOfferedSnapshot(t *testing.T) {
	for name, together := range map[string]bool{"both wait": true, "one joins a transfer": false} {
		t.Run(name, func(t *testing.T) {
			c := released(t)
			c.askForSnapshot(4)
			if together {
				c.askForSnapshot(5)
			}
			c.offer()
			if !together {
				c.askForSnapshot(5)
			}
			require.False(t, c.core(1).LacksSnapshot())
			require.Same(t, &c.chunkFor(4).Install.Data[0], &c.chunkFor(5).Install.Data[0])
		})
	}
}

func TestOfferedSnapshotIsDroppedAfterItsTransfer(t *testing.T) {
	c := released(t)
	c.askForSnapshot(4)
	c.offer()
	c.settle(1, 4)
	require.EqualValues(t, 9, c.status(4).Applied)
	c.askForSnapshot(5)
	require.True(t, c.core(1).LacksSnapshot())
}

func TestSnapshotThatTheLogDoesNotContinueIsNotShared(t *testing.T) {
	c := released(t)
	c.askForSnapshot(4)
	c.offer()
	c.commitAmongThree("i", "j") // more bytes than the leader retains for n4
	c.compact(1)
	c.core(1).ReleaseSnapshot()
	require.EqualValues(t, 11, c.status(1).Base)
	c.askForSnapshot(5)
	c.offer()
	require.EqualValues(t, 11, c.chunkFor(5).Install.Index)
	require.Empty(t, c.take(filter{to: 4, kind: raft.MsgInstallSnapshot}), "n4's transfer does not restart")
}

// A follower ignores the chunks of a snapshot that is older than one of which it has a part.
func TestNoSnapshotPrecedesAnOfferedOne(t *testing.T) {
	c := released(t)
	c.commitAmongThree("i")
	older := c.core(1).Snapshot([]byte{magic}) // it becomes durable after the offer
	c.commitAmongThree("j")
	c.askForSnapshot(4)
	c.offer()
	c.step(c.chunkFor(4))
	late := raft.AppendReply{Success: true, PrevIndex: 9, Match: 9}
	c.step(&raft.Message{Kind: raft.MsgAppendReply, From: 4, To: 1, Term: 1, AppendReply: late})
	require.EqualValues(t, 10, c.core(1).Compact(older, 0))
	c.askForSnapshot(4)
	c.offer()
	require.EqualValues(t, 11, c.chunkFor(4).Install.Index)
}

func TestFollowerThatNoLongerNeedsASnapshotGetsNone(t *testing.T) {
	c := released(t)
	c.askForSnapshot(4)
	late := raft.AppendReply{Success: true, PrevIndex: 9, Match: 9}
	c.step(&raft.Message{Kind: raft.MsgAppendReply, From: 4, To: 1, Term: 1, AppendReply: late})
	c.offer()
	require.Empty(t, c.take(filter{kind: raft.MsgInstallSnapshot}))
}
