package console

import (
	"cmp"
	"fmt"
	"time"

	"raftsim/internal/util/phrase"
)

// slowRun is the age from which the progress line shows how long a run has taken.
const slowRun = 3 * time.Second

// Progress tells on stderr how far a sweep is.
type Progress struct {
	*Pulse
	total, done, bad uint64
	// what is being played.
	what string
	// stage is set if the runs are planned in stages. expected then estimates their final number.
	stage    string
	expected uint64
}

// NewProgress starts a progress line for a number of runs.
func NewProgress(s Streams, total uint64) *Progress {
	p := &Progress{Pulse: &Pulse{s: s}, total: total}
	p.start(p.text)
	return p
}

// Step counts a finished run, and prints what there is to say of it.
func (p *Progress) Step(what string, bad bool) {
	p.Update(func() {
		p.what = what
		p.done++
		if bad {
			p.bad++
		}
	})
}

// SetTotal changes the number of runs that are planned.
func (p *Progress) SetTotal(runs uint64) { p.Update(func() { p.total = runs }) }

// SetStage shows a stage in place of the planned runs, whose number keeps growing. expected covers all stages.
func (p *Progress) SetStage(stage, stages int, expected uint64) {
	p.Update(func() { p.stage, p.expected = fmt.Sprintf("stage %d of %d", stage, stages), expected })
}

// Incomplete reports whether a planned run has not been counted.
func (p *Progress) Incomplete() bool { return p.done < p.total }

func (p *Progress) text() string {
	text := fmt.Sprintf("%d of %s", p.done, phrase.Count(p.total, "run"))
	if p.stage != "" {
		text = p.stage + ", " + phrase.Count(p.done, "run")
	} else if p.total == 0 {
		text = "starting"
	}
	if p.bad > 0 {
		text += fmt.Sprintf(", %d failed", p.bad)
	}
	running, age := p.s.Activity.Slowest()
	if age >= slowRun { // the finished runs say nothing about the time that it needs
		return fmt.Sprintf("%s: %s for %v", text, running, age.Round(time.Second))
	}
	if took := time.Since(p.begun); p.done > 0 {
		left := time.Duration(float64(took) / float64(p.done) * float64(max(p.total, p.expected, p.done)-p.done))
		if left >= 2*time.Second {
			text += ", about " + Roughly(left) + " left"
		}
	}
	if what := cmp.Or(running, p.what); what != "" {
		text += ": " + what
	}
	return text
}

// Took says how much was done, and in what time.
func (p *Progress) Took(interrupted bool) string {
	done := phrase.Count(p.done, "run")
	if interrupted && p.stage != "" { // the later stages have not been planned
		return fmt.Sprintf("interrupted after %s in %.1fs, in %s", done, time.Since(p.begun).Seconds(), p.stage)
	}
	if p.Incomplete() {
		done = fmt.Sprintf("%d of %s", p.done, phrase.Count(p.total, "run"))
	}
	if interrupted {
		done = "interrupted after " + done
	}
	return fmt.Sprintf("%s in %.1fs", done, time.Since(p.begun).Seconds())
}

// Roughly writes a time in words, with one unit: "40 seconds", "3 minutes", "43 hours".
func Roughly(d time.Duration) string {
	switch {
	case d < 2*time.Minute:
		return phrase.Count(uint64(d.Seconds()+0.5), "second")
	case d < 2*time.Hour:
		return phrase.Count(uint64(d.Minutes()+0.5), "minute")
	case d < 72*time.Hour:
		return phrase.Count(uint64(d.Hours()+0.5), "hour")
	}
	return phrase.Count(uint64(d.Hours()/24+0.5), "day")
}
