package maelstrom

import (
	"slices"

	"raftsim/internal/model/capability"
	"raftsim/internal/wire"
	"raftsim/internal/wire/mapping"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

const (
	// learningWrites is the number of writes from which a program's dialect is learned, and learningSteps the number
	// of trial intervals that follow each, so that heartbeats carry its commit index.
	learningWrites = 3
	learningSteps  = 5
)

// protocol is what raftsim has understood of a program's Raft messages. Runs share it.
type protocol struct {
	vocabulary *mapping.Vocabulary
	dialect    *wire.Dialect
}

// decoder maps the messages of one run. Its tap is nil in the run that learns the protocol.
type decoder struct {
	mapper *mapping.Mapper
	tap    *wire.Tap
	failed bool
}

// learnProtocol runs the program in a trial. It returns nil if the program's messages are not recognized as Raft's.
func learnProtocol(profile Profile, start Start) *protocol {
	learner := &decoder{mapper: mapping.New(mapping.Options{})}
	t := newTrial(profile, func(c Config) (Process, error) {
		c.decoder = learner
		return start(c)
	}, 0)
	defer t.world.Close()
	for range learningWrites {
		if _, ok := t.write(); !ok {
			break
		}
		for range learningSteps {
			t.step()
		}
	}
	t.testCodes(learner.mapper)
	vocabulary, err := learner.mapper.Vocabulary()
	if err != nil || learner.failed {
		return nil
	}
	p := &protocol{vocabulary, vocabulary.Dialect()}
	p.dialect.Volatile = profile.InMemory
	return p
}

// testCodes pauses the nodes in turn, until other leaders have confirmed or refuted the codes that replies have instead
// of a boolean. Each round replaces the leader, and of more elections than nodes, one node must win two.
func (t *trial) testCodes(mapper *mapping.Mapper) {
	for turn := 0; turn < trialNodes*trialNodes && mapper.NeedsAnotherLeader(); turn++ {
		id := raftdef.NodeID(turn%trialNodes + 1)
		mapper.MarkFault()
		t.world.Pause(id)
		if _, ok := t.write(); !ok {
			return
		}
		t.world.Resume(id)
		for range learningSteps {
			t.step()
		}
	}
}

// declare adds the wire checks to a subject. Messages verify durable-promises, which state reports cannot.
func (p *protocol) declare(s *subject.Subject) {
	if p == nil {
		return
	}
	declared := s.Capabilities().Without(capability.Durability).WithWire(p.dialect)
	s.Declared = &declared
	s.Unjudged = slices.DeleteFunc(s.Unjudged, func(name string) bool {
		_, onTheWire := declared.WireChecks[name]
		return onTheWire
	})
}

// decoderFor returns the decoder that the nodes of a run share, or nil.
func (p *protocol) decoderFor(env nodeenv.Env) *decoder {
	sim, ok := env.(interface{ Shared(any, func() any) any })
	if p == nil || !ok {
		return nil
	}
	return sim.Shared(p, func() any {
		return &decoder{mapper: p.vocabulary.NewMapper(), tap: wire.NewTap(p.dialect)}
	}).(*decoder)
}

// WireTap implements [wire.Source].
func (n *Node) WireTap() *wire.Tap {
	if n.config.decoder == nil {
		return nil
	}
	return n.config.decoder.tap
}

// sent decodes a message that leaves a node.
func (d *decoder) sent(from, to raftdef.NodeID, m *message) {
	if d == nil || d.failed || m.fromClient {
		return
	}
	var err error
	if m.decoded, err = d.mapper.MapJSON(from, to, m.line); err != nil {
		d.failed = true
		d.tap.Off(err.Error())
	}
	for _, decoded := range m.decoded {
		d.tap.Sent(decoded)
	}
}

func (d *decoder) delivered(m *message) {
	for _, decoded := range m.decoded {
		d.tap.Delivered(decoded)
	}
}
