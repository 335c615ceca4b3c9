package replay

import (
	"strings"
	"time"

	"raftsim/internal/cli/console"
	"raftsim/internal/cli/load"
	"raftsim/internal/cli/render"
	"raftsim/internal/engine/observe"
	"raftsim/internal/explain/narrative"
	"raftsim/internal/explain/where"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
	"raftsim/sim"
)

// Record is the output of replay --json.
type Record struct {
	render.Record
	replayDetails
}

// replayDetails are the fields that replay adds to the record of a run.
type replayDetails struct {
	Explanation *explanationRecord `json:"explanation,omitempty"`
	Where       *where.Report      `json:"where,omitempty"`
	Odds        *oddsRecord        `json:"odds,omitempty"`
	Log         []logRecord        `json:"log,omitempty"`
	Trace       []eventRecord      `json:"trace,omitempty"`
	State       *stateRecord       `json:"state,omitempty"`
	Recorded    *load.Recovery     `json:"recorded,omitempty"`
}

type explanationRecord struct {
	Summary  string              `json:"summary"`
	Cause    narrative.Diagnosis `json:"cause"`
	Steps    []stepRecord        `json:"steps,omitempty"`
	Sections []sectionRecord     `json:"sections,omitempty"`
}

type stepRecord struct {
	Event uint64  `json:"event"`
	AtS   float64 `json:"at_s"`
	Text  string  `json:"text"`
}

type sectionRecord struct {
	Title string   `json:"title"`
	Lines []string `json:"lines"`
}

type logRecord struct {
	AtS float64 `json:"at_s"`
	// Node is 0 for the scenario's own lines.
	Node raftdef.NodeID `json:"node"`
	Text string         `json:"text"`
}

type eventRecord struct {
	Event uint64         `json:"event"`
	AtS   float64        `json:"at_s"`
	Cause uint64         `json:"cause,omitempty"`
	Node  raftdef.NodeID `json:"node,omitempty"`
	From  raftdef.NodeID `json:"from,omitempty"`
	Text  string         `json:"text"`
}

type stateRecord struct {
	Event uint64               `json:"event"`
	AtS   float64              `json:"at_s"`
	Nodes []observe.NodeReport `json:"nodes"`
}

// newExplanationRecord returns nil for a run without an explanation.
func newExplanationRecord(x *scenarios.Explanation) *explanationRecord {
	if x.Summary == "" {
		return nil
	}
	r := &explanationRecord{Summary: x.Summary, Cause: x.Diagnosis}
	for _, line := range x.Lines {
		r.Steps = append(r.Steps, stepRecord{line.Event, line.At.Seconds(), line.Text})
	}
	for _, section := range x.Sections() {
		r.Sections = append(r.Sections, sectionRecord{section.Title, section.Lines})
	}
	return r
}

// collect returns options that store what --log, --trace, --at and --event would print.
func (d *replayDetails) collect(f *replayFlags, o scenarios.Options) scenarios.Options {
	if f.log.wanted() {
		o.Log = func(at time.Duration, id raftdef.NodeID, line string) {
			if f.log.all || !strings.Contains(line, appends) {
				d.Log = append(d.Log, logRecord{at.Seconds(), id, line})
			}
		}
	}
	if f.trace {
		o.Trace = func(e *sim.Event) {
			d.Trace = append(d.Trace, eventRecord{
				uint64(e.ID), e.At.Seconds(), uint64(e.Cause), e.Node, e.From, scenarios.TraceLine(e),
			})
		}
	}
	if f.stops() {
		o.AtEnd = func(r *scenarios.Run) {
			d.State = &stateRecord{Event: uint64(r.Event()), AtS: r.World().Now().Seconds()}
			for _, v := range r.Nodes() {
				d.State.Nodes = append(d.State.Nodes, observe.ReportOf(v))
			}
		}
	}
	return o
}

// printJSON prints the record of a run, with the details that were collected while it ran.
func (f *replayFlags) printJSON(
	s console.Streams, file scenarios.File, r *scenarios.Result, again *scenarios.Replay, d replayDetails,
) error {
	var x *scenarios.Explanation
	if r.Verdict != scenarios.Error && again.Violated() {
		addNeeds(s, again, file, r, f.options)
		x = new(again.Explain())
		d.Explanation = newExplanationRecord(x)
	}
	if r.Verdict != scenarios.Error {
		d.Where = f.source.record(s, again, x)
	}
	d.Odds = newOddsRecord(findOdds(s, again, f.odds))
	return s.PrintJSON(Record{render.RecordOf(s, file, r, &f.mutant, nil), d})
}
