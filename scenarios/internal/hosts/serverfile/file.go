// Package serverfile reads server files, which describe how to start a native server and how to talk to it.
//
// The types in this file are the format. Their tags drive both the decoder and the JSON Schema: key is the YAML key,
// followed by ",required" if it must be present, and doc is the description that editors show.
package serverfile

import (
	"regexp"
	"slices"
	"time"

	"raftsim/scenarios/script"
	"raftsim/scenarios/subject"
)

// File is a validated server file.
type File struct {
	script.Position
	Name    Text                `key:"name,required" doc:"Name in results: letters, digits, dots and dashes."`
	Command []Template          `key:"command,required" doc:"Program and arguments that start one node."`
	Env     map[string]Template `key:"env" doc:"Environment of the server, the client and member commands."`
	Peer    *Template           `key:"peer" doc:"One element of {peers} and {others}."`
	Client  Client              `key:"client,required" doc:"How to read and write keys."`
	Log     Log                 `key:"log" doc:"Regular expressions for lines of standard output and standard error."`
	Members Members             `key:"members" doc:"Administrative operations. They run on the leader's host."`

	ElectionTimeout *Range        `key:"election_timeout" doc:"The server's own election timeout, if it is fixed."`
	Startup         time.Duration `key:"startup" doc:"Time from the start of the server to its first election."`
	Features        []Text        `key:"features" doc:"Raft extensions that the server has: pre_vote, check_quorum."`
	SkipFaults      []Text        `key:"skip_faults" doc:"Faults that the server does not claim to survive."`
}

// Has reports whether the file lists a feature.
func (f *File) Has(feature string) bool {
	return slices.ContainsFunc(f.Features, func(t Text) bool { return t.Text == feature })
}

// Timing returns the timeouts that a scenario cannot set.
func (f *File) Timing() subject.Timing {
	timing := subject.Timing{Startup: f.Startup}
	if r := f.ElectionTimeout; r != nil {
		timing.ElectionMin, timing.ElectionMax = r.Min, r.Max
	}
	return timing
}

// Commands returns every command line in the file, starting with the server's.
func (f *File) Commands() []*[]Template {
	commands := []*[]Template{&f.Command, &f.Client.Command}
	for _, steps := range f.Members.operations() {
		for i := range steps {
			commands = append(commands, &steps[i].Command)
		}
	}
	return slices.DeleteFunc(commands, func(c *[]Template) bool { return *c == nil })
}

// Client selects exactly one way of sending requests.
type Client struct {
	script.Position
	HTTP    *HTTP      `key:"http" doc:"One HTTP request per operation."`
	Command []Template `key:"command" doc:"Program that takes Maelstrom lin-kv requests on standard input."`
	NATS    *Template  `key:"nats" doc:"Address of a NATS server with JetStream, as IP:port."`
	Raftd   *Template  `key:"raftd" doc:"Address of raftd's gRPC service, as IP:port."`

	Definite []Match `key:"definite" doc:"Errors that guarantee that the operation had no effect."`
}

// HTTP maps the operations of a key-value store to requests.
type HTTP struct {
	Write Request `key:"write,required" doc:"Sets {key} to {value}."`
	Read  Read    `key:"read,required" doc:"Returns the value of {key}."`
	CAS   *CAS    `key:"cas" doc:"Sets {key} to {value} if it holds {expect}."`
}

// Request is an HTTP request. Any 2xx response means success.
type Request struct {
	script.Position
	Method  Text                `key:"method" doc:"Default: POST with a body, GET without."`
	URL     *Template           `key:"url" doc:"For example http://{ip}:7000/kv/{key}."`
	Headers map[string]Template `key:"headers" doc:"Request headers."`
	Body    *Template           `key:"body" doc:"Request body."`
}

// Extract locates a value in a response body.
type Extract struct {
	Value  Text `key:"value" doc:"Path of the key's value in a JSON response, such as kvs.0.value."`
	Base64 bool `key:"base64" doc:"Whether the returned value is base64-encoded."`
}

// Read is a request that returns a value.
type Read struct {
	Request
	Extract
	Missing *Match `key:"missing" doc:"The response for a key that does not exist."`
}

// CAS is a compare-and-swap request.
type CAS struct {
	Request
	Extract
	Mismatch Match `key:"mismatch,required" doc:"The response when the key does not hold {expect}."`
}

// Log recognizes log lines. A role pattern may capture the term in a group named "term".
type Log struct {
	script.Position
	Leader    *Pattern `key:"leader" doc:"The node has become the leader."`
	Follower  *Pattern `key:"follower" doc:"The node has become a follower."`
	Candidate *Pattern `key:"candidate" doc:"The node has started an election."`
	Restart   *Pattern `key:"restart" doc:"The server is about to exit by design and should be started again."`
}

// HasTerms reports whether the role patterns capture terms.
func (l *Log) HasTerms() bool { return l.Leader != nil && l.Leader.SubexpIndex("term") >= 0 }

// Members holds the administrative operations.
type Members struct {
	script.Position
	JoinArgs []Template `key:"join_args" doc:"Extra arguments for a node that joins a running cluster."`
	Add      []Step     `key:"add" doc:"Registers {member}, before its server starts."`
	Promote  []Step     `key:"promote" doc:"Makes {member} a voter, if add only made it a learner."`
	Remove   []Step     `key:"remove" doc:"Removes {member}."`
	Transfer []Step     `key:"transfer" doc:"Transfers leadership to {member}."`
}

func (m *Members) operations() [][]Step { return [][]Step{m.Add, m.Promote, m.Remove, m.Transfer} }

// Step is a command or an HTTP request within an administrative operation.
type Step struct {
	Request
	Command []Template `key:"command" doc:"Program and arguments. Exit code 0 means success."`
	Accept  *Match     `key:"accept" doc:"An error that also means success, such as 'already a member'."`
	Capture *Template  `key:"capture" doc:"Regular expression whose named groups become placeholders for this member."`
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

// IsDefinite reports whether the file lists an error as having had no effect.
func (c *Client) IsDefinite(code int, text []byte) bool {
	return slices.ContainsFunc(c.Definite, func(m Match) bool { return m.Matches(code, text) })
}
