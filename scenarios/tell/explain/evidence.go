package explain

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"raftsim/raft"
	"raftsim/scenarios/script"
	"raftsim/scenarios/tell/recording"
	"raftsim/scenarios/tell/words"
)

// findings have told what is known of a violation beyond the events that caused it. They return a sentence that says better what happened, and what Raft asks
// for, "" for either where there is none.
func (f *finder) findings(v *Violation, at int) (summary, right string) {
	f.promise(v.Detail, at)
	f.reelection(v.Detail, at)
	f.lease(v, at)
	f.uncounted(v.Detail, at)
	f.misread(v.Detail, at)
	if text := f.overwrites(v.Detail, at); text != "" {
		return text, words.AppendOnly
	}
	if text := f.obeys(v, at); text != "" {
		return text, words.OlderTerm
	}
	if text := f.kept(v.Detail, at); text != "" {
		return text, words.NewVote
	}
	if text, expired := f.twice(v.Detail, at); expired {
		return text, words.Expired
	} else if text != "" {
		return text, ""
	}
	return cmp.Or(f.members(v.Detail, at), f.round(v.Detail, at)), ""
}

// journey says of a message what does not show in it: that it arrives a second time, that its sender has restarted since, or that later ones were
// faster. Each of these is why a Raft has to look at more than what a message says.
func (f *finder) journey(i int) (right string) {
	e := &f.Events[i]
	if e.Kind == recording.Sync { // what a message asked for may wait for the disk
		if i = f.CausedBy(i); i < 0 {
			return ""
		}
		e = &f.Events[i]
	}
	if e.Kind == recording.Boot {
		f.restart(i)
		return ""
	}
	if f.misfit(i) {
		right = words.Follows
	}
	sent := f.CausedBy(i)
	if !e.Kind.Sent() || e.From == raft.None || sent < 0 {
		return right
	}
	if term := f.late(i); term != 0 {
		f.because = fmt.Sprintf("%v counts a vote from term %d", e.Node, term)
	}
	// An answer is to a question, which may be one of an earlier life.
	if asked := f.CausedBy(sent); asked >= 0 && f.Events[sent].From == e.Node && f.restarted(e.Node, asked, i-1) {
		f.because = fmt.Sprintf("%v accepts a reply to a request that it sent before restarting", e.Node)
		return right
	}
	overtaken := false
	for k := i - 1; k > sent; k-- {
		switch o := &f.Events[k]; {
		case o.Kind == recording.Boot && o.Node == e.From:
			f.restart(k)
			f.note(i, fmt.Sprintf("%v sent this before it restarted", e.From))
			return right
		case o.Node != e.Node || o.From != e.From || !o.Kind.Sent():
		case o.Cause == e.Cause && o.Kind == e.Kind && f.Texts.Text(o.Text) == f.Texts.Text(e.Text):
			f.add(k, cause)
			if f.note(i, "this message is a duplicate"); e.Kind == recording.Vote {
				f.because = fmt.Sprintf("the vote from %v is duplicated and counted twice", e.From)
			}
			return right
		case o.Cause > e.Cause:
			overtaken = true
		}
	}
	if overtaken {
		f.note(i, fmt.Sprintf("this message was overtaken by later messages from %v", e.From))
	}
	return right
}

// late is the term of a vote that comes when its candidate is in a later one, 0 for any other message.
func (f *finder) late(i int) raft.Term {
	e := &f.Events[i]
	m := ofTerm.FindStringSubmatch(f.Texts.Text(e.Text))
	if e.Kind != recording.Vote || m == nil {
		return 0
	}
	if term, _ := strconv.ParseUint(m[1], 10, 64); raft.Term(term) < f.Nodes[e.Node-1].At(i-1).Term {
		return raft.Term(term)
	}
	return 0
}

var ofTerm = regexp.MustCompile(` in term (\d+)$`)

// restart has a node's start told, and when it went down before.
func (f *finder) restart(boot int) {
	f.add(boot, cause)
	t := &f.Nodes[f.Events[boot].Node-1]
	for k := f.last(t, boot-1); k >= 0; k-- {
		if t.Before(k).Up && !t.States[k].Up {
			f.add(t.States[k].Event, cause)
			return
		}
	}
}

// restarted has told the last start of a node after one event and up to another, and returns whether there was any.
func (f *finder) restarted(id raft.NodeID, after, at int) bool {
	for i := at; i > after; i-- {
		if e := &f.Events[i]; e.Kind == recording.Boot && e.Node == id {
			f.restart(i)
			return true
		}
	}
	return false
}

var (
	promised  = regexp.MustCompile(`^(n\d+) .* is bound by a lease for another \S+: .* of (n\d+)`)
	confirmed = regexp.MustCompile(`^(n\d+) confirms round (\d+) of (n\d+) in term (\d+), `)
)

// promise has told when a node promised a leader to elect nobody else, and what it forgot that by, where the violation is that it did.
func (f *finder) promise(detail string, at int) {
	m := promised.FindStringSubmatch(detail)
	if m == nil {
		return
	}
	id, leader := node(m[1]), node(m[2])
	for i := at; i >= 0; i-- {
		if e := &f.Events[i]; e.Node == id && e.From == leader && (e.Kind == recording.Heartbeat || e.Kind == recording.Entries) {
			f.add(i, cause)
			f.note(i, fmt.Sprintf("by replying, %v grants %v a lease", id, leader))
			if f.restarted(id, i, at) {
				f.because = fmt.Sprintf("%v has restarted since then and forgotten the lease", id)
			}
			return
		}
	}
}

// round says of which question the round is that a node confirms, where the violation is that nobody asked it in this term.
func (f *finder) round(detail string, at int) string {
	m := confirmed.FindStringSubmatch(detail)
	if m == nil {
		return ""
	}
	id, leader := node(m[1]), node(m[3])
	number, _ := strconv.ParseUint(m[2], 10, 64)
	for i := at; i >= 0; i-- {
		e := &f.Events[i]
		if e.Node != id || e.From != leader || e.Number != number || e.Kind != recording.Heartbeat && e.Kind != recording.Entries {
			continue
		}
		f.add(i, cause)
		then := raft.Term(0)
		if sent := f.CausedBy(i); sent >= 0 {
			then = f.Nodes[leader-1].At(sent).Term
		}
		f.restarted(leader, max(f.CausedBy(i), 0), at)
		return fmt.Sprintf("%v answers a message that %v sent in term %d with term %s and echoes its round %d, "+
			"which %[2]v may mistake for a current confirmation (dissertation §6.4)",
			id, leader, then, m[4], number)
	}
	return ""
}

// node is the one of a name like n3.
func node(name string) raft.NodeID {
	n, _ := strconv.ParseUint(strings.TrimPrefix(name, "n"), 10, 32)
	return raft.NodeID(n)
}

// replaced has told of a client whose request a node took as an entry of its log that has become another one, and is now answered with that. It says
// so in a sentence, "" where that is not what happened.
func (f *finder) replaced(id raft.NodeID, request, at int) string {
	t := &f.Nodes[id-1]
	was, then, now := t.At(request-1), t.At(request), t.At(at)
	i := then.LastIndex
	if then.Event != request || i <= was.LastIndex || now.Commit < i {
		return ""
	}
	if term := t.Term(i, at); term == 0 || term == then.LastTerm {
		return ""
	}
	client := f.Events[request].Client
	f.note(request, fmt.Sprintf("%v appends the request as entry %d", id, i))
	f.note(at, fmt.Sprintf("the committed entry %d is from term %d, but %v treats it as client %d's request",
		i, t.Term(i, at), id, client))
	return fmt.Sprintf("%v answers client %d as if its request had been committed as entry %d, "+
		"but that entry was overwritten after %[1]v was deposed", id, client, i)
}

// follow is what is said of entries that a leader sends: the place that they follow on.
var follow = regexp.MustCompile(` after index (\d+) of term (\d+) from n\d+, leader of term \d+$`)

// misfit says of entries that do not follow on the log of who receives them what that has in the place before them. It returns whether they do not.
func (f *finder) misfit(i int) bool {
	e := &f.Events[i]
	m := follow.FindStringSubmatch(f.Texts.Text(e.Text))
	if e.Kind != recording.Entries || m == nil || int(e.Node) > len(f.Nodes) {
		return false
	}
	index, _ := strconv.ParseUint(m[1], 10, 64)
	term, _ := strconv.ParseUint(m[2], 10, 64)
	t := &f.Nodes[e.Node-1]
	was := t.At(i - 1)
	switch has := t.Term(raft.Index(index), i-1); {
	case was.LastIndex == 0 && index > 0:
		f.note(i, fmt.Sprintf("on arrival %v's log is empty and lacks %s", e.Node, words.Entries(1, raft.Index(index))))
	case was.LastIndex < raft.Index(index):
		f.note(i, fmt.Sprintf("on arrival %v's log ends at index %d and lacks %s",
			e.Node, was.LastIndex, words.Entries(was.LastIndex+1, raft.Index(index))))
	case has != 0 && has != raft.Term(term) && was.Base < raft.Index(index):
		f.note(i, fmt.Sprintf("on arrival %v has an entry of term %d at index %d", e.Node, has, index))
	default:
		return false
	}
	return true
}

var byLease = regexp.MustCompile(`^(n\d+) .* by its lease as leader of term \d+`)

// lease says when a majority last answered a leader that serves a read without asking, and what clocks had to do with it.
func (f *finder) lease(v *Violation, at int) {
	m := byLease.FindStringSubmatch(v.Detail)
	if m == nil {
		return
	}
	id := node(m[1])
	asked := map[raft.NodeID]bool{} // whose last answer was found
	first, there := at, 0           // first is when the leader asked the earliest of these
	for n := range f.Nodes {
		if f.Nodes[n].At(at).Event >= 0 {
			there++
		}
	}
	for i := at; i >= 0 && len(asked) < there/2; i-- {
		e := &f.Events[i]
		if e.Node != id || e.From == raft.None || e.Kind != recording.Reply && e.Kind != recording.Refusal {
			continue
		}
		if asked[e.From] {
			continue
		}
		sent := i // through what it answers, which may have waited for the disk
		for range 4 {
			if k := f.CausedBy(sent); k >= 0 && f.Events[sent].Node != id || sent == i && k >= 0 {
				sent = k
			}
		}
		asked[e.From], first = true, min(first, sent)
	}
	if len(asked) < there/2 || first == at {
		return
	}
	f.add(first, cause)
	f.note(first, fmt.Sprintf("this is %v's last message that a majority acknowledges", id))
	f.note(at, fmt.Sprintf("%v sent its last majority-acknowledged message %v earlier",
		id, (f.Events[at].At-f.Events[first].At).Round(100*time.Microsecond)))
	for n := range f.Nodes {
		f.clocks(f.Nodes[n].ID, at)
	}
}

// clocks has told what is wrong with a node's clock at an event.
func (f *finder) clocks(id raft.NodeID, at int) {
	for i := range f.Spells {
		if s := &f.Spells[i]; s.Node == id && s.Kind == recording.WrongClock && s.Holds(at) {
			f.add(s.From, cause)
		}
	}
}

var goesBy = regexp.MustCompile(`^(n\d+) uses .*(?:by index|is at index) (\d+)$`)

// members has told where a node has its members from that are not those of its log.
func (f *finder) members(detail string, at int) string {
	m := goesBy.FindStringSubmatch(detail)
	if m == nil {
		return ""
	}
	t := &f.Nodes[node(m[1])-1]
	index, _ := strconv.ParseUint(m[2], 10, 64)
	from := t.At(at).ConfigurationIndex
	if from <= raft.Index(index) {
		from = t.At(at - 1).ConfigurationIndex
	}
	if from <= raft.Index(index) {
		return ""
	}
	for k := f.last(t, at); k >= 0; k-- {
		if was := t.Before(k); was.LastIndex < from && from <= t.States[k].LastIndex {
			f.follow(t.States[k].Event, cause)
			break
		}
	}
	return fmt.Sprintf("%v still uses the configuration from the overwritten entry %d: "+
		"the latest configuration in its log is entry %d (dissertation §4.1)", t.ID, from, index)
}

var counts = regexp.MustCompile(`^(n\d+)(?:, leader of term \d+,)? (?:commits|committed) index (\d+) .*(?:copies of|have on disk)`)

// uncounted says of a leader that commits an entry which its own disk does not hold that this is so.
func (f *finder) uncounted(detail string, at int) {
	m := counts.FindStringSubmatch(detail)
	if m == nil {
		return
	}
	now := f.Nodes[node(m[1])-1].At(at)
	if i, _ := strconv.ParseUint(m[2], 10, 64); now.DurableIndex < raft.Index(i) {
		f.because = fmt.Sprintf("%v counts itself, but has synced its log only up to index %d", now.ID, now.DurableIndex)
	} else if of := among.FindStringSubmatch(detail); of != nil && !slices.Contains(strings.Fields(of[1]), m[1]) {
		f.because = fmt.Sprintf("%v counts itself although it is no longer a voter", now.ID)
	}
}

// among are the voters of whom too few have an entry.
var among = regexp.MustCompile(`(?:\] of|voters) \[(.*?)\]`)

var unasked = regexp.MustCompile(`^(n\d+) votes for (n\d+) in term (\d+) without a vote request`)

// kept says that a node has taken its vote along from an earlier term, "" where that is not what happened.
func (f *finder) kept(detail string, at int) string {
	m := unasked.FindStringSubmatch(detail)
	if m == nil {
		return ""
	}
	was := f.Nodes[node(m[1])-1].At(at - 1)
	if term, _ := strconv.ParseUint(m[3], 10, 64); was.Vote != node(m[2]) || was.Term >= raft.Term(term) {
		return ""
	}
	return fmt.Sprintf("%s carries its vote for %s from term %d over into term %s (paper §5.2)",
		m[1], m[2], was.Term, m[3])
}

// led is what is said of a message that only a leader sends.
var led = regexp.MustCompile(` (n\d+), leader of term (\d+)`)

// obeys says that a node does what a leader of an earlier term than its own asks for, "" where that is not what happened.
func (f *finder) obeys(v *Violation, at int) string {
	e := &f.Events[at]
	m := led.FindStringSubmatch(f.Texts.Text(e.Text))
	if m == nil || e.Kind != recording.Entries && e.Kind != recording.Heartbeat || v.Event != e.ID || confirmed.MatchString(v.Detail) || v.Property == script.NoPanic {
		return ""
	}
	term, _ := strconv.ParseUint(m[2], 10, 64)
	now, is := f.Nodes[e.Node-1].At(at-1), "is in"
	if raft.Term(term) >= now.Term {
		return ""
	}
	if now.Role == raft.Leader {
		is = "leads"
	}
	if said := acknowledged.FindStringSubmatch(v.Detail); said != nil {
		f.because = fmt.Sprintf("it acknowledges the entries up to %s", said[1])
	}
	return fmt.Sprintf("%v %s term %d but accepts a message from %s, leader of term %d (paper §5.1)",
		e.Node, is, now.Term, m[1], term)
}

var acknowledged = regexp.MustCompile(`^n\d+ acknowledges index (\d+)`)

var sendsOther = regexp.MustCompile(`^(n\d+) sends n\d+ an entry of term (\d+) at index (\d+) in term (\d+), and has one of term (\d+) there`)

// overwrites says of a leader that sends another entry than it had that it has replaced it, "" where that is not what happened.
func (f *finder) overwrites(detail string, at int) string {
	m := sendsOther.FindStringSubmatch(detail)
	if m == nil || m[2] != m[4] {
		return ""
	}
	t := &f.Nodes[node(m[1])-1]
	i, _ := strconv.ParseUint(m[3], 10, 64)
	was, now := t.At(at-1), t.At(at)
	if now.Event != at || now.Role != raft.Leader || was.LastIndex < raft.Index(i) {
		return ""
	}
	return fmt.Sprintf("%s, leader of term %s, overwrites its own entry %d of term %s (paper §5.3, Leader Append-Only)",
		m[1], m[4], i, m[5])
}

var differ = regexp.MustCompile(`^n\d+ and n\d+ hold an entry of term (\d+) at index (\d+), but their logs differ there`)

// misread finds out whether a node came by an entry that is another than it should be when it started from its disk: it had the right one before.
func (f *finder) misread(detail string, at int) {
	m, e := differ.FindStringSubmatch(detail), &f.Events[at]
	if m == nil || e.Kind != recording.Boot {
		return
	}
	term, _ := strconv.ParseUint(m[1], 10, 64)
	i, _ := strconv.ParseUint(m[2], 10, 64)
	t := &f.Nodes[e.Node-1]
	for _, was := range slices.Backward(t.States) {
		if was.Event < at && was.Up {
			if was.LastIndex >= raft.Index(i) && t.Term(raft.Index(i), was.Event) == raft.Term(term) {
				f.because = fmt.Sprintf("%v had the correct entry before it crashed and read a different one from disk", e.Node)
			}
			return
		}
	}
}

var effects = regexp.MustCompile(`^request \d+ of session \d+ took effect at index (\d+) and, on n\d+, again at index (\d+)`)

// request is what is said of a client that asks for something.
var request = regexp.MustCompile(`^(client \d+) asks n\d+ (?:again )?to (.*)$`)

// twice says which request of which client took effect twice, "" where that is not what happened, and whether sessions had expired in between.
func (f *finder) twice(detail string, at int) (said string, expired bool) {
	m := effects.FindStringSubmatch(detail)
	if m == nil {
		return "", false
	}
	first, last := -1, -1
	for _, index := range m[1:] {
		i, _ := strconv.ParseUint(index, 10, 64)
		k := f.RequestOf(raft.Index(i), at)
		if k < 0 {
			continue
		}
		if asks := request.FindStringSubmatch(f.Texts.Text(f.Events[k].Text)); asks != nil {
			said = fmt.Sprintf("The request of %s to %s was applied twice: as entry %s and as entry %s (paper §8)",
				asks[1], asks[2], m[1], m[2])
			if first, last = last, k; first < 0 {
				first = k
			}
		}
	}
	for k := last; k > first; k-- {
		if strings.Contains(f.Texts.Text(f.Events[k].Text), recording.SessionsExpire) {
			f.add(k, cause)
			f.because = "sessions had expired in between"
			return said, said != ""
		}
	}
	return said, false
}

// unsaved says that entries got lost which a node had counted as saved.
func unsaved(id raft.NodeID, was, is *recording.State) string {
	text := id.String() + " has lost " + words.Entries(is.LastIndex+1, was.LastIndex)
	if last := min(was.DurableIndex, was.LastIndex); last > is.LastIndex {
		text += fmt.Sprintf(" after reporting %s as synced", words.Entries(is.LastIndex+1, last))
	}
	return text
}

// saved has told when a node counted an entry as saved that its disk has lost, and when the write began that was to save it.
func (f *finder) saved(t *recording.Track, i raft.Index, before int) {
	for k := before - 1; k >= 0; k-- {
		was, is := t.Before(k), &t.States[k]
		if was.DurableIndex >= i || is.DurableIndex < i {
			continue
		}
		f.add(is.Event, cause)
		if began := f.CausedBy(is.Event); f.Events[is.Event].Kind == recording.Sync && began >= 0 && t.At(began).LastIndex < i {
			f.note(is.Event, fmt.Sprintf("this sync began when the log ended at index %d", t.At(began).LastIndex))
		}
		return
	}
}
