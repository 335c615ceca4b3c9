package observe

import (
	"cmp"
	"fmt"
	"time"

	"raftsim/internal/util/quorums"
	"raftsim/raft/raftdef"
)

// This file applies the declaration of a variant of Raft to the checks.

// departures records the declared departures that have taken effect in a run.
type departures struct {
	quorums, timers bool
	// longest is the longest election timeout that a node has declared beyond its configured one, or 0.
	longest time.Duration
}

// declare passes the variant to the checker and the members.
func (w *Watch) declare() (err error) {
	v := w.Variant
	if v == nil {
		return nil
	}
	if err := w.check.Declare(*v, w.Knobs); err != nil || v.Quorums == nil {
		return err
	}
	w.Members.sizes, err = quorums.New(func(voters int) (int, int) { return v.Quorums(voters, w.Knobs) })
	w.noteQuorums()
	return err
}

func (w *Watch) noteQuorums() {
	w.departures.quorums = w.departures.quorums || w.Members.sizes.Departs(len(w.Members.Configuration.Voters))
}

// Quorums returns the quorum sizes of a run.
func Quorums(w *Watch) *quorums.Table { return w.Members.sizes }

// OtherQuorums reports whether a run has had declared quorums other than majorities.
func OtherQuorums(w *Watch) bool { return w.departures.quorums }

// OtherTimers reports whether a node has declared other ranges for its timers than the configured ones.
func OtherTimers(w *Watch) bool { return w.departures.timers }

// LongestDeclared returns the longest election timeout that a node has declared beyond its configured one, or 0.
func LongestDeclared(w *Watch) time.Duration { return w.departures.longest }

// declaredTimers returns the function that asks the variant for a node's ranges, or nil if it declares none.
func (w *Watch) declaredTimers(n *Node, configured raftdef.Timeouts) func() raftdef.Timeouts {
	if w.Variant == nil || w.Variant.Timers == nil {
		return nil
	}
	var core any = w.world.Process(n.ID)
	if n.cursor != nil {
		core = n.cursor.Core
	}
	if wrapper, ok := core.(interface{ UnwrapCore() any }); ok {
		core = wrapper.UnwrapCore()
	}
	return func() raftdef.Timeouts {
		t, err := askTimers(w.Variant, core, configured)
		if err != nil {
			w.Fault(fmt.Sprintf("the variant %s: for %v, its Timers %v", w.Variant.Name, n.ID, err))
			return configured
		}
		d := &w.departures
		d.timers = d.timers || t != configured
		if t.ElectionMax > configured.ElectionMax && t.ElectionMax != raftdef.Never {
			d.longest = max(d.longest, t.ElectionMax)
		}
		return t
	}
}

func askTimers(v *raftdef.Variant, core any, configured raftdef.Timeouts) (t raftdef.Timeouts, err error) {
	defer func() {
		if value := recover(); value != nil {
			err = fmt.Errorf("panicked: %v", value)
		}
	}()
	t = v.Timers(core, configured)
	if t.ElectionMin < 0 || t.ElectionMax < t.ElectionMin || t.Heartbeat <= 0 {
		err = fmt.Errorf("returned %+v; want 0 <= ElectionMin <= ElectionMax and a positive Heartbeat", t)
	}
	return t, err
}

// BrokenWaiver returns a clause that the run has broken and the variant waives, or "".
func BrokenWaiver(w *Watch) string { return cmp.Or(w.check.BrokenWaiver(), w.brokenWaiver) }
