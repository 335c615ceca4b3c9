package statements

import (
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/scenariotest"
	"raftsim/raft/kv"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
)

const steadyLeader = "duration: 4s" + scenariotest.Clients + "timeline: [{at: 0s, timeout: n1}]\n" +
	"expect: {during: 1500ms..3s, commits: '>= 1'}"

func TestAccountQuotesTheErrorForAMessage(t *testing.T) {
	trace, text := verified(t, steadyLeader, scenariotest.Breaking(scenariotest.Broken{
		OnReceive: func(b *scenariotest.Broken, m *raftdef.Message) bool {
			if m.Kind != raftdef.MsgAppendReply || b.Env.Now().Seconds() < 1 {
				return false
			}
			malformed := *m
			malformed.Incarnation = 0
			b.Replica.Receive(m.From, &malformed)
			return true
		},
	}))
	line := regexp.MustCompile(`.*n1 refuses it with the error ".*`).FindString(text)
	require.NotEmpty(t, line)
	require.NotEmpty(t, trace.Check(strings.Replace(line, `error "`, `error "other `, 1), ""))
}

func TestAccountShowsABusyLeader(t *testing.T) {
	trace, text := verified(t, steadyLeader, scenariotest.Breaking(scenariotest.Broken{
		OnRequest: func(b *scenariotest.Broken, c nodeenv.ClientID, q *kv.Request) bool {
			busy := b.ID == 1 && b.Env.Now().Seconds() >= 1
			if busy {
				b.Env.Answer(c, &nodeenv.Response{Session: q.Session, Seq: q.Seq, Status: kv.Busy})
			}
			return busy
		},
	}))
	require.Contains(t, text, "to retry later; clients get no other answer from n1 before 3s")
	require.Regexp(t, "^false", strings.Join(trace.Check("0s  #1 clients get no other answer from n1 before 3s", ""), ""))
}
