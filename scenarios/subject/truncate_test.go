package subject_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/triage"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
	"raftsim/scenarios/subjects/small"
)

// shortening deletes a conflicting previous entry. Its leader ignores the rejection, so the log stays short.
type shortening struct {
	*small.Raft
	host *subject.Host
	// durable is the last argument of Persisted on n1, and atRejection its values when a leader gets a rejection.
	durable     *raftdef.Index
	atRejection *[]raftdef.Index
}

func (s shortening) Step(m *small.Message) error {
	if m.Kind == raftdef.MsgAppendReply && m.Refused {
		*s.atRejection = append(*s.atRejection, *s.durable)
		return nil
	}
	log := subject.Field[[]raftdef.Entry](s.Raft, "log")
	i := int(m.Index)
	hasPrevious := m.Kind == raftdef.MsgAppendEntries && i > 0 && i <= len(*log)
	if hasPrevious && (*log)[i-1].Term != m.LogTerm {
		*log = slices.Clip((*log)[:i-1])
		*subject.Field[raftdef.Index](s.Raft, "written") = m.Index - 1
	}
	return s.Raft.Step(m)
}

func (s shortening) Ready(out *smallReady) bool {
	out.Truncate(raftdef.Index(len(*subject.Field[[]raftdef.Entry](s.Raft, "log"))))
	return s.Raft.Ready(out)
}

func (s shortening) Persisted(durable raftdef.Index) {
	if s.host.ID == 1 {
		*s.durable = durable
	}
	s.Raft.Persisted(durable)
}

// n1 crashes with an entry that no other node has. The second leader after it sends that index as the previous one. n1
// restarts once before it has deleted the entry, and once after.
func TestTruncationIsDurable(t *testing.T) {
	const rest = `
  - {during: 100ms..200ms, cut: {from: n1, messages: AppendEntries}}
  - {at: 100ms, timeout: n1}
  - {during: 190ms..1s, crash: n1}
  - {at: 200ms, timeout: n2}
  - {at: 300ms, timeout: n3}
  - {during: 1500ms..1600ms, crash: n1}`
	for kept, first := range []string{"", "\n  - {at: 0s, timeout: n2}"} {
		for _, blocking := range []bool{false, true} {
			var found []int
			var durable raftdef.Index
			var atRejection []raftdef.Index
			o := wrapped(smallStepped{Blocking: blocking}, func(r *small.Raft, h *subject.Host) smallCore {
				if h.ID == 1 && h.Found.Term > 0 {
					found = append(found, len(h.Found.Entries))
				}
				return shortening{r, h, &durable, &atRejection}
			})
			r := scenariotest.Play(t, "duration: 2s\nnetwork: {latency: 1ms}\ntimeline:"+first+rest, o)
			require.Equal(t, "progress/follower-behind", r.ID, "the only bug is the leader's: %s", r.Line())
			require.Equal(t, []int{kept + 1, kept}, found[:2])
			require.EqualValues(t, kept, slices.Max(atRejection))
		}
	}
}

func TestTruncationOfCommittedEntries(t *testing.T) {
	r := playSpoiled(t, func(out *smallReady) {
		out.Entries = nil
		out.Truncate(0)
	}, false)
	require.Contains(t, r.Detail, "never exceeds the last index")
}

func TestDecreasingTermsAreReportedBeforeTheDisk(t *testing.T) {
	r := playSpoiled(t, func(out *smallReady) {
		out.Entries = []raftdef.Entry{{Index: out.Commit + 1, Term: out.Term - 1}}
	}, false)
	require.Equal(t, scenarios.Violation, r.Verdict)
	require.Equal(t, "monotonic/entry-terms-decrease", r.ID, r.Line())
	former := triage.FormerSymptoms(triage.SymptomOf(&r))
	require.Len(t, former, 1)
	require.Equal(t, "halt", former[0].Code)
	const released = `^wal: save refused: entry \d+ is of term \d+, the one before it of term \d+$`
	require.Regexp(t, released, former[0].Fields.Reason)
}
