package failure

// Origin is the kind of check that found a failure. It decides which other checks remain valid afterwards.
type Origin uint8

const (
	// FromOutcome is an expectation, a guarantee of the subject, the progress rule or the client history.
	FromOutcome Origin = iota
	// FromState is an invariant over the state of the nodes.
	FromState
	// FromWire is a rule over the messages between the nodes.
	FromWire
	// FromExit is a node that stopped by itself or refused to boot. The other nodes can keep running.
	FromExit
	// FromReport is an assertion, or another check on which no other check depends. It never ends a run.
	FromReport
	// FromAbort is a failure after which the simulation cannot continue, such as a panic in the middle of an event.
	FromAbort
	// FromTimer is a timer that fires at the wrong time, or an activity that fails without a fault. The run continues,
	// and any harm that follows takes precedence.
	FromTimer
	// FromService is a wrong message or result that a Raft has given to its service. The node keeps running.
	FromService
)
