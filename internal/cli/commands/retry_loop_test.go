package commands

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/raft/raftdef"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
	"raftsim/scenarios/subjects/small"
)

// retrying is the small Raft with a leader that sends its whole log at once after some replies.
type retrying struct {
	*small.Raft
	rejects, retries func(*small.Message) bool
}

func (r retrying) Step(m *small.Message) error {
	if m.Kind == raftdef.MsgAppendEntries && r.rejects(m) {
		m.LogTerm++
	}
	err := r.Raft.Step(m)
	if m.Kind == raftdef.MsgAppendReply && r.retries(m) && *subject.Field[raftdef.Role](r.Raft, "role") == raftdef.Leader {
		retry := subject.RPC{
			Kind: raftdef.MsgAppendEntries, Term: m.Term, Entries: *subject.Field[[]raftdef.Entry](r.Raft, "log"),
			Commit: *subject.Field[raftdef.Index](r.Raft, "commit"),
		}
		out := subject.Field[[]*small.Message](r.Raft, "messages")
		*out = append(*out, &small.Message{RPC: retry, From: m.To, To: m.From})
	}
	return err
}

func (r retrying) subject() *subject.Subject {
	core := subject.Stepped[*small.Message]{
		Name: "retrying", Blocking: true, Lacks: []string{subject.PreVote, subject.CheckQuorum, subject.FlowControl},
		New: func(h *subject.Host) (subject.Core[*small.Message], error) {
			c, err := small.New(h)
			inner, _ := c.(*small.Raft)
			return retrying{inner, r.rejects, r.retries}, err
		},
	}
	return core.Subject()
}

func TestRetryLoopEndsItsRunEarly(t *testing.T) {
	file, err := scenarios.Parse("loop.yaml", []byte("name: loop\nduration: 10s\nclients: {count: 2, rate: 20/s}\n"))
	require.NoError(t, err)
	never := func(*small.Message) bool { return false }
	refused := func(m *small.Message) bool { return m.Refused }
	for name, c := range map[string]struct {
		core retrying
		want string
	}{
		"rejected": {retrying{rejects: func(m *small.Message) bool { return m.Commit > 20 }, retries: refused}, "rejected"},
		"a loop that ends": {retrying{retries: refused, rejects: func(m *small.Message) bool {
			return m.To == m.From%3+1 && m.Commit > 20 && m.Commit < 40
		}}, ""},
		"no loop": {retrying{rejects: never, retries: refused}, ""},
	} {
		for seed := uint64(1); seed <= 2; seed++ {
			r := file.Run(seed, scenarios.Options{Subject: c.core.subject(), StopAtEvent: 400_000})
			if c.want == "" {
				require.Equal(t, scenarios.Pass, r.Verdict, "%s: %s", name, r.Line())
				continue
			}
			require.Equal(t, "progress/message-storm", r.ID, "%s: %s", name, r.Line())
			require.Regexp(t, `n\d keeps retrying, and n\d has `+c.want, r.Detail)
		}
	}
}
