package faultmodel

import (
	"fmt"

	"raftsim/internal/model/script"
	"raftsim/scenarios/subject"
)

// Drift is a clock that drifts by more than the cluster's leases allow for. No subject claims to survive it.
const Drift subject.Fault = "clock-drift"

// ExcessDrift describes the drift that an action sets, if it exceeds the bound of the cluster's leases, or returns "".
func ExcessDrift(c *script.Cluster, action script.Action) string {
	clock, ok := action.(script.SetClock)
	if !ok || clock.Drift == nil || c.Reads != script.ReadsLease {
		return ""
	}
	if drift := script.PPM(max(*clock.Drift, -*clock.Drift)); drift > c.ClockDrift {
		return fmt.Sprintf("a drift of %v where clock_drift allows %v", drift, c.ClockDrift)
	}
	return ""
}
