package exemptions_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/capability"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/internal/wire"
	"raftsim/internal/wire/mapping"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
	"raftsim/sim"
)

// This file presents the built-in Raft as a program of which only JSON messages are visible. As for a server, their
// vocabulary is learned in a fault-free run.

type object = map[string]any

// spelling edits the usual body of a message.
type spelling func(n *node, m *raftdef.Message, body object)

func shifts(field string, by raftdef.Index) spelling {
	return func(_ *node, _ *raftdef.Message, body object) {
		if index, ok := body[field].(raftdef.Index); ok {
			body[field] = index + by
		}
	}
}

func respells(kind raftdef.MessageKind, edit spelling) spelling {
	return func(n *node, m *raftdef.Message, body object) {
		if m.Kind == kind {
			edit(n, m, body)
		}
	}
}

var spellings = map[string]spelling{
	"usual":           func(*node, *raftdef.Message, object) {},
	"commit-length":   shifts("leader_commit", 1),
	"commit-from-100": shifts("leader_commit", 100),
	"last-length":     shifts("last_log_index", 1),
	"last-from-100":   shifts("last_log_index", 100),
	"match-from-100":  shifts("match_index", 100),
	"commit-from-1": respells(raftdef.MsgAppendEntries, func(_ *node, m *raftdef.Message, body object) {
		body["leader_commit"] = max(m.Append.Commit, 1)
	}),
	"segments": respells(raftdef.MsgAppendEntries, func(_ *node, m *raftdef.Message, body object) {
		body["segment"], body["prev_log_index"] = m.Append.PrevIndex/4, m.Append.PrevIndex%4
	}),
	"whole-log": respells(raftdef.MsgAppendEntries, func(n *node, m *raftdef.Message, body object) {
		if a := &m.Append; len(a.Entries) > 0 {
			body["entries"] = spellEntries(slices.Concat(n.Core().Entries(1, a.PrevIndex), a.Entries))
		}
	}),
	"bare-heartbeats": respells(raftdef.MsgAppendEntries, func(_ *node, m *raftdef.Message, body object) {
		if len(m.Append.Entries) == 0 {
			clear(body)
			body["type"], body["term"], body["leader_id"] = "heartbeat", m.Term, m.From
		}
	}),
	// These heartbeats say no more than bare ones, but seem to have a commit index.
	"stale-heartbeats": respells(raftdef.MsgAppendEntries, func(n *node, m *raftdef.Message, body object) {
		if len(m.Append.Entries) > 0 {
			n.announced = m.Append.Commit
		}
		body["leader_commit"] = n.announced
	}),
	"catch-up-rpc":         catchesUp(func(entries []object) any { return entries }),
	"encoded-catch-up-rpc": catchesUp(func(entries []object) any { return fmt.Sprintf("%x", entries) }),
	"encoded-replies": respells(raftdef.MsgAppendReply, func(_ *node, _ *raftdef.Message, body object) {
		data := fmt.Sprintf("%x", fmt.Sprint(body))
		clear(body)
		body["type"], body["data"] = "blob", data
	}),
	"founding-rpc": func(_ *node, m *raftdef.Message, body object) {
		if m.Term == 1 && (m.Kind == raftdef.MsgRequestVote || m.Kind == raftdef.MsgVoteReply) {
			clear(body)
			body["type"] = "found_cluster"
		}
	},
	"refusal-code": respells(raftdef.MsgVoteReply, codesRefusal),
	"unpaired-refusal-code": respells(raftdef.MsgVoteReply, func(n *node, m *raftdef.Message, body object) {
		codesRefusal(n, m, body)
		delete(body, "in_reply_to")
	}),
	"two-success-codes":      grantsLaterVotesWith(3),
	"second-code-as-refusal": grantsLaterVotesWith(0),
	// The second group has the same elections, and the commands and the early heartbeats that this one leaves out.
	twoGroups: respells(raftdef.MsgAppendEntries, func(n *node, m *raftdef.Message, body object) {
		for i, e := range body["entries"].([]object) {
			if m.Append.Entries[i].Index%2 == 0 {
				e["command"] = ""
			}
		}
		if len(m.Append.Entries) == 0 && !n.ailing() {
			clear(body)
		}
	}),
}

const twoGroups = "two-groups"

func catchesUp(encode func(entries []object) any) spelling {
	return respells(raftdef.MsgAppendEntries, func(_ *node, m *raftdef.Message, body object) {
		if a := &m.Append; len(a.Entries) > 0 && a.PrevIndex+1 < a.Commit {
			clear(body)
			body["type"], body["missed"] = "catch_up", encode(spellEntries(a.Entries))
		}
	})
}

// grantsLaterVotesWith has a second code for yes, which the fault-free run does not show. raftsim reads 0 as no.
func grantsLaterVotesWith(code int) spelling {
	return respells(raftdef.MsgVoteReply, func(n *node, m *raftdef.Message, body object) {
		codesRefusal(n, m, body)
		if m.VoteReply.Granted && m.Term > 1 {
			body["vote_granted"] = code
		}
	})
}

func codesRefusal(_ *node, m *raftdef.Message, body object) {
	body["vote_granted"] = 2
	if m.VoteReply.Granted {
		body["vote_granted"] = 1
	}
}

func spell(m *raftdef.Message) object {
	body := object{"term": m.Term}
	switch a := &m.Append; m.Kind {
	case raftdef.MsgRequestVote:
		body["type"], body["msg_id"] = "request_vote", m.Term
		body["last_log_index"], body["last_log_term"] = m.RequestVote.LastIndex, m.RequestVote.LastTerm
	case raftdef.MsgVoteReply:
		body["type"], body["in_reply_to"], body["vote_granted"] = "request_vote_reply", m.Term, m.VoteReply.Granted
	case raftdef.MsgAppendEntries:
		body["type"], body["entries"], body["leader_commit"] = "append_entries", spellEntries(a.Entries), a.Commit
		body["prev_log_index"], body["prev_log_term"] = a.PrevIndex, a.PrevTerm
	case raftdef.MsgAppendReply:
		body["type"] = "append_entries_reply"
		body["success"], body["match_index"] = m.AppendReply.Success, m.AppendReply.Match
	}
	return body
}

func spellEntries(entries []raftdef.Entry) []object {
	spelled := []object{}
	for _, e := range entries {
		spelled = append(spelled, object{"term": e.Term, "command": strings.ToValidUTF8(string(e.Data), " ")})
	}
	return spelled
}

// decoder is shared by the nodes of a run. tap is nil while the vocabulary is being learned.
type decoder struct {
	mapper *mapping.Mapper
	tap    *wire.Tap
}

// packet is a message with its decoded forms.
type packet struct {
	nodeenv.Message
	primary, secondary []*wire.Message
}

// speller is both the process that the simulation sees, and the environment that the node sees.
type speller struct {
	nodeenv.Process
	nodeenv.Env
	decoder
	node     *node
	spelling spelling
	grouped  bool
}

func (s *speller) WireTap() *wire.Tap { return s.tap }

func (s *speller) decode(m *raftdef.Message, body object) []*wire.Message {
	line, err := json.Marshal(object{"body": body})
	if err != nil {
		panic(err)
	}
	messages, err := s.mapper.MapJSON(m.From, m.To, line)
	if err != nil {
		panic(err)
	}
	return messages
}

func (s *speller) Send(to raftdef.NodeID, message nodeenv.Message) {
	m := message.(*raftdef.Message)
	body := spell(m)
	s.spelling(s.node, m, body)
	p := &packet{Message: m, primary: s.decode(m, body)}
	for _, w := range p.primary {
		s.tap.Sent(w)
	}
	if w, ok := wire.Convert(m, false); ok && s.grouped && s.tap != nil {
		w.From, w.To, w.Group, w.Secondary = m.From, to, "second", true
		p.secondary = append(p.secondary, &w)
		s.tap.SentInGroup(&w)
	}
	s.Env.Send(to, p)
}

func (s *speller) Receive(from raftdef.NodeID, message nodeenv.Message) {
	p := message.(*packet)
	for _, w := range p.primary {
		s.tap.Delivered(w)
	}
	for _, w := range p.secondary {
		s.tap.DeliveredInGroup(w)
	}
	s.node.Receive(from, p.Message)
}

// literal, before a spelling, has raftsim read its messages as if they had the usual one.
const literal = "literal:"

// openWire takes a key of [spellings], and then keys of [changes].
func openWire(t *testing.T, switches []string) *subject.Subject {
	name, isLiteral := strings.CutPrefix(switches[0], literal)
	require.Contains(t, spellings, name)
	open := func(name string, newDecoder func() any) *subject.Subject {
		s := &subject.Subject{Name: "wire", Declared: &capability.Set{Have: capability.KeyValue}}
		selected := selectChanges(t, s, switches[1:])
		s.Boot = func(id raftdef.NodeID, env nodeenv.Env, o nodeenv.Options) (nodeenv.Process, error) {
			shared := env.(interface{ Shared(any, func() any) any }).Shared(decoder{}, newDecoder)
			p := &speller{Env: env, decoder: shared.(decoder), spelling: spellings[name]}
			p.grouped = switches[0] == twoGroups
			n, err := bootNode(id, p, o, selected)
			p.Process, p.node = n, n
			return p, err
		}
		return s
	}
	learned, learner := name, mapping.New(mapping.Options{})
	if isLiteral {
		learned = "usual"
	}
	v := learn(t, learner, open(learned, func() any { return decoder{mapper: learner} }))
	s := open(name, func() any { return decoder{v.NewMapper(), wire.NewTap(v.Dialect())} })
	*s.Declared = s.Declared.WithWire(v.Dialect())
	return s
}

// learn shows a mapper some writes and an idle cluster, before the onset of the bugs.
func learn(t *testing.T, mapper *mapping.Mapper, s *subject.Subject) *mapping.Vocabulary {
	const text = "duration: 1s\ntimeline: [{at: 0s, timeout: n1}, {at: 400ms, cut: {from: clients, to: all}}]"
	s.Declared.Have |= capability.KeyValue
	scenariotest.Play(t, text+scenariotest.Writers, scenarios.Options{Subject: s, Start: func(w *sim.World) {
		w.At(600*time.Millisecond, mapper.MarkIdle)
		w.At(900*time.Millisecond, func() {
			mapper.MarkSettled(0)
			w.Stop()
		})
	}})
	v, err := mapper.Vocabulary()
	require.NoError(t, err)
	return v
}
