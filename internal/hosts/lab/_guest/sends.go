// This file joins the solution's Raft package.

package sends

import (
	raftsimReflect "reflect"
	raftsimStrings "strings"
)

// RaftsimDelaySender is set by the harness before it calls Make.
var RaftsimDelaySender = func() {}

// raftsimSend precedes each send on a channel, and with nil each RPC. raftsim can stall a goroutine at its return.
//
//go:noinline
func raftsimSend(channel any) {
	if channel != nil && raftsimStrings.HasSuffix(raftsimReflect.TypeOf(channel).Elem().String(), ".ApplyMsg") {
		RaftsimDelaySender()
	}
}
