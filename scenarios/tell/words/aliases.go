// Package words forwards to raftsim/internal/explain/words.
//
// Deprecated: this package implements raftsim, and gets no new names. Use [raftsim/scenarios].
package words

import (
	fmt "fmt"
	play "raftsim/internal/engine/timeline"
	impl "raftsim/internal/explain/words"
	script "raftsim/internal/model/script"
	raft "raftsim/raft"
	kv "raftsim/raft/kv"
	sim "raftsim/sim"
	time "time"
)

func Action(e *script.Entry, s *play.Started) string { return impl.Action(e, s) }

func ActionEnd(e *script.Entry, s *play.Started) string { return impl.ActionEnd(e, s) }

const Acts = impl.Acts

func Again(request string) string { return impl.Again(request) }

func Answer(e *sim.Event, op kv.Op) string { return impl.Answer(e, op) }

const AppendOnly = impl.AppendOnly

const Asks = impl.Asks

func Changes(was, now *raft.Status, who raft.NodeID) []string { return impl.Changes(was, now, who) }

func Clock(id raft.NodeID, c sim.Clock) string { return impl.Clock(id, c) }

func Count(n int, noun string) string { return impl.Count(n, noun) }

func Cuts(links map[raft.NodeID][]raft.NodeID) []string { return impl.Cuts(links) }

func Duration(d time.Duration) string { return impl.Duration(d) }

func Ending(property, detail string) string { return impl.Ending(property, detail) }

func Entries(first, last raft.Index) string { return impl.Entries(first, last) }

func Event(e *sim.Event) string { return impl.Event(e) }

const Expired = impl.Expired

const Faultless = impl.Faultless

const Follows = impl.Follows

func Groups(groups [][]raft.NodeID) string { return impl.Groups(groups) }

const HandOver = impl.HandOver

const Hint = impl.Hint

func Insert(text, more string) string { return impl.Insert(text, more) }

func Link(l sim.Link) string { return impl.Link(l) }

func LinkRule(l *script.LinkRule) string { return impl.LinkRule(l) }

func List[T fmt.Stringer](all []T) string { return impl.List(all) }

func Message(sent sim.Message) string { return impl.Message(sent) }

func Moment(e *script.Entry, s *play.Started) string { return impl.Moment(e, s) }

const NewVote = impl.NewVote

const NoMajority = impl.NoMajority

const NoOp = impl.NoOp

const OlderTerm = impl.OlderTerm

func Operation(op kv.Op, key, value, expect string) string {
	return impl.Operation(op, key, value, expect)
}

const Patience = impl.Patience

func Place(i raft.Index, t raft.Term) string { return impl.Place(i, t) }

// Random keeps its released text. Explanations omit the second sentence.
const Random = "in Raft, a split vote costs another election timeout. A wider timeout range makes split votes " +
	"rarer (paper §5.2)"

const Replaced = impl.Replaced

func Right(detail string) string { return impl.Right(detail) }

func Rounded(text string) string { return impl.Rounded(text) }

func Rule(detail string) (string, bool) { return impl.Rule(detail) }

const SameWithout = impl.SameWithout

func Scenario(note string) string { return impl.Scenario(note) }

func Sentence(text string) string { return impl.Sentence(text) }

func Span(least, most time.Duration) string { return impl.Span(least, most) }

func Standing(event, change string) string { return impl.Standing(event, change) }

const Stands = impl.Stands

func Tick(node raft.NodeID) string { return impl.Tick(node) }

func Unaware(id, leader raft.NodeID, term raft.Term) string { return impl.Unaware(id, leader, term) }

func Unreferenced(text string) string { return impl.Unreferenced(text) }

const UpToDate = impl.UpToDate

func Value(v string) string { return impl.Value(v) }
