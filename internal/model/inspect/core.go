// Package inspect finds the built-in Raft's core in a process, without importing that Raft.
package inspect

import (
	"reflect"

	"raftsim/internal/util/private"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
)

// Core is the view of a [raftsim/raft.Core] through which the testbed observes a node.
type Core interface {
	Leader() raftdef.NodeID
	Configuration() *raftdef.Configuration
	Incarnation() raftdef.Incarnation
	Entries(lo, hi raftdef.Index) []raftdef.Entry
	Role() raftdef.Role
	Term() raftdef.Term
	Applied() raftdef.Index
	Status() raftdef.Status
	StatusTo(*raftdef.Status)
	ProgressTo(*raftdef.Status)
	Still(*raftdef.Status) bool
	Steady(*raftdef.Status) bool
	TakeChanged() raftdef.Index
	Changes(*raftdef.Status, *raftdef.Configuration) (changed raftdef.Index, still, steady bool)
}

// CoreOf returns the core of a process with the method Core() *raft.Core, such as the built-in replica or a type that
// embeds it, or else nil. It uses reflection because a type assertion would have to name the method's result.
func CoreOf(p nodeenv.Process) Core {
	if p == nil {
		return nil
	}
	method := reflect.ValueOf(p).MethodByName("Core")
	if !method.IsValid() {
		return nil
	}
	if t := method.Type(); t.NumIn() != 0 || t.NumOut() != 1 || !isCore(t.Out(0)) {
		return nil
	}
	core, _ := private.In[any](method.Call(nil)[0].Interface()).(Core)
	return core
}

// isCore compares names, which is much faster than comparing method sets.
func isCore(t reflect.Type) bool { return t.String() == "*raft.Core" }
