package compaction

import (
	"encoding/json"
	"fmt"
	"sync"

	"raftsim/internal/engine/verdict"
	"raftsim/internal/generate/cases"
	"raftsim/internal/generate/faultmodel"
	"raftsim/internal/model/capability"
	"raftsim/scenarios/subject"
)

// trials maps each [trial] of this process to a func() outcome that runs it once.
var trials sync.Map

// trial identifies a subject by its declared capabilities, which its copies with observers share.
type trial struct {
	subject *capability.Set
	name    string
}

// tryOnce tries a load, unless this process or an earlier command has.
func tryOnce(under *subject.Subject, load cases.SnapshotLoad, faults faultmodel.Selection) outcome {
	name := fmt.Sprint("snapshot load ", load.SnapshotLoad, faults.Suffix())
	run, _ := trials.LoadOrStore(trial{under.Declared, name}, sync.OnceValue(func() (o outcome) {
		memo := under.Capabilities().Memo
		if memo != nil {
			if data, found := memo.Load(name); found && json.Unmarshal(data, &o) == nil {
				return o
			}
		}
		o.Sighting, o.Failed = verdict.TryLoad(load.Probe(under, faults), under)
		// A failure may be due to this machine, such as a lack of memory.
		if data, err := json.Marshal(o); err == nil && memo != nil && !o.Failed {
			_ = memo.Store(name, data) // without the entry, the next command repeats the run
		}
		return o
	}))
	return run.(func() outcome)()
}
