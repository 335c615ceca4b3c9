package progress_test

import (
	"runtime/debug"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/library"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/internal/wire"
	"raftsim/internal/wire/record"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
)

func TestStallNamesTheFollowerWhoseExchangeRepeats(t *testing.T) {
	// n2 accepts the first append, and the leader sends all others to n3.
	run := func(accepted bool) scenarios.Result {
		next := func(now time.Duration) []exchange {
			return []exchange{{wire.Append, 30, accepted || now == time.Millisecond}}
		}
		o := exchanging(next, func(now time.Duration, m *wire.Message) {
			if now > time.Millisecond {
				m.To = 3
			}
		})
		return scenariotest.Play(t, "duration: 100ms\norigin: fuzz", o)
	}
	r := run(false)
	requireStall(t, r, "follower-rejects")
	require.Equal(t, raftdef.NodeID(3), r.Fields.Node)
	require.Len(t, r.Finding.Exchanges, 1)
	require.Regexp(t, `n3 rejected \d+ appends from n1, the last after entry 30: .* entry 25`, r.Finding.Exchanges[3])

	r = run(true)
	requireStall(t, r, "not-following")
	require.Contains(t, r.Detail, "n2 no longer hears from n1")
}

func TestSnapshotIsNotBlamedOnceTheLeaderBacksUp(t *testing.T) {
	r := runExchanges(t, func(now time.Duration) []exchange {
		if now < 10*time.Millisecond {
			return []exchange{{wire.Snapshot, 20, false}}
		}
		return []exchange{{wire.Append, max(60-now.Milliseconds()/100, 30), false}}
	})
	requireStall(t, r, "follower-rejects")
	require.Contains(t, r.Finding.Exchanges[2], "answered 9 and confirmed 0")
	require.Contains(t, r.Finding.Exchanges[2], "to entry 30")

	r = runExchanges(t, func(time.Duration) []exchange { return []exchange{{wire.Snapshot, 20, false}} })
	requireStall(t, r, "follower-needs-snapshot")
	require.Contains(t, r.Detail, "replies that it has not installed it")
}

const threeNodes = "duration: 100ms\norigin: fuzz"

// besideSilence has n2 accept one append, and n3 get all later ones: first those up to entry 25, and then next.
func besideSilence(next func(now time.Duration) []exchange) scenarios.Options {
	return exchanging(func(now time.Duration) []exchange {
		if now <= 2*time.Millisecond {
			return []exchange{{wire.Append, 24, true}}
		}
		return next(now)
	}, func(now time.Duration, m *wire.Message) {
		if now > time.Millisecond {
			m.To = 3
		}
		if m.Index == 0 {
			m.LogTerm = 0
		}
	})
}

func TestLibraryBugAtOneFollowerHidesNoOtherStall(t *testing.T) {
	run := func(shape string) scenarios.Result {
		o := besideSilence(func(time.Duration) []exchange {
			return []exchange{{wire.Append, 30, false}, {wire.Append, 0, false}}
		})
		r := scenariotest.Play(t, threeNodes+shape, o)
		requireStall(t, r, "not-following")
		require.Equal(t, raftdef.NodeID(2), r.Fields.Node)
		require.Empty(t, r.Fields.LibraryBug)
		return r
	}
	usual, stranded := run(""), run("\nshape: {node: n3, traits: [compacts-early]}")
	require.GreaterOrEqual(t, stranded.Virtual, usual.Virtual, "n2 gets the whole bound")
}

func TestFollowerWithHiddenPositionIsNotBlamedOnceItAccepts(t *testing.T) {
	for accepts, want := range map[bool]raftdef.NodeID{true: 2, false: 3} {
		o := besideSilence(func(time.Duration) []exchange {
			return []exchange{{wire.Append, 30, false}, {wire.Append, 24, accepts}}
		})
		o.Subject.Declared.MaxVoters = 3 // the messages then do not show how much a node is due
		r := scenariotest.Play(t, threeNodes, o)
		require.Equal(t, want, r.Fields.Node, r.Line())
	}
}

func TestLabelledStallYieldsToALaterFollower(t *testing.T) {
	// n2 is stranded. Only n3 gets the appends after entry 40.
	run := func(healthy bool) scenarios.Result {
		o := exchanging(func(now time.Duration) []exchange {
			switch {
			case now == time.Millisecond:
				return []exchange{{wire.Append, 24, true}}
			case healthy:
				return []exchange{{wire.Append, 0, false}, {wire.Append, 40, true}}
			}
			return []exchange{{wire.Append, 0, false}}
		}, func(_ time.Duration, m *wire.Message) {
			m.LogTerm = min(m.Index, 1)
			if m.Index == 40 {
				m.To = 3
			}
		})
		modules := []*debug.Module{{Path: "github.com/hashicorp/raft", Version: "v1.7.3"}}
		o.Subject.Declared.Library = library.Recognize(modules, record.Hashicorp)
		return scenariotest.Play(t, threeNodes+"\nshape: {node: n2, traits: [compacts-early]}", o)
	}
	r := run(true)
	require.Equal(t, "hashicorp/entry-after-snapshot", r.Fields.LibraryBug, r.Line())
	r = run(false)
	require.Equal(t, raftdef.NodeID(3), r.Fields.Node, r.Line())
	require.Empty(t, r.Fields.LibraryBug)
}

func TestFollowerThatHasLongAcceptedAppendsIsNotSaidToReject(t *testing.T) {
	for until, want := range map[time.Duration]string{time.Second: "rejected an earlier", time.Hour: "n2 rejects the"} {
		r := runExchanges(t, func(now time.Duration) []exchange {
			if now < until {
				return []exchange{{wire.Append, 30, false}}
			}
			return []exchange{{wire.Append, 20, true}}
		})
		requireStall(t, r, "follower-rejects")
		require.Contains(t, r.Detail, want)
	}
}
