// Package report renders a recorded run as one self-contained HTML file. The browser code is in page/.
package report

import (
	"embed"
	"errors"
	"html/template"
	"io"
	"regexp"
	"strings"
	"time"

	"raftsim/checker"
	"raftsim/internal/explain/figure"
	"raftsim/internal/explain/narrative"
	"raftsim/internal/explain/recording"
	"raftsim/internal/explain/where"
	"raftsim/internal/explain/words"
)

// Page holds the report's content other than the recording.
type Page struct {
	// Title names the run, and About is the scenario's description.
	Title, About string
	Seed         uint64
	// Services names the services of n1, n2 and so on, or is nil.
	Services []string
	// Headline states the outcome; a trailing parenthesis is set in smaller type. Failed reports a violation, even an
	// expected one.
	Headline string
	Failed   bool
	// Verdict and Line are the verdict and its one-line description, exactly as the terminal prints them. An empty
	// Verdict is derived from Failed.
	Verdict, Line string
	// Passed, NotChecked and NotExercised say what the verdict covers.
	Passed, NotChecked, NotExercised []string
	// Warnings names the settings without effect, and suspicious events.
	Warnings []string
	// Sections are the parts of the explanation other than its steps.
	Sections []narrative.Section
	// Figure is the picture of the contradiction, or nil.
	Figure *figure.Figure
	// Where holds the source lines of the failure, or is nil.
	Where *where.Report
	// Rule states the Raft rule that was broken, or is "".
	Rule string
	// Property and Detail are the check that failed and what it saw, "" where none did.
	Property, Detail string
	// Event is where the violation was detected, or 0 if that was after the run.
	Event uint64
	// Index is the log index involved, or 0.
	Index uint64
	// Events and Virtual are how many events the run had and how long it took.
	Events  uint64
	Virtual time.Duration
	// Commands lists suggested follow-up commands.
	Commands []Command
	// Source is the scenario's text.
	Source string
	// Steps is the narrative. If it is empty, the report shows elections, faults and the path of one write.
	Steps []narrative.Step
	// Odds names the event that raised the odds most, or is "". Chances counts the failures among Futures
	// continuations at each branch point.
	Odds    string
	Futures int
	Chances []Chance
	// Operations is the client history, and Contradicting its non-linearizable part.
	Operations, Contradicting []checker.Operation

	// marksOutage is set if Event is the middle of an outage.
	marksOutage bool
	// outage is the argument of [ShowOutage].
	outage *narrative.Outage
}

// Chance counts the failing continuations that branch after an event.
type Chance struct {
	Event  uint64
	Failed int
}

// Command is a command line and what it does.
type Command struct{ Does, Line string }

//go:embed page
var files embed.FS

// scripts are the parts of the page's program, in the order in which they need each other.
var scripts = []string{"model.js", "axis.js", "timers.js", "draw.js", "panel.js", "logs.js", "main.js"}

// Write writes the page of a run that was recorded.
func Write(w io.Writer, r *recording.Run, p *Page) error {
	if len(r.Events) == 0 {
		return errors.New("cannot write a report: the run has no events")
	}
	filled := *p
	p = &filled
	if p.Figure != nil && p.Figure.History != nil { // the timeline highlights the same operations
		p.Contradicting = nil
		for _, bar := range p.Figure.History.Bars {
			p.Contradicting = append(p.Contradicting, bar.Operation)
		}
	}
	p.Steps = MergeRepeats(p.Steps, p.Event)
	if len(p.Steps) == 0 {
		p.Steps = milestones(r)
	}
	if len(p.Steps) > 0 {
		markOutageEnd(r, p)
	}
	if p.Verdict == "" {
		p.Verdict, p.Line = "pass", p.Property+": "+p.Detail
		if p.Failed {
			p.Verdict = "violation"
		}
	}
	said := words.Unreferenced(p.Headline)
	reference := strings.TrimSpace(p.Headline[len(said):])
	steps := noted(p.Steps)
	data, err := encode(r, p, steps)
	if err != nil {
		return err
	}
	var program strings.Builder
	for _, name := range scripts {
		program.Write(part(name))
	}
	page, err := template.New("page.html").Funcs(template.FuncMap{"code": withCode}).
		ParseFS(files, "page/page.html", "page/figure.html")
	if err != nil {
		return err
	}
	said, cause, _ := strings.Cut(said, "; ")
	return page.Execute(w, struct {
		*Page
		Style  template.CSS
		Script template.JS
		Data   template.JS
		Left   uint64
		// Said is the headline's first clause, Cause the rest, and Reference its section of the paper.
		Said, Cause, Reference string
		Told                   []step
		Run                    *recording.Run
		Outage                 *outageFigure
	}{
		p, template.CSS(append(part("page.css"), part("figure.css")...)), template.JS(program.String()), template.JS(data),
		leftOut(r), capital(said), capital(cause), reference, steps, r, drawOutage(r, p.outage),
	})
}

var backticked = regexp.MustCompile("`([^`]+)`")

// withCode escapes a text, and sets its parts in backticks as code.
func withCode(text string) template.HTML {
	return template.HTML(backticked.ReplaceAllString(template.HTMLEscapeString(text), "<code>$1</code>"))
}

// step is a step of the story: what happened, and what there is to know about it.
type step struct {
	Text  string
	Notes []string
}

// noted parts what happened from what there is to know about it.
func noted(steps []narrative.Step) []step {
	var all []step
	for _, s := range steps {
		all = append(all, step{strings.TrimSuffix(s.Text, "; "+strings.Join(s.Notes, "; ")), s.Notes})
	}
	return all
}

// startsWithName matches a text that starts with a node or with the file of an expectation, whose case must not change.
var startsWithName = regexp.MustCompile(`^(n\d|.+:\d+: expected )`)

func capital(text string) string {
	if text == "" || text[0] < 'a' || text[0] > 'z' || startsWithName.MatchString(text) {
		return text
	}
	return strings.ToUpper(text[:1]) + text[1:]
}

// leftOut is how many events of the run the page does not have.
func leftOut(r *recording.Run) uint64 {
	seen := uint64(0)
	last := uint64(0)
	for i := range r.Events {
		if e := &r.Events[i]; e.Kind != recording.Gap && e.ID != last {
			seen, last = seen+1, e.ID
		}
	}
	return r.Last - min(seen, r.Last)
}

func part(name string) []byte {
	text, err := files.ReadFile("page/" + name)
	if err != nil {
		panic(err) // it is in the program
	}
	return text
}
