package compaction

import (
	"cmp"
	"encoding/json"
	"fmt"
	"sync"

	"raftsim/internal/engine/verdict"
	"raftsim/internal/generate/cases"
	"raftsim/internal/generate/faultmodel"
	"raftsim/internal/model/capability"
	"raftsim/scenarios/subject"
)

// trials maps each [trial] of this process to its *[slot].
var trials sync.Map

// trial identifies a subject by its declared capabilities, which its copies with observers share.
type trial struct {
	subject *capability.Set
	name    string
}

// slot holds the outcome of a trial once a run has completed it.
type slot struct {
	mu      sync.Mutex
	outcome *outcome
}

// fill returns the outcome, and calls try if there is none yet. If try returns nil, the next caller tries again.
func (s *slot) fill(try func() *outcome) outcome {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.outcome == nil {
		s.outcome = try()
	}
	return *cmp.Or(s.outcome, &outcome{})
}

// tryOnce tries a load, unless this process or an earlier command has. A canceled run yields the zero outcome.
func tryOnce(under *subject.Subject, l cases.SnapshotLoad, faults faultmodel.Selection, canceled func() error) outcome {
	name := fmt.Sprint("snapshot load ", l.SnapshotLoad, faults.Suffix())
	s, _ := trials.LoadOrStore(trial{under.Declared, name}, &slot{})
	return s.(*slot).fill(func() *outcome {
		o, memo := &outcome{}, under.Capabilities().Memo
		if memo != nil {
			if data, found := memo.Load(name); found && json.Unmarshal(data, o) == nil {
				return o
			}
		}
		o.Sighting, o.Failed = verdict.TryLoad(l.Probe(under, faults), under, canceled)
		if canceled != nil && canceled() != nil {
			return nil
		}
		// A failure may be due to this machine, such as a lack of memory.
		if data, err := json.Marshal(o); err == nil && memo != nil && !o.Failed {
			_ = memo.Store(name, data) // without the entry, the next command repeats the run
		}
		return o
	})
}
