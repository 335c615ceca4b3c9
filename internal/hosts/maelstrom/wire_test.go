package maelstrom_test

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/hosts/maelstrom"
	"raftsim/internal/util/tier"
	"raftsim/raft/nodeenv"
	"raftsim/raft/wal"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

// rpc is the body of any message of a paperRaft.
type rpc struct {
	Type    string   `json:"type"`
	ID      int      `json:"msg_id,omitempty"`
	ReplyTo int      `json:"in_reply_to,omitempty"`
	Node    string   `json:"node_id,omitempty"`
	Nodes   []string `json:"node_ids,omitempty"`
	Value   any      `json:"value,omitempty"`

	Term     int     `json:"term"`
	Last     int     `json:"last_log_index"`
	LastTerm int     `json:"last_log_term"`
	Prev     int     `json:"prev_log_index"`
	PrevTerm int     `json:"prev_log_term"`
	Commit   int     `json:"leader_commit"`
	Entries  []entry `json:"entries"`
	Retry    int     `json:"retry"`
	Granted  bool    `json:"vote_granted"`
	Success  bool    `json:"success"`
	Status   int     `json:"status"`
}

type entry struct {
	Term    int `json:"term"`
	Command any `json:"command"`
}

// stable is the state that survives a restart.
type stable struct {
	term, lastID int
	vote         string
	log          []entry
}

// codedVotes, at the end of a bug's name, makes votes a status beside an echo of the term.
const codedVotes = ", coded votes"

// paperRaft is Figure 2 of the Raft paper with at most one bug. It replicates writes, and reports no state.
type paperRaft struct {
	*maelstrom.Node
	*stable
	t   *testing.T
	env nodeenv.Env
	bug string

	name        string
	peers       []string
	leads       bool
	commit      int
	votes       map[string]bool
	next, match map[string]int
	// sent holds the requests of this term, and waiting the acknowledgement of the write at each index.
	sent    map[int]object
	waiting map[int]func()
}

func (*paperRaft) Synced(wal.SyncTicket, error) {}

func (r *paperRaft) send(to string, body object) {
	if body["in_reply_to"] == nil {
		r.lastID++
		body["msg_id"], r.sent[r.lastID] = r.lastID, body
	}
	line, err := json.Marshal(object{"src": r.name, "dest": to, "body": body})
	require.NoError(r.t, err)
	require.NoError(r.t, r.Stdout(append(line, '\n')))
}

func (r *paperRaft) resetTimer() {
	wait := 50 * time.Millisecond
	if !r.leads {
		wait = time.Duration(150+r.env.Draw("election", 150)) * time.Millisecond
	}
	r.env.SetTimer(nodeenv.TimerElection, r.env.Now()+wait)
}

func (r *paperRaft) enter(term int) {
	r.term, r.vote, r.leads, r.votes = term, "", false, nil
	r.sent, r.waiting = map[int]object{}, map[int]func(){}
}

func (r *paperRaft) Timer(nodeenv.TimerID) {
	if !r.leads {
		r.enter(r.term + 1)
		r.vote, r.votes = r.name, map[string]bool{r.name: true}
	}
	for _, p := range r.peers {
		if last, prev := len(r.log)-1, r.next[p]-1; r.leads {
			r.send(p, object{
				"type": "append_entries", "term": r.term, "prev_log_index": prev, "prev_log_term": r.log[prev].Term,
				"entries": slices.Clone(r.log[prev+1:]), "leader_commit": r.commit,
			})
		} else {
			r.send(p, object{
				"type": "request_vote", "term": r.term, "last_log_index": last, "last_log_term": r.log[last].Term,
			})
		}
	}
	r.resetTimer()
}

func (r *paperRaft) run() {
	input := make([]byte, r.Unread())
	for line := range strings.Lines(string(input[:r.ReadStdin(input)])) {
		var m struct {
			Src  string
			Body rpc
		}
		require.NoError(r.t, json.Unmarshal([]byte(line), &m))
		if m.Body.Term > r.term {
			r.enter(m.Body.Term)
		}
		r.handle(m.Src, &m.Body)
	}
}

func (r *paperRaft) handle(from string, m *rpc) {
	reply := func(body object) {
		body["in_reply_to"] = m.ID
		r.send(from, body)
	}
	switch request := r.sent[m.ReplyTo]; {
	case m.Type == "init":
		r.name, r.peers = m.Node, slices.DeleteFunc(m.Nodes, func(n string) bool { return n == m.Node })
		r.resetTimer()
		reply(object{"type": "init_ok"})
	case m.Type == "write" && r.leads:
		r.log = append(r.log, entry{r.term, m.Value})
		r.waiting[len(r.log)-1] = func() { reply(object{"type": "write_ok"}) }
	case m.Type == "request_vote" && strings.HasSuffix(r.bug, codedVotes):
		status := map[bool]int{true: 200, false: 409}[r.grant(from, m)]
		reply(object{"type": "request_vote_res", "status": status, "asked_in": m.Term, "term": r.term})
	case m.Type == "request_vote":
		reply(object{"type": "request_vote_res", "vote_granted": r.grant(from, m), "term": r.term})
	case m.Type == "append_entries":
		reply(object{"type": "append_entries_res", "success": r.accept(m), "term": r.term, "retry": len(r.log)})
	case m.ReplyTo == 0:
		reply(object{"type": "error", "code": 11})
	case request != nil && (m.Granted || m.Status == 200) && r.votes != nil:
		r.countVote(from)
	case request != nil && m.Type == "append_entries_res" && r.leads:
		r.countAck(from, request, m)
	}
}

func (r *paperRaft) grant(to string, m *rpc) bool {
	last := len(r.log) - 1
	behind := m.LastTerm < r.log[last].Term || m.LastTerm == r.log[last].Term && m.Last < last
	if m.Term < r.term || behind && !strings.HasPrefix(r.bug, "no log comparison") || r.vote != "" && r.vote != to {
		return false
	}
	r.vote = to
	r.resetTimer()
	return true
}

func (r *paperRaft) accept(m *rpc) bool {
	if m.Term < r.term {
		return false
	}
	r.votes = nil
	r.resetTimer()
	if m.Prev >= len(r.log) || r.log[m.Prev].Term != m.PrevTerm && r.bug != "no previous term" {
		return false
	}
	for i, e := range m.Entries {
		if at := m.Prev + 1 + i; at == len(r.log) || r.log[at].Term != e.Term {
			r.log = append(r.log[:at], e)
		}
	}
	r.commit = max(r.commit, min(m.Commit, m.Prev+len(m.Entries)))
	return true
}

func (r *paperRaft) countVote(from string) {
	if r.votes[from] = true; len(r.votes) < 2 {
		return
	}
	r.leads, r.votes, r.match = true, nil, map[string]int{}
	for _, p := range r.peers {
		r.next[p] = len(r.log)
	}
	r.log = append(r.log, entry{Term: r.term})
	r.Timer(nodeenv.TimerElection)
}

func (r *paperRaft) countAck(from string, request object, m *rpc) {
	prev := request["prev_log_index"].(int)
	if !m.Success {
		r.next[from] = max(r.match[from]+1, min(prev, m.Retry))
		return
	}
	end := max(r.match[from], prev+len(request["entries"].([]entry)))
	r.match[from], r.next[from] = end, end+1
	if r.bug == "commits its whole log" {
		end = len(r.log) - 1
	}
	for ; r.log[end].Term == r.term && r.commit < end; r.commit++ { // with three nodes, one follower is a majority
		if acknowledge := r.waiting[r.commit+1]; acknowledge != nil {
			acknowledge()
		}
	}
}

func paperSubject(t *testing.T, bug string) *subject.Subject {
	return maelstrom.Subject("paper", "1", maelstrom.Profile{}, func(c maelstrom.Config) (maelstrom.Process, error) {
		blank := func() any { return &stable{log: []entry{{}}} }
		disk := c.Env.(interface{ Shared(any, func() any) any }).Shared(c.ID, blank).(*stable)
		switch bug {
		case "forgets its log":
			disk.log = disk.log[:1]
		case "forgets its term":
			disk.term = 0
		}
		r := &paperRaft{stable: disk, t: t, env: c.Env, bug: bug, next: map[string]int{}}
		c.Wake = r.run
		r.Node = maelstrom.NewNode(c)
		r.run()
		return r, nil
	})
}

func TestWireChecksNeedNoStateReports(t *testing.T) {
	file, err := scenarios.Parse("wire.yaml", []byte(`name: wire
duration: 8s
cluster: {nodes: 3}
clients: {count: 3, rate: 50/s, timeout: 200ms, mix: {put: 100%}}
timeline:
  - {during: 1s..2s, partition: [[leader], rest]}
  - {during: 1900ms..3s, partition: [[leader], rest]}
  - {during: 4s..4500ms, crash: follower}
  - {during: 5s..5500ms, crash: all}
`))
	require.NoError(t, err)
	for bug, code := range map[string]string{
		"":                      "",
		"no log comparison":     "vote-for-stale-log",
		"no previous term":      "accepted-without-previous",
		"commits its whole log": "not-acknowledged",
		"forgets its log":       "entry-forgotten",
		"forgets its term":      "term-forgotten",

		codedVotes:                       "",
		"no log comparison" + codedVotes: "vote-for-stale-log",
	} {
		t.Run(bug, func(t *testing.T) {
			if strings.HasSuffix(bug, codedVotes) {
				tier.Require(t, tier.CI)
			}
			under := paperSubject(t, bug)
			for seed := range uint64(4) {
				r := file.Run(seed, scenarios.Options{Subject: under})
				if r.Verdict != scenarios.Pass {
					require.Equal(t, code, r.Code, r.Detail)
					require.NotEmpty(t, r.Fields.Events)
					return
				}
				require.GreaterOrEqual(t, r.Elections, uint64(3), "the selectors found the leaders")
				require.NotZero(t, r.Commits)
			}
			require.Empty(t, code, "the bug was not caught")
		})
	}
}
