// Package serverfile reads server files, which describe how to start a native server and how to talk to it.
//
// The types in this file are the format. Their tags drive both the decoder and the JSON Schema: key is the YAML key,
// followed by ",required" if it must be present, and doc is the description that editors show.
package serverfile

import (
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

// File is a validated server file.
type File struct {
	Name Text `key:"name,required" doc:"Name in results: letters, digits, dots and dashes."`
	// Node describes every node, before the overrides in Nodes. [File.Layout] has the result.
	Node
	Peer    *Template `key:"peer" doc:"One element of {peers} and {others}."`
	Client  Client    `key:"client" doc:"How to write and read keys, or none. Default: guessed."`
	Wire    Wire      `key:"wire" doc:"How to decode the messages between nodes, or none."`
	Log     Log       `key:"log" doc:"Regular expressions for lines of standard output and standard error."`
	Members Members   `key:"members" doc:"Administrative operations. They run on the leader's host."`
	Operator
	Knobs map[string]*Knob `key:"knobs" doc:"Settings for raftsim to vary: the legal values of each, the default first."`

	Workload *Workload `key:"workload" doc:"Executables that drive and check the cluster from a host of their own."`

	Size      int              `key:"size" doc:"The number of nodes, if it is fixed."`
	Nodes     map[string]*Node `key:"nodes" doc:"Changes for single nodes, by name: n1, n2 and so on."`
	Services  map[string]*Host `key:"services" doc:"Hosts that are no node, such as clients and proxies, by name."`
	Subnet    Text             `key:"subnet" doc:"Range of the hosts' addresses, such as 10.5.0.0/24."`
	Localhost Text             `key:"localhost" doc:"shared if nodes reach each other at localhost:PORT."`
	Disk      Text             `key:"disk" doc:"What a power failure keeps: linux (default) or posix."`
	Unsynced  Text             `key:"unsynced" doc:"With kept, every crash only kills the process, and loses no write."`
	// Layout is derived from the other fields.
	Layout *Layout
	// LikelyFounder is the node that bootstraps, as far as the command lines show. Only a trial can confirm it.
	LikelyFounder raftdef.NodeID
	// Variables holds the values that references to variables have brought into the file.
	Variables []string

	PrimaryGroup Text `key:"primary_group" doc:"The Raft group that roles, counts and the selector leader refer to."`

	Date Date `key:"date" doc:"When the simulated wall clock starts. Default: 2030-01-01."`

	Voters          int           `key:"voters" doc:"The most nodes that vote, if the server chooses them itself."`
	ElectionTimeout *Range        `key:"election_timeout" doc:"The server's own election timeout, if it is fixed."`
	ExactTimers     bool          `key:"exact_timers" doc:"Makes a timer outside its bounds a failure, not a warning."`
	Startup         time.Duration `key:"startup" doc:"Time from the start of the server to its first election."`
	Features        []Text        `key:"features" doc:"Raft extensions that the server has: pre_vote, check_quorum."`
	ClockDrift      *script.PPM   `key:"clock_drift" doc:"The most drift that the server's leases allow for, such as 5%."`
	SkipFaults      []Text        `key:"skip_faults" doc:"Faults that the server does not claim to survive."`
	Waive           []Text        `key:"waive" doc:"Checks that do not apply by design, such as promises/removed-leader."`
}

// Date is a day, or a time in the format of RFC 3339.
type Date struct{ time.Time }

// StartDate returns the time at which the simulated wall clock starts.
func (f *File) StartDate() time.Time {
	if f.Date.IsZero() {
		return time.Date(2030, time.January, 1, 0, 0, 0, 0, time.UTC)
	}
	return f.Date.UTC()
}

// Has reports whether the file lists a feature.
func (f *File) Has(feature string) bool {
	return slices.ContainsFunc(f.Features, func(t Text) bool { return t.Text == feature })
}

// Waived returns the names under waive.
func (f *File) Waived() (names []string) {
	for _, name := range f.Waive {
		names = append(names, name.Text)
	}
	return names
}

// TakesTimeouts reports whether the server is told the scenario's election timeout.
func (f *File) TakesTimeouts() bool {
	return slices.ContainsFunc(f.launchTemplates(), func(t Template) bool {
		return t.Uses("election_ms") || t.Uses("election_max_ms")
	})
}

// Timing returns the timeouts that a scenario cannot set. A server that is not told the scenario's timeouts must not be
// held to deadlines derived from them, so it gets a default.
func (f *File) Timing() subject.Timing {
	timing := subject.Timing{Startup: f.Startup}
	if r := f.ElectionTimeout; r != nil {
		timing.ElectionMin, timing.ElectionMax = r.Min, r.Max
	} else if !f.TakesTimeouts() {
		timing.ElectionMin, timing.ElectionMax = time.Second, 2*time.Second
	}
	return timing
}

// Commands returns the command lines that belong to no host description. They run on a node's main host.
func (f *File) Commands() []*[]Template {
	commands := []*[]Template{&f.Client.Command}
	for _, steps := range f.Members.operations() {
		for i := range steps {
			commands = append(commands, &steps[i].Command)
		}
	}
	commands = append(commands, f.Operator.commands()...)
	return slices.DeleteFunc(commands, func(c *[]Template) bool { return *c == nil })
}

// Wire overrides what raftsim detects about the messages between nodes.
type Wire struct {
	script.Position
	// None is set by "wire: none".
	None   bool
	Proto  Paths            `key:"proto" doc:".proto files. Default: those beside the server file."`
	Fields map[string]Field `key:"fields" doc:"The server's names or paths for fields that are not recognized."`

	Decoder Text      `key:"decoder" doc:"A Starlark file that turns the bytes of a connection into records."`
	KeyLog  *Template `key:"keylog" doc:"The file to which a node that is not written in Go logs its TLS secrets."`

	FirstIndex Text  `key:"first_index" doc:"Index of the first log entry: 0 or 1."`
	WholeLog   *bool `key:"whole_log" doc:"Whether each append carries the log from its first entry."`
}

// FieldNames returns the value of wire.fields.
func (w *Wire) FieldNames() map[string]string {
	names := map[string]string{}
	for _, key := range slices.Sorted(maps.Keys(w.Fields)) {
		names[key] = w.Fields[key].Name.Text
	}
	return names
}

// FieldValues returns the values that wire.fields compares fields with.
func (w *Wire) FieldValues() map[string]string {
	values := map[string]string{}
	for _, key := range slices.Sorted(maps.Keys(w.Fields)) {
		values[key] = w.Fields[key].Is.Text
	}
	return values
}

// Field is a value of wire.fields. A name alone needs no braces.
type Field struct {
	script.Position
	Name Text `key:"field,required" doc:"The field's name, or its path with dots."`
	Is   Text `key:"is" doc:"The value that means yes, for success and vote_granted."`
}

// Paths lists files, relative to the server file. A single path needs no brackets.
type Paths []Text

// Log recognizes log lines. A role pattern may capture the term as "term", and the Raft group as "group".
type Log struct {
	script.Position
	Leader    *Pattern `key:"leader" doc:"The node has become the leader."`
	Follower  *Pattern `key:"follower" doc:"The node has become a follower."`
	Candidate *Pattern `key:"candidate" doc:"The node has started an election."`
	Restart   *Pattern `key:"restart" doc:"The server is about to exit by design and should be started again."`
}

// HasTerms reports whether the role patterns capture terms.
func (l *Log) HasTerms() bool { return l.Leader != nil && l.Leader.SubexpIndex("term") >= 0 }

// HasGroups reports whether the role patterns capture the name of a Raft group.
func (l *Log) HasGroups() bool { return l.Leader != nil && l.Leader.SubexpIndex("group") >= 0 }

// Members holds the administrative operations.
type Members struct {
	script.Position
	Form Text `key:"form" doc:"How the initial nodes join the first one: add, or late starts. Default: as needed."`

	FirstStartArgs []Template `key:"first_start_args" doc:"Extra arguments for a joiner while its directory is new."`

	JoinArgs []Template `key:"join_args" doc:"Extra arguments for a node that joins a running cluster."`
	Add      []Step     `key:"add" doc:"Registers {member}, before its server starts."`
	Promote  []Step     `key:"promote" doc:"Makes {member} a voter, if add only made it a learner."`
	Remove   []Step     `key:"remove" doc:"Removes {member}."`
	Transfer []Step     `key:"transfer" doc:"Transfers leadership to {member}."`
	Move     []Step     `key:"move" doc:"Changes the address of {member} from {member_old_ip} to {member_ip}."`

	MovesItself bool `key:"moves_itself" doc:"true if a member announces its new address itself, in place of move."`
}

func (m *Members) operations() [][]Step {
	return [][]Step{m.Add, m.Promote, m.Remove, m.Transfer, m.Move}
}

// Step is a command or an HTTP request within an administrative operation.
type Step struct {
	Request
	Command []Template `key:"command" doc:"Program and arguments. Exit code 0 means success."`
	Accept  *Match     `key:"accept" doc:"An error that also means success, such as 'already a member'."`
	Capture *Template  `key:"capture" doc:"Regular expression whose named groups become placeholders for later steps."`
}

// Text is a string and its position in the file.
type Text struct {
	script.Position
	Text string
}

// Pattern is a regular expression and its position in the file.
type Pattern struct {
	script.Position
	*regexp.Regexp
}

// Range is an interval of durations, written as 4s..9s.
type Range struct{ Min, Max time.Duration }

// Match recognizes a response: by its status, error or exit code if written as a number, otherwise by its text.
type Match struct {
	Code    int
	Pattern *regexp.Regexp
}

// String returns the match as YAML.
func (m Match) String() string {
	if m.Pattern == nil {
		return strconv.Itoa(m.Code)
	}
	return "'" + strings.ReplaceAll(m.Pattern.String(), "'", "''") + "'"
}

// Matches reports whether a response matches. A nil Match matches nothing.
func (m *Match) Matches(code int, text []byte) bool {
	switch {
	case m == nil:
		return false
	case m.Pattern != nil:
		return m.Pattern.Match(text)
	}
	return m.Code == code
}

// KillsOnly reports whether a crash ends only the processes, and leaves their unsynced writes.
func (f *File) KillsOnly() bool { return f.Unsynced.Text == "kept" }
