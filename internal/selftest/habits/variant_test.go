package main

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/raft/raftdef"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

// departing is a core with one departure from the paper, and optionally a bug in it.
type departing struct {
	*core
	idea  string
	buggy bool
}

// Tick lets a candidate wait for two more timeouts.
func (d departing) Tick() {
	term := d.term
	d.core.Tick()
	if d.idea == "backoff" && d.term != term {
		d.timeout += 2 * d.host.ElectionTicks
		if d.buggy {
			d.timeout *= 2
		}
	}
}

// Step commits with two copies, or announces each commit in a ReadIndexReply.
func (d departing) Step(m *message) error {
	commit := d.commit
	err := d.core.Step(m)
	leads, index := d.role == raftdef.Leader, m.Index
	switch {
	case m.Term != d.term:
	case d.idea == "flexible" && leads && m.Kind == raftdef.MsgAppendReply && !m.Refused:
		if d.buggy {
			index = d.durable
		}
		d.commitOwnTerm(min(index, d.durable))
	case d.idea == "notice" && leads && d.commit > commit:
		for _, id := range d.host.Voters {
			if id != d.host.ID {
				d.send(id, subject.RPC{Kind: raftdef.MsgReadIndexReply, Index: d.commit})
			}
		}
	case m.Kind == raftdef.MsgReadIndexReply:
		if d.buggy {
			index = d.last()
		}
		d.commitOwnTerm(index)
	}
	return err
}

func (d departing) commitOwnTerm(i raftdef.Index) {
	if i > d.commit && i <= d.last() && d.termAt(i) == d.term {
		d.commit, d.changed = i, true
	}
}

func TestDeclaredDepartures(t *testing.T) {
	file, err := scenarios.Parse("split.yaml", []byte(`{name: split, duration: 3s, cluster: {nodes: 4},
  network: {latency: 1ms..20ms}, clients: {count: 8},
  timeline: [{during: 500ms..2500ms, partition: [[follower], rest]}]}`))
	require.NoError(t, err)
	half := func(voters int, _ raftdef.KnobValues) (int, int) { return voters/2 + 1, (voters + 1) / 2 }
	backoff := func(core any, t raftdef.Timeouts) raftdef.Timeouts {
		if core.(departing).role == raftdef.Candidate {
			t.ElectionMax *= 2
		}
		return t
	}
	notices := []raftdef.MessageKind{raftdef.MsgReadIndexReply}
	for _, c := range []struct {
		raftdef.Variant
		advice, bug string
	}{
		{raftdef.Variant{Name: "flexible", Quorums: half}, "Quorums", "-majority"},
		{raftdef.Variant{Name: "backoff", Timers: backoff}, "Timers", "election-late"},
		{raftdef.Variant{Name: "notice", CommitMessages: notices}, "CommitMessages", "no-majority"},
		{raftdef.Variant{Name: "notice", Waive: []string{"refinement/commit-without-message"}}, "by design", "no-majority"},
	} {
		t.Run(c.Name, func(t *testing.T) {
			firstFailure := func(v raftdef.Variant, buggy bool) (r scenarios.Result) {
				stepped := pipeline.stepped()
				stepped.Variant, stepped.ExactTimers = v, true
				stepped.New = func(host *subject.Host) (subject.Core[*message], error) {
					return departing{newCore(host, pipeline), c.Name, buggy}, nil
				}
				for seed := uint64(1); seed <= 10 && r.Detail == ""; seed++ {
					r = file.Run(seed, scenarios.Options{Subject: stepped.Subject()})
				}
				return r
			}
			require.Contains(t, firstFailure(raftdef.Variant{}, false).Fields.ByDesign, c.advice)
			declared := firstFailure(c.Variant, false)
			require.Equal(t, scenarios.Pass, declared.Verdict, declared.Line())
			require.Subset(t, declared.Checked, []string{"state-machine-safety", "refinement", "progress"})
			require.Contains(t, declared.Variant, c.Name)
			require.Contains(t, firstFailure(c.Variant, true).Code, c.bug)
		})
	}
}
