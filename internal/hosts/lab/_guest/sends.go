// This file joins the solution's Raft package.

package sends

import (
	raftsimReflect "reflect"
	raftsimStrings "strings"
)

// RaftsimDelaySender is set by the harness before it calls Make.
var RaftsimDelaySender = func() {}

// raftsimSend precedes each send on a channel.
//
//go:noinline
func raftsimSend(channel any) {
	if raftsimStrings.HasSuffix(raftsimReflect.TypeOf(channel).Elem().String(), ".ApplyMsg") {
		RaftsimDelaySender()
	}
}
