package mapping

import (
	"encoding/json"

	"raftsim/internal/wire/record"
)

// Learned is the part of a [Vocabulary] that does not follow from its [Options]. It can be stored as JSON, in a form
// that only the same build can read.
type Learned struct {
	Seen   observed
	Habits habits
}

// Learned returns what the vocabulary adds to its options.
func (v *Vocabulary) Learned() Learned { return Learned{v.seen, v.habits} }

// Protocol returns the protocol between the nodes.
func (l Learned) Protocol() record.Protocol { return l.Seen.protocol }

// NewMapper returns a mapper for another run of the implementation. The options must equal those of the first run.
func (l Learned) NewMapper(options Options) *Mapper {
	m := New(options)
	m.seen, m.habits, m.sample = l.Seen, l.Habits, nil
	m.useGuesses(l.Seen.guessed)
	return m
}

// The following types are stored as arrays of their fields.

func (o *observed) stored() *[]any {
	return &[]any{
		&o.protocol, &o.kinds, &o.others, &o.problem, &o.hasEntries, &o.hiddenMembers,
		&o.raftpb, &o.exact, &o.grouped, &o.votesAfterEntries, &o.ownFields, &o.ownLabels, &o.entryPaths,
		&o.unknownLabels, &o.guessed, &o.ownHeartbeat, &o.methods, &o.entryKeys,
	}
}

func (k *observedKind) stored() *[]any {
	return &[]any{
		&k.seen, &k.paired, &k.label, &k.fields, &k.candidates, &k.paths, &k.namesGroup, &k.zeroMeansNo, &k.sender,
		&k.severalSenders,
	}
}

func (h *habits) stored() *[]any {
	return &[]any{
		&h.dialect, &h.dropped, &h.droppedFromEntries, &h.lowestLast, &h.initialCommit, &h.notes, &h.emptyPrevious,
		&h.coded, &h.yes, &h.deniesHeartbeats,
	}
}

func (o *observed) MarshalJSON() ([]byte, error)     { return json.Marshal(o.stored()) }
func (k *observedKind) MarshalJSON() ([]byte, error) { return json.Marshal(k.stored()) }
func (h *habits) MarshalJSON() ([]byte, error)       { return json.Marshal(h.stored()) }

func (o *observed) UnmarshalJSON(data []byte) error     { return json.Unmarshal(data, o.stored()) }
func (k *observedKind) UnmarshalJSON(data []byte) error { return json.Unmarshal(data, k.stored()) }
func (h *habits) UnmarshalJSON(data []byte) error       { return json.Unmarshal(data, h.stored()) }
