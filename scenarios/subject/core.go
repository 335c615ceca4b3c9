package subject

import (
	"raftsim/checker"
	"raftsim/internal/model/inspect"
	"raftsim/raft/kv"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
)

// stored is a process with the shipped store.
type stored interface{ Store() *kv.Store }

// coreView looks at the shipped core. Nearly all that such a node shows is how far its log has come, so little else is looked at.
type coreView struct {
	inspect.Cursor
	// log is Core, converted once.
	log entryReader
	// incarnation is constant, and is read too often for a dynamic call.
	incarnation raftdef.Incarnation
	store       *kv.Store
	parts       parts
}

func newCoreView(p nodeenv.Process, core inspect.Core) *coreView {
	v := &coreView{Cursor: inspect.Cursor{Core: core}, log: core, incarnation: core.Incarnation()}
	if s, ok := p.(stored); ok {
		v.store = s.Store()
	}
	return v
}

func (v *coreView) Shows() Shown                     { return ShowsAll }
func (v *coreView) Incarnation() raftdef.Incarnation { return v.incarnation }
func (v *coreView) Leader() (raftdef.NodeID, bool)   { return v.Core.Leader(), true }

func (v *coreView) Store() (uint64, func() []byte) {
	if v.store == nil {
		return 0, nil
	}
	return v.store.Digest(), v.store.Bytes
}

func (v *coreView) News(s *raftdef.Status, o *checker.Observation) News {
	still, steady := v.Poll(s, o.Configuration)
	switch {
	case still:
		return Nothing
	case !steady || v.incarnation != o.Incarnation:
		return Anything
	}
	return Progress
}

func (v *coreView) Show(news News, s *raftdef.Status, o *checker.Observation) {
	if news == Anything {
		v.all(s, o)
	} else {
		v.ProgressTo(s)
		o.LastIndex, o.Commit, o.Applied, o.DurableIndex = s.LastIndex, s.Commit, s.Applied, s.DurableIndex
	}
	if v.Changed == 0 {
		o.Changed, o.Suffix = 0, nil
		return
	}
	o.Changed = max(v.Changed, o.Base+1) // what was written may have been compacted since
	o.Suffix = v.parts.join(v.log, o.Changed, o.LastIndex)
}

// all sets o field by field: a struct made elsewhere and copied there would be copied in wider words than it was written in, which
// makes the processor wait.
func (v *coreView) all(s *raftdef.Status, o *checker.Observation) {
	v.StatusTo(s)
	o.Incarnation = v.incarnation
	o.Role, o.Term, o.Vote = s.Role, s.Term, s.Vote
	o.Base, o.BaseTerm, o.LastIndex = s.Base, s.BaseTerm, s.LastIndex
	o.Configuration, o.ConfigurationIndex = v.Core.Configuration(), s.ConfigurationIndex
	o.DurableIndex, o.DurableTerm, o.DurableVote = s.DurableIndex, s.DurableHard.Term, s.DurableHard.Vote
	o.Commit, o.Applied = s.Commit, s.Applied
}
