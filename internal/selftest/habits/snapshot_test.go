package main

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

// hasty acts as soon as it has received a snapshot, before that is durable.
type hasty struct {
	*core
	act func(*core)
}

func (h hasty) Step(m *message) error {
	err := h.core.Step(m)
	if h.installed != nil {
		h.act(h.core)
	}
	return err
}

func TestMessagesWhileSnapshotIsWritten(t *testing.T) {
	file, err := scenarios.Parse("pending.yaml", []byte(`
name: pending
duration: 4s
clients: {count: 1, rate: 20/s}
timeline:
  - {at: 0s, timeout: n1}
  - {during: 500ms..1s, crash: n3}
  - {at: 900ms, snapshot: [n1, n2]}
`))
	require.NoError(t, err)
	for name, c := range map[string]struct {
		act  func(*core)
		want string
	}{
		"campaign": {(*core).campaign, ""},
		"campaign with a longer log": {func(c *core) {
			c.campaign()
			c.outbox[len(c.outbox)-1].Index++
		}, "refinement/wrong-log-claimed"},
		"acknowledge a covered entry": {func(c *core) { c.acknowledge(c.base - 1) }, ""},
		"acknowledge a later entry":   {func(c *core) { c.acknowledge(c.base + 1) }, "refinement/unverified-ack"},
	} {
		t.Run(name, func(t *testing.T) {
			s := singleInputs.stepped()
			s.New = func(h *subject.Host) (subject.Core[*message], error) { return hasty{newCore(h, 0), c.act}, nil }
			s.Unjudged = []string{"promises/timers"}
			for seed := uint64(1); seed <= 3; seed++ {
				r := file.Run(seed, scenarios.Options{Subject: s.Subject()})
				require.Equal(t, c.want, r.ID, r.Line())
				require.Equal(t, c.want == "", r.Verdict == scenarios.Pass, r.Line())
			}
		})
	}
}

// The leader compacts an entry before n3 has acknowledged it, so n3 gets a snapshot that ends at its last entry. The
// next entry arrives while its disk is still busy. The host does not store such a snapshot, so n3's own must go on.
func TestSnapshotOfTheWholeLog(t *testing.T) {
	file, err := scenarios.Parse("whole.yaml", []byte(`
name: whole
duration: 16s
cluster: {snapshot_every: 7, snapshot_keep: 0}
expect: [{log_entries: "<= 12"}]
network: {latency: 1ms}
clients: {rate: 0/s, mix: {put: 100%}}
timeline:
  - {at: 0s, timeout: n1}
  - {during: 500ms..16s, disk: {sync: 100ms}, on: n3}
  - repeat: 15
    every: 1007ms
    timeline:
      - {at: 600ms, burst: {requests: 1, within: 1ms}}
      - {at: 620ms, snapshot: n1}
      - {at: 690ms, burst: {requests: 1, within: 1ms}}
`))
	require.NoError(t, err)
	for seed := uint64(1); seed <= 10; seed++ {
		r := file.Run(seed, scenarios.Options{Subject: installsPrefix.stepped().Subject()})
		require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	}
}
