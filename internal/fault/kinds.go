package fault

import "strings"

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
	// Nodes.
	"crash":     {Timers: KeepsTimers, Stops: true},
	"pause":     {Timers: KeepsTimers, Stops: true},
	"restart":   {Timers: KeepsTimers, Repairs: true},
	"configure": {Timers: KeepsTimers},
	"stop":      {Timers: ShutsDown, Stops: true},
	"upgrade":   {Timers: MayCauseElection, Stops: true},
	"wipe":      {Timers: MayCauseElection, Stops: true},
	"move":      {Timers: MayCauseElection},
	"run":       {Timers: MayCauseElection},

	// Links.
	"partition": {Timers: KeepsTimers, Obstruction: ObstructsLinks, Stops: true},
	"cut":       {Timers: KeepsTimers, Stops: true},
	"hold":      {Timers: KeepsTimers, Stops: true},
	"heal":      {Timers: KeepsTimers, Obstruction: ObstructsNothing, Repairs: true},
	Network:     {Timers: KeepsTimers},
	"loss":      {Timers: KeepsTimers},
	"duplicate": {Timers: KeepsTimers},
	"reset":     {Timers: KeepsTimers},

	// Time. The activity checks follow each clock's steps and drift themselves.
	Clock:     {Timers: KeepsTimers, Obstruction: ObstructsNothing},
	Timers:    {Timers: KeepsTimers},
	Timeouts:  {Timers: KeepsTimers},
	"timeout": {Timers: KeepsTimers},

	// Disks, threads and state machines.
	Disk:           {Timers: DelaysTimers, Stops: true, BacksOff: true},
	"rot":          {Timers: DelaysTimers},
	"slow-disk":    {Timers: KeepsTimers},
	"apply":        {Timers: DelaysTimers},
	"thread-delay": {Timers: DelaysTimers},
	ThreadStall:    {Timers: DelaysTimers},
	SyncStall:      {Timers: DelaysTimers},

	// Work for the cluster, and marks.
	"transfer": {Timers: MayCauseElection, Obstruction: ObstructsNothing},
	"join":     {Timers: MayCauseElection, Obstruction: ObstructsNothing},
	"remove":   {Timers: MayCauseElection, Obstruction: ObstructsNothing},
	"snapshot": {Timers: DelaysTimers, Obstruction: ObstructsNothing},
	"burst":    {Timers: DelaysTimers, Obstruction: ObstructsNothing, Passive: true},
	"await":    {Timers: KeepsTimers, Obstruction: ObstructsNothing, Passive: true},
	Activity:   {Timers: KeepsTimers, Obstruction: ObstructsNothing, Passive: true},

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

// PropertiesOf returns the properties of a [Fault].Kind. It ignores an argument, as in "run defrag".
func PropertiesOf(kind string) Properties {
	verb, _, _ := strings.Cut(kind, " ")
	return kinds[verb]
}

// Known reports whether a kind without an argument has a row in the table of properties.
func Known(kind string) bool {
	_, ok := kinds[kind]
	return ok
}
