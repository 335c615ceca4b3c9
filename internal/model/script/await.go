package script

import (
	"regexp"
	"strconv"
	"strings"
	"time"
)

// Event is something that happens at one node and that a timeline can wait for.
type Event string

// The events. docs/reference/scenarios.md defines them.
const (
	EventCampaign         Event = "campaign"
	EventVote             Event = "vote"
	EventElected          Event = "elected"
	EventStepDown         Event = "step-down"
	EventCommit           Event = "commit"
	EventTruncate         Event = "truncate"
	EventCompact          Event = "compact"
	EventReconfigure      Event = "reconfigure"
	EventSnapshotReceived Event = "snapshot-received"
	EventUnsyncedSend     Event = "unsynced-send"
	EventBoot             Event = "boot"
	EventRead             Event = "read"
	EventWrite            Event = "write"
	EventWriteAck         Event = "write-ack"
	EventDeadline         Event = "deadline"
)

// The events inside a real server, which [Await].Match can narrow.
const (
	EventLog       Event = "log"
	EventAssertion Event = "assertion"
	// EventFile is any of the following operations on the node's disk.
	EventFile       Event = "file"
	EventFileCreate Event = "file-create"
	EventFileWrite  Event = "file-write"
	EventFileSync   Event = "file-sync"
	EventFileRename Event = "file-rename"
	EventFileRemove Event = "file-remove"
)

// OnFiles reports whether the event is an operation on a file.
func (e Event) OnFiles() bool { return strings.HasPrefix(string(e), string(EventFile)) }

// Inside reports whether the event happens inside a real server.
func (e Event) Inside() bool { return e == EventLog || e == EventAssertion || e.OnFiles() }

// mostOccurrences bounds the count of an await.
const mostOccurrences = 1_000_000

var eventNames = []string{
	string(EventCampaign), string(EventVote), string(EventElected), string(EventStepDown), string(EventCommit),
	string(EventTruncate), string(EventCompact), string(EventReconfigure), string(EventSnapshotReceived),
	string(EventUnsyncedSend), string(EventBoot), string(EventRead), string(EventWrite), string(EventWriteAck),
	string(EventLog), string(EventAssertion), string(EventFile), string(EventFileCreate), string(EventFileWrite),
	string(EventFileSync), string(EventFileRename), string(EventFileRemove), string(EventDeadline),
}

// Await waits for the next event at one of the nodes. Other entries refer to its moment with [Trigger].After and
// [Trigger].Until, and to its node with [SelAwaited].
type Await struct {
	Name string
	// Event may be empty, which names one of the nodes without waiting.
	Event Event
	Nodes Selector
	// Within, if not 0, limits the wait. The timeline then continues with a random one of the nodes.
	Within time.Duration
	// Match, if set, is a pattern of paths for an event on files. For a log line or the message of an assertion, it is
	// a regular expression.
	Match string
	// Count, if not 0, is how often the event has to happen at one node.
	Count int
	// Before is how long before a timer expires [EventDeadline] happens.
	Before time.Duration
}

// Verb returns "await".
func (Await) Verb() string { return "await" }

func (a Await) format() string {
	keys := []string{"name: " + word(a.Name)}
	if a.Event != "" {
		keys = append(keys, "event: "+string(a.Event))
	}
	if a.Match != "" {
		keys = append(keys, "match: "+strconv.Quote(a.Match))
	}
	if a.Before > 0 {
		keys = append(keys, "before: "+a.Before.String())
	}
	if a.Count > 0 {
		keys = append(keys, "count: "+strconv.Itoa(a.Count))
	}
	if a.Nodes.Kind != SelAll {
		keys = append(keys, "nodes: "+a.Nodes.String())
	}
	if a.Within > 0 {
		keys = append(keys, "within: "+a.Within.String())
	}
	return "{" + join(keys) + "}"
}

// awaits tracks the names of a timeline's await entries while it is read.
type awaits struct {
	defined map[string]Position
	// uses are the references that may precede their definition.
	uses []awaitUse
}

type awaitUse struct {
	name string
	at   *node
}

var awaitKeys = []string{"name", "event", "match", "count", "nodes", "within", "before"}

func (r *reader) await(n *node) (Action, bool) {
	f, ok := r.mapping(n, "await", awaitKeys)
	if !ok {
		return nil, false
	}
	errors := len(r.errs) + r.more
	a := Await{Nodes: Selector{Kind: SelAll}}
	if name := f.get("name"); name != nil {
		a.Name = r.defineAwait(name)
	} else if !f.odd {
		r.on(n, "name is missing; write {name: winner, event: elected}")
	}
	if event := f.get("event"); event != nil {
		name, _ := r.word(event, "event", eventNames)
		a.Event = Event(name)
	}
	if nodes := f.get("nodes"); nodes != nil {
		a.Nodes, _ = r.selector(nodes)
		if strings.Contains(a.Nodes.String(), "node("+a.Name+")") {
			r.on(nodes, "an await cannot select its own node; name another await")
		}
	}
	if within := f.get("within"); within != nil {
		a.Within, _ = r.time(within, "ms", time.Microsecond)
	}
	if match := f.get("match"); match != nil && a.Event != "" {
		a.Match = r.match(match, a.Event)
	}
	if count := f.get("count"); count != nil {
		a.Count, _ = r.integer(count, 1, mostOccurrences)
	}
	if before := f.get("before"); before != nil {
		a.Before, _ = r.time(before, "ms", time.Microsecond)
		if a.Event != EventDeadline {
			r.on(before, "only a deadline is known in advance; write event: deadline, or leave out before")
		}
	}
	for _, p := range f.among([]string{"match", "count", "within"}) {
		if !has(n, "event") {
			r.on(p.value, "there is nothing to wait for; add an event or leave out %s", p.key)
		}
	}
	return a, !f.odd && len(r.errs)+r.more == errors
}

func (r *reader) match(n *node, event Event) string {
	if event.OnFiles() {
		pattern, _ := r.filePattern(n)
		return pattern
	}
	pattern, ok := r.scalar(n, "a regular expression")
	switch _, err := regexp.Compile(pattern); {
	case !ok:
	case !event.Inside():
		r.on(n, "the event %s has no text to match; only log, assertion and the events on files do", event)
	case err != nil:
		r.on(n, "%s is not a regular expression: %s", quote(pattern), visible(err.Error()))
	}
	return pattern
}

func (r *reader) defineAwait(n *node) string {
	name, ok := r.scalar(n, "a name like winner")
	first, duplicate := r.awaits.defined[name]
	switch {
	case !ok:
	case !kebab.MatchString(name) || len(name) > mostName || n.is != text && !n.quoted:
		r.on(n, "%s is not a valid name; use lowercase letters, digits and hyphens, like old-leader", quote(name))
	case duplicate:
		r.on(n, "the await in line %d is also named %s; choose another name", first.Line, name)
	default:
		r.awaits.defined[name] = n.pos
	}
	return name
}

// after reads an `after` trigger. Its await must come first, which rules out cycles.
func (r *reader) after(n *node) (Trigger, bool) {
	name, ok := r.scalar(n, "the name of an await")
	if _, defined := r.awaits.defined[name]; ok && !defined {
		r.on(n, "no await above this entry is named %s; add one, or move this entry below it", quote(name))
		ok = false
	}
	return Trigger{Kind: When, After: name}, ok
}

// awaitedSelector reads node(NAME). It returns false if text has another form.
func (r *reader) awaitedSelector(n *node, text string) (Selector, bool) {
	name, opened := strings.CutPrefix(text, "node(")
	name, closed := strings.CutSuffix(name, ")")
	if !opened || !closed {
		return Selector{}, false
	}
	r.awaits.uses = append(r.awaits.uses, awaitUse{name, n})
	return Selector{Kind: SelAwaited, Name: name}, true
}

// relativeTimes reads the `delay` and `until` keys of an entry.
func (r *reader) relativeTimes(f fields, t *Trigger) {
	given := func(key string) bool { return f.get(key) != nil }
	if n := f.get("delay"); n != nil {
		t.Delay, t.DelaySpread, _ = r.timeAndSpread(n, 0)
		if !given("after") {
			r.on(n, "delay counts from an await; name one with after")
		} else if t.delays().Max > r.to.Duration {
			r.on(n, "%v is longer than the scenario's duration of %v", t.delays().Max, r.to.Duration)
		}
	}
	if n := f.get("until"); n != nil {
		var ok bool
		if t.Until, ok = r.scalar(n, "the name of an await"); ok {
			r.awaits.uses = append(r.awaits.uses, awaitUse{t.Until, n})
		}
		if !given("for") && !given("during") {
			r.on(n, "the event may never happen; limit the action with for or during")
		} else if ok && t.Until == t.After {
			r.on(n, "the entry starts after %s, so it cannot end there; name a later await", quote(t.After))
		}
	}
}

func (r *reader) checkAwaitUses() {
	for _, use := range r.awaits.uses {
		if _, defined := r.awaits.defined[use.name]; !defined {
			r.on(use.at, "no await is named %s; add an entry with await: {name: ...}", quote(use.name))
		}
	}
	r.awaits.uses = nil
}
