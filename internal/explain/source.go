package explain

import (
	"raftsim/internal/explain/recording"
	"raftsim/internal/explain/where"
)

// Where returns the source lines of the failure that x explains. It repeats the run. dirs are searched for the text.
func (p *Replay) Where(x *Explanation, dirs ...string) *where.Report {
	if report := where.Unavailable(&p.o); report != nil {
		return report
	}
	return p.repeatable(p.recording(), dirs).OfFailure(&x.Diagnosis)
}

// WhereAt returns the source lines of the step that an event belongs to.
func (p *Replay) WhereAt(event uint64, dirs ...string) *where.Report {
	if report := where.Unavailable(&p.o); report != nil {
		return report
	}
	to := min(event, p.result.Events) + recordedAfter
	recorder := recording.NewRecorder(recording.Keep{From: to - min(to, mostRecorded), To: to})
	p.run(recorder.Listen(p.o))
	return p.repeatable(&recorder.Run, dirs).OfEvent(event)
}

func (p *Replay) repeatable(r *recording.Run, dirs []string) *where.Run {
	return &where.Run{Recording: r, Result: p.result, Options: p.o, Repeat: p.run, Dirs: dirs}
}
