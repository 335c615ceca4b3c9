package timeline

import (
	"reflect"

	"raftsim/internal/model/script"
)

// verb is the engine's row of an action. Package script has its syntax.
type verb struct {
	// among limits the nodes that a selector may pick. bind, if set, replaces [timeline.bindTargets].
	among eligible
	bind  func(*timeline, *entry) bool
	// act changes the simulation for the entry's nodes, or for the links between its two groups. A result reports the
	// entry as not tested unless act or the simulator counts an effect in its fault.
	act func(*timeline, *entry)
	// undo follows the closing of that fault. It must leave other faults in effect; see [settingsOf].
	undo func(*timeline, *entry)
	// began, if set, is logged with the entry's nodes after act, and ended after undo.
	began, ended string
}

var verbs = map[reflect.Type]*verb{
	of[script.Crash]():     {among: keptNode, act: (*timeline).crash, undo: (*timeline).release, began: "crash"},
	of[script.Restart]():   {among: downNode, act: (*timeline).restartNodes, began: "restart"},
	of[script.Pause]():     {among: keptNode, act: (*timeline).pause, undo: (*timeline).resume},
	of[script.Wipe]():      {among: bornNode, act: (*timeline).wipeNodes, undo: (*timeline).release, began: "wipe"},
	of[script.Partition](): {bind: (*timeline).bindPartition, act: (*timeline).split, undo: (*timeline).reconnect},
	of[script.Cut]():       {act: with((*timeline).cut), undo: (*timeline).reconnect},
	of[script.Hold](): {
		act: with((*timeline).hold), undo: (*timeline).undoCuts, ended: "the held messages are released",
	},
	of[script.Heal](): {act: (*timeline).heal},
	of[script.SetNetwork](): {
		act: with((*timeline).changeNetwork), undo: (*timeline).setLinks, ended: "the change of network ends",
	},
	of[script.SetTimeouts](): {
		act: (*timeline).changeTimeouts, undo: (*timeline).setTimeouts,
		began: "timeouts on", ended: "the change of timeouts ends",
	},
	of[script.FireTimeout](): {among: upNode, act: (*timeline).fireTimeouts, began: "timeout of"},
	of[script.SetTimers](): {
		act: (*timeline).changeTimers, undo: (*timeline).setTimers, began: "timers of", ended: "the change of timers ends",
	},
	of[script.SetClock](): {
		act: with((*timeline).changeClocks), undo: with((*timeline).restoreClocks),
		began: "clock of", ended: "the change of clock ends",
	},
	of[script.SetDisk](): {
		act: with((*timeline).changeDisks), undo: (*timeline).mendDisks, began: "disk of", ended: "the change of disk ends",
	},
	of[script.RotDisk]():  {act: with((*timeline).rot)},
	of[script.Join]():     {bind: (*timeline).bindJoin, act: with((*timeline).addNodes)},
	of[script.Remove]():   {among: bornNode, act: (*timeline).removeNodes},
	of[script.Transfer](): {among: upNode, bind: (*timeline).bindTransfer, act: (*timeline).transfer},
	of[script.Snapshot](): {among: upNode, act: (*timeline).snapshot},
	of[script.Burst]():    {act: with((*timeline).burst)},
	of[script.SetApply](): {
		act: with((*timeline).changeApply), undo: (*timeline).setApply, ended: "the slow apply ends",
	},
	of[script.Await]():     {}, // it opens no fault, so [timeline.start] arms it
	of[script.Run]():       {among: upNode, act: with((*timeline).runAction)},
	of[script.Stop]():      {among: keptNode, act: with((*timeline).stop), undo: (*timeline).release},
	of[script.Upgrade]():   {among: bornNode, act: with((*timeline).upgrade), undo: (*timeline).release},
	of[script.Move]():      {among: bornNode, act: (*timeline).move},
	of[script.Configure](): {bind: (*timeline).bindConfigure, act: (*timeline).configure, began: "options of"},
}

// verbOf returns the row of an entry, or nil if it is missing or cannot end the entry's window.
func verbOf(e *script.Entry) *verb {
	v := verbs[reflect.TypeOf(e.Action)]
	if v != nil && v.undo == nil && e.Trigger.Ends() && script.VerbOf(e.Action).Has(script.Undoable) {
		return nil
	}
	return v
}

func of[A script.Action]() reflect.Type { return reflect.TypeFor[A]() }

// with adapts a function that needs the entry's action.
func with[A script.Action](f func(*timeline, *entry, A)) func(*timeline, *entry) {
	return func(t *timeline, e *entry) { f(t, e, e.Action.(A)) }
}

// act executes an entry for the nodes that it has bound.
func (t *timeline) act(e *entry) {
	if e.OnceAt != nil {
		t.askOnce(e)
		return
	}
	e.verb.act(t, e)
	if e.verb.began != "" {
		t.note(e, "%s %v", e.verb.began, e.nodes)
	}
}

// undo ends an entry's fault. Other faults stay in effect, because settings follow from those that are still open.
func (t *timeline) undo(e *entry) {
	if !e.fault.Open() {
		return // it had nothing to act on, or a heal or a restart has ended it
	}
	t.faults.Close(&e.fault)
	if e.verb.undo != nil {
		e.verb.undo(t, e)
	}
	if e.verb.ended != "" {
		t.note(e, "%s", e.verb.ended)
	}
}
