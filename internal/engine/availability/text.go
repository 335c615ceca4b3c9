package availability

import (
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"raftsim/internal/failure"
	"raftsim/internal/util/phrase"
)

// Clauses describes the summary. No threshold changes a figure: one is left out only if it is zero, or if another
// clause has about the same.
func (s *Summary) Clauses() []string {
	f := &s.Worst
	if *f == (Figures{}) {
		return append([]string{s.longestWait()}, s.members()...)
	}
	leaders, losses := s.leaders(), append(s.losses(), s.members()...)
	// A cluster without any incident takes one line, so its short waits come without their times.
	brief := len(leaders)+len(losses) == 0 && max(f.Downtime.Value, f.Unread.Value) < time.Second
	clauses := slices.Concat(leaders, s.requests(brief), losses)
	first := f.FirstLeader
	if first.Open {
		return slices.Insert(clauses, 0, "no leader in "+length(first.Value)+s.note(first.Seed))
	}
	if len(clauses) == 0 {
		clauses = []string{"always a leader"}
	}
	if first.Value > 0 { // this comes first, because the other figures leave out the time before
		clauses[0] = fmt.Sprintf("first leader %s %s, then %s", s.bound("at", "by"), Moment(first.Value), clauses[0])
	}
	return clauses
}

func (s *Summary) String() string { return strings.Join(s.Clauses(), "; ") }

// Lines joins the clauses of a summary into lines of up to width characters, and breaks no clause. name, unless it is
// "", precedes the first.
func Lines(s *Summary, name string, width int) []string {
	clauses := s.Clauses()
	lines := []string{clauses[0]}
	if name != "" {
		lines[0] = name + ": " + lines[0]
	}
	for _, clause := range clauses[1:] {
		last := &lines[len(lines)-1]
		if longer := *last + "; " + clause; utf8.RuneCountInString(longer) <= width {
			*last = longer
		} else {
			lines = append(lines, clause)
		}
	}
	return lines
}

// longestWait describes a summary without figures: that of an older release, or of a run that has shown nothing.
func (s *Summary) longestWait() string {
	w := s.Longest
	if w.Length == 0 {
		return "not measured, because the nodes show no roles and no client has sent a request"
	}
	return fmt.Sprintf("longest without a %s %s%s", w.Service, length(w.Length), s.note(w.Seed, "from "+Moment(w.Start)))
}

// bound chooses the words before a figure without a seed: exact for one run, and an upper bound for several.
func (s *Summary) bound(one, several string) string {
	if s.Runs > 1 {
		return several
	}
	return one
}

func (s *Summary) leaders() (clauses []string) {
	if f := s.Worst.Leaderless; f.Value > 0 {
		text := fmt.Sprintf("no leader for %s of %s", length(f.Value), length(f.Of))
		if f.Open {
			text += ", and none at the end"
		}
		clauses = append(clauses, text+s.note(f.Seed))
	}
	if r := s.Leaders; r != nil && r.Max > 1 {
		clauses = append(clauses, fmt.Sprintf("%s%d elections in all", s.bound("", "up to "), r.Max))
	}
	return clauses
}

func (s *Summary) requests(brief bool) (clauses []string) {
	f := &s.Worst
	without := func(what string, wait Figure[time.Duration]) {
		text := fmt.Sprintf("longest without a %s %s", what, length(wait.Value))
		if !brief {
			text += s.when(wait)
		}
		clauses = append(clauses, text)
	}
	if f.Downtime.Value > 0 {
		without("write", f.Downtime)
	}
	if f.Unread.Value > 2*f.Downtime.Value {
		without("read", f.Unread)
	}
	if s.Answered == 0 && s.Requests > 0 {
		clauses = append(clauses, "no request answered")
	} else if f.LatencyMax.Value > 0 {
		median := s.bound("", "up to ") + length(f.LatencyP50.Value)
		clauses = append(clauses, fmt.Sprintf("slowest request %s (median %s)", length(f.LatencyMax.Value), median))
	}
	return clauses
}

// losses describes the requests that were not served.
func (s *Summary) losses() (clauses []string) {
	f := &s.Worst
	if a := f.Abandoned; a.Value > 0 {
		clauses = append(clauses, fmt.Sprintf("%s requests given up%s", part(a), s.note(a.Seed)))
	}
	if u := f.Unserved; u.Value > 2*max(f.Downtime.Value, f.Unread.Value) && u.Value > f.LatencyMax.Value {
		clauses = append(clauses, fmt.Sprintf("client %s got no answer for %s%s", u.Name, length(u.Value), s.when(u)))
	}
	if s.Refused > 0 {
		clauses = append(clauses, part(Figure[uint64]{Value: s.Refused, Of: s.Requests})+" requests refused in all")
	}
	return clauses
}

func (s *Summary) members() (clauses []string) {
	furthest, atEnd := s.Worst.Behind, s.Worst.EndsBehind
	if furthest.Value > atEnd.Value {
		text := fmt.Sprintf("%s was %s entries behind at %s", furthest.Name, part(furthest), Moment(furthest.At))
		if !furthest.Open {
			text += ", and caught up"
		}
		clauses = append(clauses, text+s.note(furthest.Seed))
	}
	if atEnd.Value > 0 {
		clauses = append(clauses, fmt.Sprintf("%s ended %s entries behind%s", atEnd.Name, part(atEnd), s.note(atEnd.Seed)))
	}
	if d := s.Down; len(d.Nodes) > 0 {
		clauses = append(clauses, failure.List(d.Nodes)+" ended out of service"+s.note(d.Seed))
	}
	return clauses
}

// when places a wait in its run.
func (s *Summary) when(wait Figure[time.Duration]) string {
	if wait.Open {
		return s.note(wait.Seed, "from "+Moment(wait.At)+" to the end or beyond")
	}
	return s.note(wait.Seed, "from "+Moment(wait.At))
}

// note puts details into parentheses, with the seed if the summary has several runs.
func (s *Summary) note(seed uint64, details ...string) string {
	if s.Runs > 1 {
		details = append(details, fmt.Sprintf("seed %d", seed))
	}
	if len(details) == 0 {
		return ""
	}
	return " (" + strings.Join(details, ", ") + ")"
}

func part(f Figure[uint64]) string { return phrase.Grouped(f.Value) + " of " + phrase.Grouped(f.Of) }

// Moment formats a point in time, so that it cannot be read as a duration.
func Moment(t time.Duration) string { return "t=" + length(t) }

// length formats a duration with about three digits, as sweep does, and with seconds instead of minutes.
func length(d time.Duration) string {
	switch {
	case d >= time.Minute:
		return fmt.Sprintf("%ds", d.Round(time.Second)/time.Second)
	case d >= 10*time.Second:
		return d.Round(100 * time.Millisecond).String()
	case d >= time.Second:
		return d.Round(10 * time.Millisecond).String()
	case d >= time.Millisecond:
		return d.Round(time.Millisecond).String()
	}
	return d.Round(time.Microsecond).String()
}

// Remedy names the expectation that makes the outages intended, and that holds in each of so many passing runs.
func (o *Outage) Remedy(passed uint64) string {
	return "if that is intended, expect " + o.Expectation(passed)
}

// Expectation returns the item of `expect` that [Outage.Remedy] names.
func (o *Outage) Expectation(passed uint64) string {
	unit := time.Millisecond
	for unit*100 <= o.To-o.From {
		unit *= 10
	}
	from := (o.From + unit - 1).Truncate(unit)
	switch {
	case o.Runs < passed || from >= o.To: // only liveness also accepts the runs without the outage
	case o.has(Leader): // unlike `leader: none`, this needs no running node
		return fmt.Sprintf(`{first_leader: ">= %v"}`, o.To)
	case o.has(Commits):
		return fmt.Sprintf("{during: %v..%v, commits: 0}", from, o.To)
	case o.has(Writes):
		return fmt.Sprintf(`{during: %v..%v, downtime: ">= %v"}`, from, o.To, (o.To - from).Truncate(unit))
	case o.has(Reads):
		return fmt.Sprintf(`{by: %v, latency: ">= %v"}`, o.To, (o.To - from).Truncate(unit))
	case o.has(Replica):
		return fmt.Sprintf(`{during: %v..%v, lag: "<= %d"}`, from, o.To, 2*o.Commit)
	}
	return "{liveness: core}"
}
