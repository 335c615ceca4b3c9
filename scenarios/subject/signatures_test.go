package subject_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/engine/probe"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
	"raftsim/scenarios/subjects/small"
)

// mistyped has a correct Compact, and a TransferLeader with a result.
type mistyped struct{ subject.Core[*small.Message] }

func (mistyped) TransferLeader(uint64) error { return nil }
func (mistyped) Compact(raftdef.Index) error { return nil }

func TestAdviceFitsTheMethodsOfACore(t *testing.T) {
	with := func(core subject.Core[*small.Message]) *subject.Subject {
		newCore := func(*subject.Host) (subject.Core[*small.Message], error) { return core, nil }
		return subject.Stepped[*small.Message]{Name: "small", New: newCore}.Subject()
	}
	has, lacks := with(mistyped{}), with(unexplained{})
	require.Contains(t, has.WhyLacks(subject.Transfer), "is a func(uint64) error, and must be a func(uint64))")
	require.NotContains(t, lacks.WhyLacks(subject.Transfer), "func")
	require.NotContains(t, probe.SnapshotRemedy(has.Capabilities()), "Compact")
	require.Contains(t, probe.SnapshotRemedy(lacks.Capabilities()), "the method Compact")
}
