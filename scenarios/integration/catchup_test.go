package integration_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/raft"
	"raftsim/scenarios"
	"raftsim/sim"
)

// catchUp restarts n3 on a slow link, when it lacks about 200 KiB.
const catchUp = `
name: catch-up
duration: 12s
cluster: {nodes: 3, election_timeout: 20s..40s, heartbeat: 50ms, %s}
clients: {count: 1, rate: 10/s, keys: 1000, mix: {put: 100%%}, value_size: 4KiB}
timeline:
  - {at: 0s, timeout: n1}
  - {during: 100ms..5s, crash: n3}
  - {at: 5s, network: {bandwidth: 128KiB/s, to: n3, %s}}
  %s
`

// repeatedBytes counts the bytes of entries and snapshots that reach n3, and those that had reached it before.
type repeatedBytes struct {
	seen            map[[2]uint64]bool
	total, repeated int
}

func (b *repeatedBytes) add(index raft.Index, end uint64, size int) {
	key := [2]uint64{uint64(index), end}
	b.total += size
	if b.seen[key] {
		b.repeated += size
	}
	b.seen[key] = true
}

func (b *repeatedBytes) trace(e *sim.Event) {
	m, ok := e.Message.(*raft.Message)
	if !ok || e.Kind != sim.EventMessage || e.Node != 3 {
		return
	}
	switch m.Kind {
	case raft.MsgAppendEntries:
		for _, entry := range m.Append.Entries {
			b.add(entry.Index, 0, len(entry.Data))
		}
	case raft.MsgInstallSnapshot:
		b.add(m.Install.Index, m.Install.Offset+uint64(len(m.Install.Data)), len(m.Install.Data))
	}
}

func TestCatchUpSendsDataOnce(t *testing.T) {
	const snapshot = "- {at: 4900ms, snapshot: n1}"
	for name, c := range map[string]struct{ cluster, link, event string }{
		"entries":          {},
		"distant entries":  {link: "latency: 200ms"},
		"small appends":    {cluster: "max_append_bytes: 1KiB"},
		"slow disk":        {event: "- {at: 5s, disk: {sync: 300ms}, on: n3}"},
		"snapshot":         {event: snapshot},
		"distant snapshot": {link: "latency: 200ms", event: snapshot},
		"small window":     {cluster: "snapshot_chunk: 16KiB, max_inflight_bytes: 32KiB", event: snapshot},
	} {
		t.Run(name, func(t *testing.T) {
			f, err := scenarios.Parse("catch-up.yaml", fmt.Appendf(nil, catchUp, c.cluster, c.link, c.event))
			require.NoError(t, err)
			for seed := uint64(1); seed <= 3; seed++ {
				bytes := repeatedBytes{seen: map[[2]uint64]bool{}}
				r := f.Run(seed, scenarios.Options{Trace: bytes.trace})
				require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
				require.Greater(t, bytes.total, 150<<10)
				// The entries in flight when n3 first rejects an append have to be repeated.
				require.LessOrEqual(t, bytes.repeated, 40<<10, "seed %d, of %d bytes", seed, bytes.total)
			}
		})
	}
}
