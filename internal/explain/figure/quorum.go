package figure

import (
	"fmt"
	"slices"

	"raftsim/internal/explain/narrative"
	"raftsim/internal/explain/recording"
	"raftsim/internal/failure"
	"raftsim/internal/util/quorums"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

// Quorum is the support for one decision.
type Quorum struct {
	Title string
	Seats []Seat
	// Count compares the support with the quorum size, and Short reports that it is less.
	Count string
	Short bool
}

// Seat is one node in a quorum.
type Seat struct {
	Node raftdef.NodeID
	// Supports reports that the node has voted or acknowledged, and Twice that it has done so for a rival too.
	Supports, Twice bool
	// Outside is "learner" or "no voter" for a node that does not count, and otherwise "".
	Outside string
}

// minority holds the templates for a failure whose Group is too few of its Voters.
type minority struct {
	caption, title string
	needs          size
}

// size returns the number of voters that one kind of decision needs.
type size func(t *quorums.Table, voters int) int

func toElect(t *quorums.Table, voters int) int   { return t.Elect(voters) }
func toCommit(t *quorums.Table, voters int) int  { return t.Commit(voters) }
func toConfirm(t *quorums.Table, voters int) int { return t.Confirm(voters) }

var (
	tooFewVotes     = minority{"The votes for {node} in term {term}", "{node} leads term {term}", toElect}
	tooFewAcks      = minority{"The nodes that have acknowledged entry {index}", "{node} commits entry {index}", toCommit}
	tooFewCopies    = minority{"The nodes that have entry {index} on disk", "{node} commits entry {index}", toCommit}
	tooFewReached   = minority{"The nodes that {node} could reach", "{node} commits in term {term}", toCommit}
	tooFewElectors  = minority{"The nodes that {node} could reach", "{node} leads term {term}", toElect}
	tooFewChanged   = minority{"The nodes that have the first change", "{node} starts a second", toCommit}
	tooFewConfirmed = minority{"The nodes that have confirmed the leader", "{node} serves a read", toConfirm}
)

var minorities = map[string]minority{
	"election-safety/minority-leader":            tooFewVotes,
	"refinement/leader-without-majority":         tooFewVotes,
	"refinement/leader-without-joint-majority":   tooFewVotes,
	"committed-entries/not-acknowledged":         tooFewAcks,
	"refinement/commit-without-majority":         tooFewAcks,
	"refinement/commit-without-joint-majority":   tooFewAcks,
	"committed-entries/no-majority":              tooFewCopies,
	"committed-entries/wrong-voters":             tooFewReached,
	"committed-entries/old-voters-ignored":       tooFewReached,
	"election-safety/elected-without-old-voters": tooFewElectors,
	"committed-entries/change-too-early":         tooFewReached,
	"committed-entries/removal-without-majority": tooFewReached,
	"committed-entries/changes-overlap":          tooFewChanged,
	"election-safety/non-voter-counted":          tooFewElectors,
	"committed-entries/no-joint-majority":        tooFewCopies,
	"refinement/read-unconfirmed":                tooFewConfirmed,
}

func (s scene) minority(m minority) *Figure {
	return &Figure{Caption: s.Prose(m.caption), Quorums: []Quorum{s.quorum(s.Prose(m.title), m.needs, s.Group, s.Voters)}}
}

const earlyAnswer = "committed-entries/answered-before-commit"

// acknowledgements shows the nodes that a leader knew to have an entry when it answered the entry's client. It returns
// nil unless they are known to be too few.
func (s scene) acknowledgements() *Figure {
	leader := s.track(s.Node).At(s.at)
	if leader.Role != raftdef.Leader {
		return nil
	}
	holders := []raftdef.NodeID{s.Node}
	for _, t := range s.run.Traffic {
		if t.Event > s.at || t.Kind != wire.AppendReply || !t.Delivered || t.To != s.Node || t.Rejected {
			continue
		}
		if t.Append.Term == 0 {
			return nil
		}
		if t.Append.Term == leader.Term && t.Append.End >= s.Index {
			holders = append(holders, t.From)
		}
	}
	q := s.quorum(s.Prose("{node} answers the client"), toCommit, holders, s.run.VotersOf(s.Node, s.at)...)
	if !q.Short {
		return nil
	}
	return &Figure{Caption: s.Prose(tooFewAcks.caption), Quorums: []Quorum{q}}
}

// quorum gives a seat to every voter and every node that has run. It counts the support in each set of voters.
// Without sets, the voters are not known, and it only shows the support.
func (s scene) quorum(title string, needs size, support []raftdef.NodeID, sets ...[]raftdef.NodeID) Quorum {
	q := Quorum{Title: title}
	for i := range s.run.Nodes {
		t := &s.run.Nodes[i]
		seat := Seat{Node: t.ID, Supports: slices.Contains(support, t.ID)}
		switch {
		case slices.Contains(slices.Concat(sets...), t.ID):
		case len(sets) == 0 && t.Index(s.at) >= 0:
		case slices.Contains(s.run.Learners(s.at), t.ID):
			seat.Outside = "learner"
		case t.Index(s.at) >= 0:
			seat.Outside = "no voter"
		default:
			continue
		}
		q.Seats = append(q.Seats, seat)
	}
	for i, voters := range sets {
		n := len(voters) - len(failure.Without(voters, support))
		if i > 0 {
			q.Count += "; old voters: "
		}
		q.Count += fmt.Sprintf("%d of %d", n, len(voters))
		if least := needs(recording.Quorums(s.run), len(voters)); n < least {
			q.Count, q.Short = q.Count+fmt.Sprintf(", needs %d", least), true
		}
	}
	return q
}

// election shows the votes of one term that have reached each candidate.
func (s scene) election(caption string, term raftdef.Term, candidates ...raftdef.NodeID) *Figure {
	f, cast := &Figure{Caption: s.Prose(caption)}, map[raftdef.NodeID]int{}
	for _, id := range candidates {
		var votes []raftdef.NodeID
		began := s.campaign(id, term)
		if began >= 0 {
			votes = append(votes, id)
		} else {
			began = s.at
		}
		for i := range s.at + 1 {
			e := &s.run.Events[i]
			granted := e.Kind == recording.Vote && e.RPC == raftdef.MsgVoteReply && e.Node == id && e.Term == term
			if granted && !slices.Contains(votes, e.From) {
				votes = append(votes, e.From)
			}
		}
		for _, voter := range votes {
			cast[voter]++
		}
		f.Quorums = append(f.Quorums, s.quorum("votes for "+id.String(), toElect, votes, s.run.VotersOf(id, began)...))
	}
	if !slices.ContainsFunc(s.run.Events, func(e recording.Event) bool { return e.RPC == raftdef.MsgVoteReply }) {
		return nil // the subject's votes are not visible
	}
	for _, q := range f.Quorums {
		for i, seat := range q.Seats {
			q.Seats[i].Twice = seat.Supports && cast[seat.Node] > 1
		}
	}
	return f
}

// change shows the voters before and after a membership change.
func (s scene) change() *Figure {
	voters := func(title string, ids []raftdef.NodeID) Quorum {
		q := s.quorum(title, toElect, ids, ids)
		elect, commit := recording.Quorums(s.run).Elect(len(ids)), recording.Quorums(s.run).Commit(len(ids))
		q.Count = fmt.Sprintf("any %d decide", elect)
		if elect != commit {
			q.Count = fmt.Sprintf("any %d elect, any %d commit", elect, commit)
		}
		return q
	}
	return &Figure{
		Caption: s.Prose("Entry {index} changes the voters in one step"),
		Quorums: []Quorum{voters("before", s.Group), voters("after", s.Voters)},
	}
}

// maxRows bounds the height of a figure.
const maxRows = 4

func (s scene) splitVote() *Figure {
	splits := slices.DeleteFunc(narrative.Splits(s.run), func(split narrative.Split) bool {
		began := s.campaign(split.Candidates[0], split.Term)
		return began < 0 || s.To > 0 && s.run.Events[began].At > s.To // after the outage
	})
	if len(splits) == 0 {
		return nil
	}
	last := splits[len(splits)-1]
	caption := fmt.Sprintf("The split vote of term %d, between %d candidates", last.Term, len(last.Candidates))
	return s.election(caption, last.Term, last.Candidates[:min(len(last.Candidates), maxRows)]...)
}
