// Package interruption describes the sweep in which every activity of a cluster meets every fault at each of its steps.
//
// A [Trial] without a fault records the steps of its activity. [Plan] crosses those steps with the faults. Package
// interrupt runs the trials, and has the code for each activity and fault that is named here.
package interruption

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"raftsim/internal/model/obligation"
)

// Group is the name of the whole sweep in commands, and the first part of a trial's path.
const Group = "interrupt"

// The names of the activities. They are permanent, because scenario files contain them.
const (
	Formation     = "formation"
	Election      = "election"
	Write         = "write"
	Read          = "read"
	Restart       = "restart"
	CatchUp       = "catch-up"
	Repair        = "repair"
	Compaction    = "compaction"
	Snapshot      = "snapshot"
	Join          = "join"
	Promotion     = "promotion"
	Removal       = "removal"
	LeaderRemoval = "leader-removal"
	Transfer      = "transfer"
)

// Activity is something that a cluster does in several steps. It involves the leader and one other node, the target.
type Activity struct {
	Name, About string
	// Nodes is the size of the cluster, if that is free. Joiners counts the further nodes that it needs.
	Nodes, Joiners int
	// Snapshots is set if it needs the load under which the subject compacts its log.
	Snapshots bool
	// Requested is set if an operator asks for it. Only such an activity can be [Trial].Then.
	Requested bool
	// ChangesMembers is set if it adds, promotes or removes a node.
	ChangesMembers bool
	// weight is its share of a limited number of runs. It is low where the tests of the rules interrupt it too.
	weight int
}

// Activities returns the activities in the order of results.
func Activities() []Activity {
	return []Activity{
		{Name: Formation, Nodes: 3, weight: 1, About: "The nodes boot for the first time, and elect a leader."},
		{Name: Election, Nodes: 3, weight: 1, About: "The target succeeds an isolated leader."},
		{Name: Write, Nodes: 3, weight: 1, About: "The leader commits a write."},
		{Name: Read, Nodes: 3, weight: 1, About: "The leader serves a read."},
		{Name: Restart, Nodes: 3, weight: 1, About: "The target boots from its files, and rejoins."},
		{Name: CatchUp, Nodes: 3, weight: 1, About: "The target receives the entries that it has missed."},
		{Name: Repair, Nodes: 3, weight: 1, About: "The target, a former leader, replaces its uncommitted entries."},
		{Name: Compaction, Nodes: 3, Snapshots: true, weight: 1, About: "The nodes compact their logs."},
		{Name: Snapshot, Nodes: 3, Snapshots: true, weight: 2, About: "The target installs the leader's snapshot."},
		{
			Name: Join, Nodes: 3, Joiners: 1, Requested: true, weight: 3, ChangesMembers: true,
			About: "The target becomes a voter.",
		},
		{
			Name: Promotion, Nodes: 3, Joiners: 1, weight: 2, ChangesMembers: true,
			About: "The target, a learner, becomes a voter.",
		},
		{
			Name: Removal, Nodes: 4, Requested: true, weight: 3, ChangesMembers: true,
			About: "The leader removes the target.",
		},
		{
			Name: LeaderRemoval, Nodes: 4, Requested: true, weight: 2, ChangesMembers: true,
			About: "The leader removes itself.",
		},
		{Name: Transfer, Nodes: 3, Requested: true, weight: 3, About: "The leader hands over to the target."},
	}
}

// Named returns the activity with a name, or the zero Activity.
func Named(name string) Activity {
	for _, a := range Activities() {
		if a.Name == name {
			return a
		}
	}
	return Activity{}
}

// Names returns the names of all activities.
func Names() (names []string) {
	for _, a := range Activities() {
		names = append(names, a.Name)
	}
	return names
}

// RequestedNames returns the names of the activities that an operator asks for.
func RequestedNames() []string {
	return slices.DeleteFunc(Names(), func(name string) bool { return !Named(name).Requested })
}

// The names of the faults, which are permanent too.
const (
	IsolateLeader = "isolate-leader"
	IsolateTarget = "isolate-target"
	IsolateBoth   = "isolate-both"
	CrashLeader   = "crash-leader"
	CrashTarget   = "crash-target"
	CrashAll      = "crash-all"
	Delay         = "delay"
	FileError     = "file-error"
	ShortWrite    = "short-write"
	NoSpace       = "no-space"
	ReadOnly      = "read-only"
	Stall         = "stall"

	Overtake        = "overtake"
	OvertakeRestart = "overtake-restart"
	TransientError  = "transient-error"

	Lose         = "lose"
	OutageLeader = "outage-leader"
	OutageTarget = "outage-target"
)

const (
	// LockVerb follows the node's part in the name of a step at which a thread acquires a mutex.
	LockVerb = "-locks"
	// UnlockVerb and DispatchVerb do so where it has released one, and where it is about to send.
	UnlockVerb, DispatchVerb = "-unlocks", "-dispatches"
	// ThreadStalls is the kind under which results count the stalls at such steps.
	ThreadStalls = "thread-stall"
)

// Faults returns the names of the faults.
func Faults() (names []string) {
	for _, f := range faults() {
		names = append(names, f.name)
	}
	return names
}

// The steps that every activity has.
const (
	Start = "start"
	End   = "end"
)

// The steps in which the target consults the leader for a client, with messages that are not Raft's own.
const (
	RelayedRequest = "target-asks-leader"
	RelayedReply   = "leader-answers-target"
)

// StepPattern matches the name of a step, such as leader-sends-entries-to-target.2 for the second such message.
const StepPattern = `^(start|end|(leader|target|follower)-[a-z0-9-]{1,100}(\.[1-9][0-9]{0,5})?)$`

var stepName = regexp.MustCompile(StepPattern)

// ValidStep reports whether a name has the form of a step's.
func ValidStep(name string) bool { return stepName.MatchString(name) }

// MaxBacklog bounds [Trial].Backlog.
const MaxBacklog = 100_000

// Trial is one run of an activity.
type Trial struct {
	Activity string `json:"activity"`
	// Backlog is the number of writes that the activity has to deal with. At 0, it gets a lone request, and then silence.
	Backlog int `json:"backlog,omitempty"`
	// Fault is injected at Step. Both are "" in a run that only records the steps.
	Step  string `json:"step,omitempty"`
	Fault string `json:"fault,omitempty"`
	// Then, if set, is an activity that the next leader is asked for while the fault lasts.
	Then string `json:"then,omitempty"`
}

const backlogPrefix = "backlog-"

// Path returns the name by which commands load the trial: interrupt/ACTIVITY[/backlog-N][/STEP/FAULT[/THEN]].
func (t Trial) Path() string {
	parts := []string{Group, t.Activity, "", t.Step, t.Fault, t.Then}
	if t.Backlog > 0 {
		parts[2] = backlogPrefix + strconv.Itoa(t.Backlog)
	}
	return strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), "/")
}

// Parse is the inverse of [Trial.Path].
func Parse(path string) (Trial, error) {
	parts := strings.Split(path, "/")
	next := func() (part string) {
		if len(parts) > 0 {
			part, parts = parts[0], parts[1:]
		}
		return part
	}
	next() // the comparison with the path checks the group
	t := Trial{Activity: next()}
	if len(parts) > 0 && strings.HasPrefix(parts[0], backlogPrefix) {
		writes, err := strconv.Atoi(strings.TrimPrefix(next(), backlogPrefix))
		if err != nil || writes < 1 || writes > MaxBacklog {
			return Trial{}, fmt.Errorf("the backlog must be a number from 1 to %d", MaxBacklog)
		}
		t.Backlog = writes
	}
	t.Step, t.Fault, t.Then = next(), next(), next()
	unknown := func(noun, name string, known []string) (Trial, error) {
		return Trial{}, fmt.Errorf("unknown %s %q; want one of %s", noun, name, strings.Join(known, ", "))
	}
	switch {
	case Named(t.Activity).Name == "":
		return unknown("activity", t.Activity, Names())
	case t.Path() != path || t.Step != "" && (t.Fault == "" || !ValidStep(t.Step)):
		return Trial{}, fmt.Errorf("want %s/ACTIVITY/STEP/FAULT; a replay of %[1]s/%s lists the steps", Group, t.Activity)
	case t.Step != "" && !slices.Contains(Faults(), t.Fault):
		return unknown("fault", t.Fault, Faults())
	case t.Then != "" && !Named(t.Then).Requested:
		return unknown("second activity", t.Then, RequestedNames())
	case t.Then != "" && !IsolatesLeader(t.Fault):
		return Trial{}, fmt.Errorf("a second activity needs the fault %s or %s", IsolateLeader, IsolateBoth)
	}
	return t, nil
}

// StartsLoneWrite reports whether a step of the trial is the start of a write that no other follows.
func (t Trial) StartsLoneWrite(step string) bool {
	return t.Activity == Write && t.Backlog == 0 && step == Start
}

// Joiners returns the number of nodes that the trial needs beyond the initial members.
func (t Trial) Joiners() int { return Named(t.Activity).Joiners + Named(t.Then).Joiners }

// Step is a moment of an activity at which a fault can be injected.
type Step struct {
	// Name refers to nodes by their parts in the activity, so it also fits other seeds and builds.
	Name string `json:"name"`
	// Site is set for a file operation or a lock. It is the same wherever the same code is likely to have run.
	Site string `json:"site,omitempty"`
	// Typical is set unless the step repeats an earlier one, or only carries the writes of the backlog.
	Typical bool `json:"typical,omitempty"`
	// Message names the kind of a message that is sent. Repeated is set if a timer would send it again anyway.
	Message  string `json:"message,omitempty"`
	Repeated bool   `json:"repeated,omitempty"`
	// Lock is set if the step has a LockSite, and Relayed if the target consults the leader for a client.
	Lock    bool `json:"lock,omitempty"`
	Relayed bool `json:"relayed,omitempty"`
	// LockSite identifies the place in the program at which a thread locks, unlocks or sends.
	LockSite string `json:"lock_site,omitempty"`
	// Opens is set if the step opens a file or lists a directory.
	Opens bool `json:"opens,omitempty"`
	// Faults lists the faults that apply to the step and to the subject.
	Faults []string `json:"faults"`
}

// Report is what a trial has shown.
type Report struct {
	Trial
	// Steps lists the distinct steps of a trial without a fault, if its activity was completed.
	Steps []Step `json:"steps,omitempty"`
	// Batch is the number of entries in the largest message to the target, if its sender had more. Otherwise it is 0.
	Batch int `json:"batch,omitempty"`
	// Tested is set if the activity was completed, or the fault was injected at its step, and the probes have all run.
	Tested bool `json:"tested"`
	// StalledAt is the [Step].LockSite at which a thread was stalled, or "".
	StalledAt string `json:"stalled_at,omitempty"`
	// Skipped, if set, says which part of a probe could not run.
	Skipped string `json:"skipped,omitempty"`
	// Unfinished is set if the activity was not completed in a healthy cluster: without a fault, or when its request
	// was repeated after the fault.
	Unfinished bool `json:"unfinished,omitempty"`
	// Unsupported is set if no run can test the activity with this subject.
	Unsupported bool `json:"unsupported,omitempty"`
	// Reason says why the trial was not tested. Remedy, which may be empty, says what to change.
	Reason string `json:"reason,omitempty"`
	Remedy string `json:"remedy,omitempty"`
	// LostNodes is set if too few nodes came back for the probes. Probes says what became of each probe.
	LostNodes bool            `json:"-"`
	Probes    obligation.Plan `json:"-"`
}
