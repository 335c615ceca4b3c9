package progress_test

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/capability"
	"raftsim/internal/model/library"
	"raftsim/internal/model/operator"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/internal/wire"
	"raftsim/internal/wire/record"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/raft/replica"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
	"raftsim/sim"
)

// dubbed is a node whose messages on the wire come from the test.
type dubbed struct {
	scenariotest.Closed
	tap *wire.Tap
}

func (p dubbed) WireTap() *wire.Tap { return p.tap }

func (dubbed) Receive(raftdef.NodeID, nodeenv.Message) {}

// exchange is a request of the leader n1, and whether n2 accepts it.
type exchange struct {
	kind     wire.Kind
	index    int64
	accepted bool
}

// runExchanges runs two nodes whose wire shows the result of next every millisecond.
func runExchanges(t *testing.T, next func(now time.Duration) []exchange) scenarios.Result {
	return runEditedExchanges(t, next, func(time.Duration, *wire.Message) {})
}

// runEditedExchanges also passes each append to edit before it is sent.
func runEditedExchanges(
	t *testing.T, next func(now time.Duration) []exchange, edit func(time.Duration, *wire.Message),
) scenarios.Result {
	const text = "duration: 100ms\ncluster: {nodes: 2}\norigin: fuzz"
	return scenariotest.Play(t, text, exchanging(next, edit))
}

// exchanging returns the options of [runEditedExchanges].
func exchanging(next func(now time.Duration) []exchange, edit func(time.Duration, *wire.Message)) scenarios.Options {
	const position, outcome = wire.HasTerm | wire.HasIndex | wire.HasLogTerm, wire.HasTerm | wire.HasOK
	fields := [wire.Kinds]wire.Fields{
		wire.Append: position | wire.HasEntries | wire.HasCommit, wire.AppendReply: outcome,
		wire.Snapshot: position, wire.SnapshotReply: outcome,
	}
	tap := wire.NewTap(&wire.Dialect{Fields: fields, Paired: true, Joins: true})
	boot := func(id raftdef.NodeID, env nodeenv.Env, o nodeenv.Options) (nodeenv.Process, error) {
		p, err := replica.New(o)(id, env)
		r, _ := p.(*replica.Replica)
		return dubbed{scenariotest.Closed{Replica: r}, tap}, err
	}
	var tick func(w *sim.World)
	tick = func(w *sim.World) {
		for _, e := range next(w.Now()) {
			q := &wire.Message{Kind: e.kind, From: 1, To: 2, Has: fields[e.kind], Term: 1, Index: e.index, LogTerm: 1}
			if e.kind == wire.Append {
				q.Entries = make([]wire.Entry, 1)
				edit(w.Now(), q)
			}
			reply := &wire.Message{Kind: e.kind + 1, From: q.To, To: 1, Has: outcome, Term: 1, OK: e.accepted, Request: q}
			if e.kind == wire.Append && !e.accepted {
				reply.Has, reply.LastIndex = reply.Has|wire.HasLastIndex, 25
			}
			for _, m := range []*wire.Message{q, reply} {
				tap.Sent(m)
				tap.Delivered(m)
			}
		}
		w.At(w.Now()+time.Millisecond, func() { tick(w) })
	}
	declared := &capability.Set{Have: capability.Wire, Library: library.Recognize(nil, record.Hashicorp)}
	o := scenarios.Options{
		Subject: &subject.Subject{Name: "dubbed", Boot: boot, Declared: declared},
		Start:   func(w *sim.World) { w.At(time.Millisecond, func() { tick(w) }) },
	}
	return scenariotest.Only(o, "monotonic") // the exchanges are no valid Raft
}

// digesting is a server with a fixed digest.
type digesting struct {
	dubbed
	operator.Server
	digest operator.Digest
}

func (p digesting) Digest(done func(operator.Digest, error)) { done(p.digest, nil) }

func (digesting) Observe(func(operator.Occurrence)) {}

func TestKnownSnapshotLoopIsNotAwaitedAgain(t *testing.T) {
	alter := func(time.Duration, *wire.Message) {}
	run := func(thirdHash string) scenarios.Result {
		o := exchanging(func(time.Duration) []exchange {
			return []exchange{{wire.Snapshot, 20, true}, {wire.Append, 20, false}}
		}, alter)
		digests := []operator.Digest{
			{Indexed: true, Index: 21, Hash: "new"},
			{Indexed: true, Index: 20, Hash: "old"},
			{Indexed: true, Index: 21, Hash: thirdHash},
		}
		boot := o.Subject.Boot
		o.Subject.Boot = func(id raftdef.NodeID, env nodeenv.Env, options nodeenv.Options) (nodeenv.Process, error) {
			p, err := boot(id, env, options)
			node, _ := p.(dubbed)
			return digesting{dubbed: node, digest: digests[id-1]}, err
		}
		o.Subject.Declared.Have |= capability.Digests
		o.Continue = []string{"progress/follower-stuck-at-snapshot", "monotonic"}
		return scenariotest.Play(t, "duration: 100ms\ncluster: {nodes: 3}\nexpect: {replicas: identical}", o)
	}
	r := run("new")
	require.Equal(t, "follower-stuck-at-snapshot", r.Code, r.Line())
	require.Less(t, r.Virtual-r.At, time.Second)
	require.Contains(t, r.Exemptions, "replica-not-compared")
	require.Contains(t, scenariotest.FailureIDs(run("wrong")), "replicas-identical/different-digest",
		"the others are still compared")

	alter = func(now time.Duration, m *wire.Message) {
		if now == 5*time.Millisecond {
			m.LogTerm = 2
		}
	}
	r = run("new")
	require.Equal(t, "sent-entry-from-later-term", r.Code, r.Line())
	require.Contains(t, r.Exemptions, "replica-not-compared", "an earlier failure keeps the loop unreported")
}

func TestSnapshotLoopIsNamedAndEndsTheRun(t *testing.T) {
	// loop alternates between the snapshot and the append after it.
	loop := func(now time.Duration, index int64, installs bool) []exchange {
		if now/time.Millisecond%2 == 0 {
			return []exchange{{wire.Snapshot, index, installs}}
		}
		return []exchange{{wire.Append, index, false}}
	}
	endless := runExchanges(t, func(now time.Duration) []exchange { return loop(now, 20, true) })
	require.Equal(t, "follower-stuck-at-snapshot", endless.Code, endless.Line())
	require.Regexp(t, `n2 has accepted the snapshot of index 20 from n1 \d+ times`, endless.Detail)
	require.Empty(t, endless.Fields.LibraryBug, "no message has brought n2 the entries up to 25")
	require.Contains(t, endless.Fields.LibraryEvidence, library.Find("hashicorp/conflicting-entries").Link())

	refused := runExchanges(t, func(now time.Duration) []exchange { return loop(now, 20, false) })
	require.Equal(t, "follower-needs-snapshot", refused.Code, refused.Line())
	require.Empty(t, refused.Fields.LibraryEvidence, "the application may have failed to restore it")
	require.Less(t, 5*endless.Virtual, refused.Virtual)

	growing := func(commits bool) scenarios.Result {
		next := func(now time.Duration) []exchange { return loop(now, 20, true) }
		return runEditedExchanges(t, next, func(now time.Duration, m *wire.Message) {
			added := int64(now / (300 * time.Millisecond))
			m.Entries = make([]wire.Entry, 1+added)
			if commits {
				m.Commit = min(added, 20)
			}
		})
	}
	retried := growing(false)
	require.Equal(t, endless.Code, retried.Code, retried.Line())
	require.Equal(t, endless.Virtual, retried.Virtual, "uncommitted entries cannot end the loop")
	require.Greater(t, growing(true).Virtual, 2*endless.Virtual, "commits may lead to a newer snapshot")

	// The second snapshot covers every entry that the leader had shown when the wait began.
	covered := runExchanges(t, func(now time.Duration) []exchange {
		switch {
		case now < endless.Virtual-300*time.Millisecond:
			return loop(now, 20, true)
		case now/time.Millisecond%2 == 0:
			return slices.Repeat([]exchange{{wire.Append, 21, false}, {wire.Snapshot, 21, true}}, 4)
		}
		return nil
	})
	require.Equal(t, endless.Code, covered.Code, covered.Line())
	require.Contains(t, covered.Detail, "snapshot of index 21")
	require.Less(t, 3*covered.Virtual, refused.Virtual)

	resent := runExchanges(t, func(now time.Duration) []exchange {
		if now == time.Millisecond {
			return []exchange{{wire.Append, 20, false}}
		}
		return []exchange{{wire.Snapshot, 20, true}}
	})
	require.Equal(t, "follower-stuck-at-snapshot", resent.Code, resent.Line())
	require.Contains(t, resent.Detail, "n1 sends it again instead of the next entry")
	require.Less(t, 5*resent.Virtual, refused.Virtual)

	// While the leader takes new snapshots, the run does not repeat itself, and one of them may help.
	recovers := runExchanges(t, func(now time.Duration) []exchange {
		if now > refused.Virtual/2 {
			return []exchange{{wire.Append, 1000, true}}
		}
		return loop(now, 20+int64(now/(300*time.Millisecond)), true)
	})
	require.Equal(t, scenarios.Pass, recovers.Verdict, recovers.Line())
}
