package fault

// TimerEffect says how a kind of fault can change the moment at which a correct node's timer fires.
type TimerEffect uint8

const (
	// DelaysTimers slows the target's disk, threads or state machine, for which its timers may wait.
	DelaysTimers TimerEffect = iota
	// KeepsTimers affects only messages, or is reported as a [Pace], for which the timer checks account exactly.
	KeepsTimers
	// MayCauseElection can make any node of a program campaign or step down, through messages that are not Raft's.
	MayCauseElection
	// ShutsDown is MayCauseElection for a graceful stop, in which a leader may hand over.
	ShutsDown
)

// Obstruction says which activities a kind of fault can slow down.
type Obstruction uint8

const (
	// ObstructsTargets applies to the fault's links, or else its nodes, or else the whole cluster.
	ObstructsTargets Obstruction = iota
	// ObstructsLinks applies only to its links, of which there may be none.
	ObstructsLinks
	// ObstructsNothing leaves every activity its usual time.
	ObstructsNothing
)

// Properties describes a kind of fault to the checks.
type Properties struct {
	Timers      TimerEffect
	Obstruction Obstruction
	// Stops is set if the fault can stop a node or its messages, and so begin an outage.
	Stops bool
	// BacksOff is set if every subject may wait before it retries the operation that has failed.
	BacksOff bool
	// Passive is set for an entry that only waits, marks a moment or adds load, and Repairs for one that ends faults.
	Passive, Repairs bool
}

var kinds = map[string]Properties{
	// Links.
	"loss":      {Timers: KeepsTimers},
	"duplicate": {Timers: KeepsTimers},
	"reset":     {Timers: KeepsTimers},

	// Disks, threads and state machines.
	"rot":          {Timers: DelaysTimers},
	"slow-disk":    {Timers: KeepsTimers},
	"thread-delay": {Timers: DelaysTimers},
	ThreadStall:    {Timers: DelaysTimers},
	SyncStall:      {Timers: DelaysTimers},

	// Marks.
	Activity: {Timers: KeepsTimers, Obstruction: ObstructsNothing, Passive: true},

	// Traits of the odd node.
	"compacts-early":  {Timers: DelaysTimers},
	"compacts-late":   {Timers: DelaysTimers},
	"syncs-slowly":    {Timers: KeepsTimers},
	"applies-slowly":  {Timers: DelaysTimers},
	"times-out-early": {Timers: DelaysTimers},
	"times-out-late":  {Timers: DelaysTimers},
	"replies-late":    {Timers: KeepsTimers},
	"loses-replies":   {Timers: KeepsTimers},
	"hears-nothing":   {Timers: KeepsTimers},
}

// Unscripted returns the properties of a kind that is no verb of the scenario language. A verb's row has its own.
func Unscripted(kind string) (p Properties, known bool) {
	p, known = kinds[kind]
	return p, known
}
