package maelstrom

import (
	"slices"

	"raftsim/internal/linux/kernel/vfs"
	"raftsim/raft/kv"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/raft/wal"
	"raftsim/scenarios/subject"
)

// Process is a running program. Hosts implement it by embedding a [*Node].
type Process interface {
	nodeenv.Process
	protocol() *Node
}

//lint:ignore U1000 types in other packages implement Process by embedding Node
func (n *Node) protocol() *Node { return n }

// Start starts a program. It sets the callbacks in the Config and passes it to [NewNode].
type Start func(Config) (Process, error)

// Subject returns the subject whose nodes are started by start. It first runs the program briefly to complete the
// profile.
func Subject(name, version string, profile Profile, start Start) *subject.Subject {
	// The trial gets raftsim's settings in any case, because a program may need them to declare its features.
	stated := profile.Timing.Fixed()
	profile.discover(start)
	profile.statesTiming = stated
	s := &subject.Subject{
		Name: name, Version: version, Plain: true, Timing: profile.Timing,
		Lacks:    slices.DeleteFunc(subject.Features(), profile.has),
		Excludes: []subject.Fault{subject.FaultWipe}, // a wiped node would need a new name
		// State reports do not carry enough for these checks.
		Unjudged: []string{"durable-promises", "durable-state", "refinement", "incarnations"},
	}
	if !profile.has(subject.Membership) {
		s.Unjudged = append(s.Unjudged, "configuration-changes")
	}
	if profile.InMemory {
		s.Excludes = append(s.Excludes, subject.FaultCrash, subject.FaultDiskError)
	}
	protocol := learnProtocol(profile, start)
	s.Boot = func(id raftdef.NodeID, env nodeenv.Env, o nodeenv.Options) (nodeenv.Process, error) {
		if o.Voters == nil && !profile.has(subject.Membership) {
			return nonMember{&profile}, nil
		}
		if disk, ok := env.(vfs.Disk); ok && profile.POSIXDisk {
			disk.Drive().POSIX = true
		}
		return start(Config{ID: id, Env: env, Options: o, Profile: profile, decoder: protocol.decoderFor(env)})
	}
	protocol.declare(s) // last, because a subject without Boot has the capabilities of the built-in Raft
	s.Declared = new(s.Capabilities())
	s.Declared.Options = profile.options()
	return s
}

// nonMember stands in for a node outside the cluster when the program cannot add members.
type nonMember struct{ profile *Profile }

func (nonMember) Receive(raftdef.NodeID, nodeenv.Message) {}
func (nonMember) Timer(nodeenv.TimerID)                   {}
func (nonMember) Synced(wal.SyncTicket, error)            {}
func (nonMember) Request(nodeenv.ClientID, *kv.Request)   {}
func (m nonMember) Cannot(action string) string           { return m.profile.cannot(action) }
