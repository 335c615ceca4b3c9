package raft

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/raft/tracker"
)

// link is one follower with the leader's view, and neither a core nor a cluster.
type link struct {
	follower
	v        leaderView
	snapshot *Snapshot
	// entryBytes is the size of each new entry's data.
	entryBytes int
}

// newLink returns the follower of a leader that was elected with ten entries, and has appended an eleventh.
func newLink(entryBytes int) *link {
	cfg := &Config{
		Timeouts:       Timeouts{ElectionMin: time.Second, ElectionMax: time.Second, Heartbeat: 100 * time.Millisecond},
		MaxAppendBytes: 1 << 20, MaxInflight: 3, MaxInflightBytes: 1 << 20, MaxChunkBytes: 10_000,
	}
	l := &link{follower: newFollower(10, 0), v: newLeaderView(&log{}, cfg, 0, 0), entryBytes: entryBytes}
	return l.write(11)
}

func (l *link) write(entries int) *link {
	for range entries {
		l.v.log.push(&Entry{Index: l.v.log.last + 1, Term: 1, Data: make([]byte, l.entryBytes)})
	}
	return l
}

// compact replaces the whole log by a snapshot of two chunks.
func (l *link) compact() {
	l.snapshot = &Snapshot{Index: l.v.log.last, Term: 1, Data: make([]byte, 20_000)}
	l.v.log.compact(l.v.log.last)
}

// drain carries out the follower's decisions, and describes the messages.
func (l *link) drain() (sent []string) {
	for {
		switch action, entries, size := l.decide(&l.v, l.v.log.last); action {
		case sendEntries:
			last := entries[len(entries)-1].Index
			sent = append(sent, fmt.Sprintf("%d..%d", entries[0].Index, last))
			l.sentEntries(l.v.now, last, size)
		case sendChunk:
			chunk := l.takeChunk(l.v.cfg.MaxChunkBytes)
			sent = append(sent, fmt.Sprintf("snapshot %d at %d", chunk.Index, chunk.Offset))
		default:
			return sent
		}
	}
}

func (l *link) sends(t *testing.T, want ...string) {
	t.Helper()
	require.Equal(t, want, l.drain())
}

func (l *link) accept(match Index, round uint64) (send bool) {
	l.Round = max(l.Round, round)
	send, _ = l.onAccept(&l.v, &AppendReply{Success: true, PrevIndex: match, Match: match, Round: round})
	return l.afterReply(&l.v, l.snapshot) || send
}

func (l *link) installReply(r InstallReply) (send bool) {
	send, _ = l.onInstallReply(&l.v, &r, l.snapshot)
	return l.afterReply(&l.v, l.snapshot) || send
}

// answerHeartbeat passes a heartbeat at index 0, and its reply.
func (l *link) answerHeartbeat() { l.accept(0, l.heartbeat().Round) }

func (l *link) reject(prev, hint Index, round uint64) error {
	_, err := l.onReject(&l.v, &AppendReply{PrevIndex: prev, HintIndex: hint, HintTerm: 1, Round: round})
	return err
}

func (l *link) heartbeat() (a AppendEntries) {
	l.onHeartbeat(&l.v, l.v.log.last)
	l.fillHeartbeat(&l.v, &a)
	return a
}

func TestFollowerProbesThenPipelines(t *testing.T) {
	l := newLink(1)
	l.sends(t, "11..11")
	l.write(1).sends(t)
	require.NoError(t, l.reject(10, 4, 0))
	l.sends(t, "5..12")
	require.NoError(t, l.reject(10, 4, 0)) // a duplicate
	l.sends(t)
	l.accept(12, 0)
	l.write(1).sends(t, "13..13")
	l.write(1).sends(t, "14..14")
	l.write(1).sends(t, "15..15")
	l.write(2).sends(t) // the window is full
	l.accept(13, 0)
	l.sends(t, "16..17")

	require.NoError(t, l.reject(15, 13, 0))
	l.sends(t, "14..17")
	l.accept(14, 0)
	require.Equal(t, tracker.Probe, l.State, "a reply to the abandoned pipeline")
	require.EqualValues(t, 14, l.Match)
	l.accept(17, 1)
	require.Equal(t, tracker.Replicate, l.State)
}

func TestFollowerHoldsEntriesBehindTwoAppends(t *testing.T) {
	for name, release := range map[string]func(*link){
		"delay":          func(l *link) { l.v.now += time.Millisecond },
		"reply":          func(l *link) { l.accept(12, 0) },
		"heartbeat":      func(l *link) { l.heartbeat() },
		"clock set back": func(l *link) { l.v.now-- },
	} {
		t.Run(name, func(t *testing.T) {
			l := newLink(1)
			l.v.cfg.Linger = time.Millisecond
			l.accept(11, 0)
			l.write(1).sends(t, "12..12")
			l.write(1).sends(t, "13..13")
			l.write(2).sends(t)
			release(l)
			l.sends(t, "14..15")
		})
	}
}

func TestFollowerRepeatsALargeProbeOnlyAfterALoss(t *testing.T) {
	l := newLink(cheapResend)
	l.sends(t, "11..11")
	for range maxProbeLosses {
		check := l.heartbeat()
		require.EqualValues(t, 11, check.PrevIndex)
		require.NoError(t, l.reject(11, 10, check.Round-1))
		l.sends(t)
		require.NoError(t, l.reject(11, 10, check.Round))
		l.sends(t, "11..11")
	}
	l.heartbeat()
	l.sends(t, "11..11")
}

func TestFollowerKeepsItsHeartbeatsWhileTheLeaderCommits(t *testing.T) {
	for name, commit := range map[string]func(*log){
		"busy": func(l *log) { l.commit++ },
		"idle": func(l *log) { l.commit = l.last },
	} {
		t.Run(name, func(t *testing.T) {
			l := newLink(cheapResend).write(1)
			l.sends(t, "11..12")
			for range 2 * maxProbeLosses {
				check := l.heartbeat()
				l.sends(t)
				commit(l.v.log)
				require.NoError(t, l.reject(check.PrevIndex, 10, check.Round))
				l.sends(t, "11..11") // smaller than the first probe
			}
		})
	}
}

func TestFollowerFinishesItsSnapshotAndResendsALostChunk(t *testing.T) {
	l := newLink(1)
	l.compact()
	l.answerHeartbeat()
	l.sends(t, "snapshot 11 at 0")
	early := l.heartbeat()
	l.write(1).compact()
	l.installReply(InstallReply{Index: 11, Offset: 10_000})
	l.sends(t, "snapshot 11 at 10000")
	check := l.heartbeat()
	l.accept(0, early.Round)
	l.sends(t) // the chunk may still be queued
	l.accept(0, check.Round)
	l.sends(t, "snapshot 11 at 10000")
	l.installReply(InstallReply{Index: 11, Done: true})
	require.EqualValues(t, 11, l.Match)
	l.sends(t, "snapshot 12 at 0")
}

func TestFollowerGetsNoSnapshotUntilItReplies(t *testing.T) {
	l := newLink(1)
	for range 3 {
		l.write(1).compact()
		l.heartbeat()
		l.sends(t)
	}
	l.answerHeartbeat()
	l.sends(t, "snapshot 14 at 0")
}

func TestFollowerGetsTheLatestSnapshotAfterARestart(t *testing.T) {
	l := newLink(1)
	l.compact()
	l.answerHeartbeat()
	l.drain()
	l.installReply(InstallReply{Index: 11, Offset: 10_000})
	l.drain()
	l.write(1).compact()
	l.installReply(InstallReply{Index: 11})
	l.sends(t, "snapshot 12 at 0")
}

func TestFollowerHasFewChunksInFlightAfterALoss(t *testing.T) {
	for chunkBytes, window := range map[int]int{10_000: chunkWindow, 64: minChunkWindowBytes / 64} {
		l := newLink(1)
		l.v.cfg.MaxChunkBytes = chunkBytes
		l.compact()
		l.v.cfg.MaxInflightBytes = 300 * chunkBytes
		l.snapshot.Data = make([]byte, 1000*chunkBytes)
		acknowledge := func(chunks int) int {
			l.installReply(InstallReply{Index: 11, Offset: uint64(chunks * chunkBytes)})
			return len(l.drain())
		}
		l.answerHeartbeat()
		require.Len(t, l.drain(), 1)
		require.Equal(t, 300, acknowledge(1))
		l.answerHeartbeat()
		require.Len(t, l.drain(), 1, "after a loss")
		require.Equal(t, window+1, acknowledge(2))
		require.Equal(t, window+160/windowGrowth, acknowledge(161))
	}
}

func TestFollowerHasLostItsLogOnlyAfterAFreshRejection(t *testing.T) {
	l := newLink(1)
	l.accept(11, 0)
	require.NoError(t, l.reject(10, 4, 0))
	require.NoError(t, l.reject(10, 4, 0), "both rejections may be late")
	require.ErrorIs(t, l.reject(11, 4, l.heartbeat().Round), ErrForgotten)
	require.Zero(t, l.Match)
	require.EqualValues(t, 11, l.heartbeat().Acknowledged)
	l.write(1).sends(t)
}

// In a cluster, another follower's transition would hide one that fails to ask for a send.
func TestFollowerTransitionsKeepTheInvariants(t *testing.T) {
	for seed := range uint64(300) {
		r := rand.New(rand.NewPCG(seed, 0))
		l := newLink([]int{1, cheapResend / 2}[seed%2])
		for step := 0; step < 100 && !l.loss.confirmed; step++ {
			l.write(r.IntN(2)).drain()
			match, send, err := l.Match, false, error(nil)
			index := l.v.log.last - Index(r.IntN(5))
			l.Round = l.v.rounds.current - min(l.v.rounds.current, r.Uint64N(2))
			switch r.IntN(6) {
			case 0:
				send = l.accept(index, l.Round)
			case 1:
				send, err = l.onReject(&l.v, &AppendReply{PrevIndex: index, HintIndex: index - 2, HintTerm: 1, Round: l.Round})
				send = l.afterReply(&l.v, l.snapshot) || send
			case 2:
				offset, done := 10_000*r.Uint64N(3), r.IntN(3) == 0
				send = l.installReply(InstallReply{Index: l.Shipment.Index, Offset: offset, Done: done})
			case 3:
				l.compact()
				fallthrough
			default:
				send = l.onHeartbeat(&l.v, l.v.log.last)
			}
			if l.Match >= l.Next || l.Match < match && err == nil || !send && l.drain() != nil {
				t.Fatalf("seed %d, step %d: send is %t, Match was %d: %+v", seed, step, send, match, l.Progress)
			}
		}
	}
}
