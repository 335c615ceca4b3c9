package explain

import (
	"raftsim/internal/engine/verdict"
	"raftsim/internal/explain/narrative"
	"raftsim/internal/explain/recording"
	"raftsim/internal/failure"
	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// recordedBefore is the number of events before the onset that a long recording keeps.
const recordedBefore = mostRecorded / 6

// newRecorder returns a recorder and the options of its run. A stall is recorded around its onset instead of its end.
func (p *Replay) newRecorder() (*recording.Recorder, verdict.Options) {
	result, o := p.result, p.o
	if f := result.Finding; f == nil || !narrative.IsStall(failure.Lookup(f.Property, f.Code)) {
		r := recording.NewRecorder(p.keep())
		if f != nil && narrative.IsWait(f.Code) {
			recording.KeepDeliveries(r)
		}
		return r, r.Listen(o)
	}
	stop := result.RepeatsFrom
	stops := stop > 0 && stop < result.At
	if stops {
		o.StopAt = stop
	}
	r := recording.NewRecorder(p.keepOnset(o))
	recording.KeepDeliveries(r)
	if stops {
		return r, recording.ListenUntil(r, o, stop, result.Events)
	}
	return r, r.Listen(o)
}

// keepOnset selects the events around the onset of a run that has too many. It repeats the run to find them.
func (p *Replay) keepOnset(o verdict.Options) recording.Keep {
	if p.result.Events <= mostRecorded {
		return recording.Keep{}
	}
	if f := &p.result.Fields; p.result.Property == script.TimingHolds && f.To > 0 {
		middle := p.eventAt(failure.Midpoint(f))
		from := middle - min(middle, mostRecorded/2)
		return recording.Keep{From: from, To: from + mostRecorded}
	}
	type mark struct {
		commit raftdef.Index
		event  uint64
	}
	var marks [sim.MaxNodes + 1]mark
	onset, fields := uint64(0), &p.result.Fields
	o.Each = func(r *verdict.Run, e *sim.Event) {
		const eachLook = 256
		if e.ID%eachLook != 0 {
			return
		}
		onset = uint64(e.ID)
		for _, n := range r.Watch().Running() {
			if commit := r.Watch().Status(n).Commit; commit != marks[n.ID].commit {
				marks[n.ID] = mark{commit, uint64(e.ID)}
			}
			if fields.Stall != failure.StallBehind || fields.Node == n.ID {
				onset = min(onset, marks[n.ID].event)
			}
		}
	}
	events := p.run(o).Events
	to := max(min(onset+mostRecorded-recordedBefore, events), mostRecorded)
	return recording.Keep{From: to - mostRecorded, To: to}
}
