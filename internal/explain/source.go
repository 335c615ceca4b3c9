package explain

import (
	"slices"

	"raftsim/internal/explain/recording"
	"raftsim/internal/explain/where"
)

// Where returns the source lines of the failure that x explains. The first call repeats the run up to three times.
func (p *Replay) Where(x *Explanation) *where.Report {
	if p.where == nil {
		p.where = where.Unavailable(&p.o)
	}
	if p.where == nil {
		p.where = p.repeatable(p.recording()).OfFailure(&x.Diagnosis)
	}
	return p.where
}

// WhereAt returns the source lines of the step that an event belongs to.
func (p *Replay) WhereAt(event uint64) *where.Report {
	if report := where.Unavailable(&p.o); report != nil {
		return report
	}
	to := min(event, p.result.Events) + recordedAfter
	recorder := recording.NewRecorder(recording.Keep{From: to - min(to, mostRecorded), To: to})
	p.run(recorder.Listen(p.o))
	return p.repeatable(&recorder.Run).OfEvent(event)
}

func (p *Replay) repeatable(r *recording.Run) *where.Run {
	dirs := append(slices.Clone(p.SourceDirs), ".")
	return &where.Run{Recording: r, Result: p.result, Options: p.o, Repeat: p.run, Dirs: dirs, Losses: p.compared}
}
