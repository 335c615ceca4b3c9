package timeline

import (
	"cmp"
	"fmt"
	"slices"

	"raftsim/internal/model/capability"
	"raftsim/internal/model/noeffect"
	"raftsim/internal/model/script"
	"raftsim/raft"
)

// NotComeTo is the reason given for a timeline entry that was not due before the run ended.
const NotComeTo = "the run ended before it was due"

// Unchanged is the reason given for a membership change that had not committed when the run ended.
const Unchanged = "the membership change was not committed"

// Unpromoted replaces [Unchanged] for a join that lacks only its promotion.
const Unpromoted = "a node joined as a learner, but was not promoted"

// Untried describes each timeline entry that had no effect. quiet reports whether the scenario expects no responses
// during an entry.
func (p *Play) Untried(quiet func(*script.Entry) bool) []string {
	return noeffect.Lines(p.Omissions(quiet))
}

// Omissions is [Play.Untried] as data.
func (p *Play) Omissions(quiet func(*script.Entry) bool) []noeffect.Note {
	var notes []noeffect.Note
	idle := p.Scenario.Clients.Count == 0 || !p.caps.Has(capability.Writes)
	for i := range p.timeline.entries {
		e := &p.timeline.entries[i]
		if why := p.lack(e, idle || quiet(e.Entry)); why != "" {
			note := noeffect.Note{Line: e.Position.Line, Round: e.Round, Topic: e.Action.Verb(), Reason: why}
			notes = append(notes, note)
		} else if p.keptSyncOrder(e) {
			note := noeffect.Note{Line: e.Position.Line, Round: e.Round, Topic: "disk", Detail: ": order", Reason: inOrder}
			notes = append(notes, note)
		}
	}
	return append(notes, noeffect.About(noeffect.Clients, p.clients.Untried()...)...)
}

const inOrder = "no sync overtook another"

// keptSyncOrder reports whether a user's entry has let syncs complete out of order, and none did.
func (p *Play) keptSyncOrder(e *entry) bool {
	a, _ := e.Action.(script.SetDisk)
	return a.AnyOrder && e.Position.Line > 0 && p.World.Counters().ReorderedSyncs == 0
}

// Fault counts how often one kind of fault was requested and how often it took effect. For per-message network faults,
// Asked is 0 and Fired counts messages.
type Fault struct {
	Kind         string
	Asked, Fired uint64
}

// Faults returns the fault counts.
func (p *Play) Faults() []Fault {
	var faults []Fault
	for i := range p.timeline.entries {
		e := &p.timeline.entries[i]
		if isAwait(*e.Entry) && !awaitsInside(*e.Entry) {
			continue
		}
		kind := countedAs(e.Action)
		k := slices.IndexFunc(faults, func(f Fault) bool { return f.Kind == kind })
		if k < 0 {
			k = len(faults)
			faults = append(faults, Fault{Kind: kind})
		}
		faults[k].Asked++
		if p.lack(e, true) == "" {
			faults[k].Fired++
		}
	}
	c := p.World.Counters()
	for _, f := range [...]Fault{{"message lost", 0, c.Lost}, {"message repeated", 0, c.Duplicated}, {"message overtaken", 0, c.Reordered}} {
		if f.Fired > 0 {
			faults = append(faults, f)
		}
	}
	return faults
}

// countedAs returns the name of an action in the fault counts.
func countedAs(action script.Action) string {
	switch a := action.(type) {
	case script.Run:
		return "run " + a.Name
	case script.Await:
		return "await " + string(a.Event)
	case script.RotDisk:
		if a.Files != "" {
			return "rot"
		}
	}
	return action.Verb()
}

// lack says what was missing for an entry to have tried anything, "" when it has. Quiet is that it need not
// have led to an answer.
func (p *Play) lack(e *entry, quiet bool) string {
	if after := e.Trigger.After; after != "" && p.timeline.closed && p.timeline.awaits.nodes[after] == raft.None {
		return fmt.Sprintf("the await %s did not complete", after)
	}
	if a, ok := e.Action.(script.Await); ok && a.Event.Inside() && p.caps.Event(a.Event).Open() {
		return p.caps.Event(a.Event).Reason
	}
	what := e.lack(quiet)
	if what == Unchanged && p.membership.unpromoted(e) {
		return Unpromoted
	}
	if a, ok := e.Action.(script.SetDisk); ok && what == "" && (a.Full || a.FailSyncs) && !p.timeline.metFaults(e) {
		return "no write occurred during the fault"
	}
	if a, ok := e.Action.(script.SetDisk); ok && what == "" && a.Errors != 0 && !p.timeline.metFaults(e) {
		return "no such file operation occurred during the fault"
	}
	if what == "" && p.keptSyncOrder(e) && e.Action == (script.SetDisk{AnyOrder: true}) {
		return inOrder
	}
	if what == "" && stallsFiles(*e.Entry) && !e.stalled {
		return "no such file was synced during the fault"
	}
	return cmp.Or(what, p.timeline.missedMessages(e))
}

// missedMessages returns the reason if a fault on links has affected no message, or else "".
func (t *timeline) missedMessages(e *entry) string {
	matched := slices.ContainsFunc(e.cuts, t.p.World.Matched)
	switch a := e.Action.(type) {
	case script.Hold:
		if !matched {
			return "no message was held"
		}
	case script.Cut:
		if !matched {
			return "no message was dropped"
		}
	case script.SetNetwork:
		c := &a.Change
		positive := func(chance *script.PPM) bool { return chance != nil && *chance > 0 }
		byChance := positive(c.Loss) || positive(c.Duplicate) || positive(c.Reorder)
		delays := c.Latency != nil || c.Tail != nil || c.Bandwidth != nil
		if byChance && !delays && (e.undisturbed || e.disturbed == t.disturbed()) {
			return "no message was lost, duplicated or reordered"
		}
	}
	return ""
}

// disturbed counts the messages that any link has lost, duplicated or reordered.
func (t *timeline) disturbed() uint64 {
	c := t.p.World.Counters()
	return c.Lost + c.Duplicated + c.Reordered
}

// TookEffect reports whether an entry with this action has had an effect. For an await, its event must have occurred.
func (p *Play) TookEffect(verb string) bool {
	for i := range p.timeline.entries {
		if e := &p.timeline.entries[i]; e.Action.Verb() == verb && e.effects > 0 {
			return true
		}
	}
	return false
}

// lack is what an entry lacks that says so itself.
func (e *entry) lack(quiet bool) string {
	switch {
	case e.phase == pending && len(e.Trigger.Milestone) > 0:
		return fmt.Sprintf("the condition %v was never met", e.Trigger.Milestone)
	case e.phase == pending:
		return NotComeTo
	case e.phase == waiting:
		return "no node matched the selector"
	case e.beyond != "" || e.ignored != "":
		return cmp.Or(e.beyond, e.ignored)
	case len(e.unbooted) > 0:
		return notRebooted(e.unbooted)
	case e.effects == 0 && (e.Action.Verb() == "join" || e.Action.Verb() == "remove"):
		return Unchanged
	case e.effects == 0 && isAwait(*e.Entry):
		return "the event was not observed"
	case e.effects == 0:
		return cmp.Or(e.futile, "it had no effect")
	case quiet:
		return ""
	case e.burst != nil && e.burst.Answered == 0:
		return noeffect.Unanswered
	}
	if _, ok := e.Action.(script.Partition); ok && e.Trigger.Ends() && e.phase == done && e.acknowledged == 0 {
		if e.leftQuorum {
			return "no write was acknowledged during the partition"
		}
		if e.dropped == 0 {
			return "no message was dropped"
		}
	}
	return ""
}
