package wire_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"raftsim/internal/wire"
	"raftsim/internal/wire/record"
	"raftsim/raft/raftdef"
)

// This file generates spellings of Raft's messages.

// fieldNames holds the paper's name of each field, a synonym, and a name that raftsim does not know.
var fieldNames = [][3]string{
	{"term", "CurrentTerm", "Era"}, {"candidate_id", "Candidate", "Runner"}, {"leader_id", "LeaderID", "Boss"},
	{"last_log_index", "lastLogIdx", "Tip"}, {"last_log_term", "LastTerm", "TipEra"},
	{"prev_log_index", "PreviousIndex", "After"}, {"prev_log_term", "prevTerm", "AfterEra"},
	{"entries", "Logs", "Items"}, {"leader_commit", "CommitIndex", "Safe"},
}

// encodings holds pairs of values for yes and no, as JSON. ASKER is the ID of the request's sender.
var encodings = [][2]string{
	{"true", "false"}, {`"true"`, `"false"`}, {"1", "0"}, {"0", "1"}, {"1", "2"}, {"2", "0"}, {"200", "409"},
	{`"OK"`, `"ErrNo"`}, {`""`, `"stale"`}, {`"accepted"`, `"rejected"`}, {`"stored"`, `"rejected"`}, {"ASKER", "NONE"},
}

// irrelevantFields are added to replies. HINT is 0 unless the reply is a refusal.
var irrelevantFields = []string{
	`"To":ASKER`, `"Asker":ASKER`, `"From":SELF`, `"Responder":SELF`, `"AskedIn":TERM`, `"Echo":INDEX`, `"Length":LAST`,
	`"ConflictIndex":HINT`, `"Version":1`, `"Zone":"west"`, `"Clock":CLOCK`, `"Debug":false`, `"NodeState":0`,
}

type spelling struct {
	names map[string]string
	// unknown lists the paper's names of the fields that have an unknown name.
	unknown []string
	// firstID is the ID of n1. If it is negative, IDs are names.
	firstID int
	// inRequests holds the irrelevant fields of requests.
	inRequests string
	vote, ack  replySpelling
}

type replySpelling struct{ key, name, yes, no, irrelevant string }

func paperSpelling() *spelling {
	s := &spelling{names: map[string]string{}, firstID: 1}
	s.vote = replySpelling{"vote_granted", "vote_granted", "true", "false", ""}
	s.ack = replySpelling{"success", "success", "true", "false", ""}
	for _, names := range fieldNames {
		s.names[names[0]] = names[0]
	}
	return s
}

func oneOf[T any](random *rand.Rand, values ...T) T { return values[random.IntN(len(values))] }

func generateSpelling(random *rand.Rand) *spelling {
	s := paperSpelling()
	for _, names := range fieldNames {
		s.names[names[0]] = names[random.IntN(2)]
		if random.IntN(30) == 0 {
			s.names[names[0]], s.unknown = names[2], append(s.unknown, names[0])
		}
	}
	s.firstID = oneOf(random, -1, 0, 1, 7000)
	s.inRequests = oneOf(random, "", `,"Clock":CLOCK`, `,"To":SELF,"From":ASKER`, `,"Debug":true,"Version":2`)
	for _, r := range []*replySpelling{&s.vote, &s.ack} {
		encoding := oneOf(random, encodings...)
		r.name = oneOf(random, r.name, r.name, "Outcome", "Result", "Accepted", "Status", "Status", "Err", "Info")
		r.yes, r.no = encoding[0], encoding[1]
		for _, i := range random.Perm(len(irrelevantFields))[:random.IntN(3)] {
			r.irrelevant += "," + irrelevantFields[i]
		}
	}
	if random.IntN(8) == 0 {
		s.vote.name, s.vote.yes, s.vote.no = "VotedFor", "VOTE", "VOTE"
	}
	return s
}

func (s *spelling) id(node raftdef.NodeID) string {
	if s.firstID < 0 {
		return fmt.Sprintf(`"n%d"`, int(node))
	}
	return fmt.Sprint(int(node) - 1 + s.firstID)
}

func nodeOfName(name string) raftdef.NodeID {
	return raftdef.NodeID(slices.Index([]string{"n1", "n2", "n3"}, name) + 1)
}

// write returns the request and the reply of an exchange.
func (s *spelling) write(e *exchange, clock int) (records [2]record.Record, err error) {
	q := &e.request
	field := func(key string, value any) string { return fmt.Sprintf(",%q:%v", s.names[key], value) }
	method, r := "Raft.RequestVote", s.vote
	request := field("candidate_id", "ASKER") + field("last_log_index", q.Index) + field("last_log_term", q.LogTerm)
	if q.Kind == wire.Append {
		var entries []string
		for i, entry := range q.Entries {
			entries = append(entries, fmt.Sprintf(`{"Term":%d,"Command":"%[1]d-%d"}`, entry.Term, q.Index+int64(i)))
		}
		method, r = "Raft.AppendEntries", s.ack
		request = field("leader_id", "ASKER") + field("prev_log_index", q.Index) + field("prev_log_term", q.LogTerm) +
			field("leader_commit", q.Commit) + field("entries", "["+strings.Join(entries, ",")+"]")
	}
	outcome, hint := r.yes, int64(0)
	if !e.ok {
		outcome, hint = r.no, e.answerer.last()+1
	}
	values := strings.NewReplacer("ASKER", s.id(q.From), "SELF", s.id(q.To), "NONE", s.id(raftdef.None),
		"VOTE", s.id(e.answerer.vote), "TERM", fmt.Sprint(q.Term), "INDEX", fmt.Sprint(q.Index),
		"LAST", fmt.Sprint(e.answerer.last()), "HINT", fmt.Sprint(hint), "CLOCK", fmt.Sprint(clock))
	for i, fields := range []string{
		field("term", q.Term) + request + s.inRequests,
		field("term", e.answerer.term) + fmt.Sprintf(",%q:%s", r.name, outcome) + r.irrelevant,
	} {
		body, err := record.ParseJSON([]byte("{" + values.Replace(fields[1:]) + "}"))
		if err != nil {
			return records, err
		}
		records[i] = record.Record{Protocol: record.NetRPC, Method: method, Reply: i == 1, Body: body}
	}
	return records, nil
}
