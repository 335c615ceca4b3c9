package maelstrom

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/checker"
	"raftsim/raft/kv"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

// testEnv records the output of all nodes of a cluster.
type testEnv struct {
	nodeenv.Env
	clients Clients
	sent    []nodeenv.Message
	answers []nodeenv.Response
}

func (*testEnv) Now() time.Duration                               { return 0 }
func (*testEnv) SetTimer(nodeenv.TimerID, time.Duration)          {}
func (*testEnv) StopTimer(nodeenv.TimerID)                        {}
func (*testEnv) Logging() bool                                    { return false }
func (e *testEnv) Shared(any, func() any) any                     { return &e.clients }
func (e *testEnv) Send(_ raftdef.NodeID, m nodeenv.Message)       { e.sent = append(e.sent, m) }
func (e *testEnv) Answer(_ nodeenv.ClientID, r *nodeenv.Response) { e.answers = append(e.answers, *r) }

func (e *testEnv) boot(id raftdef.NodeID, p Profile) *Node {
	options := nodeenv.Options{Voters: []raftdef.NodeID{1, 2, 3}}
	return NewNode(Config{ID: id, Env: e, Options: options, Profile: p, Wake: func() {}})
}

// ready returns a node that has completed init.
func (e *testEnv) ready(t *testing.T, id raftdef.NodeID, features ...string) *Node {
	n := e.boot(id, Profile{Features: features})
	input(n)
	say(t, n, "c0", `"type":"init_ok","in_reply_to":1`)
	return n
}

func input(n *Node) string {
	p := make([]byte, n.Unread())
	return string(p[:n.ReadStdin(p)])
}

func say(t *testing.T, n *Node, dest, fields string) {
	t.Helper()
	line := fmt.Appendf(nil, `{"src":%q,"dest":%q,"body":{%s}}`+"\n", n.name(n.config.ID), dest, fields)
	require.NoError(t, n.Stdout(line))
}

func TestRequestsUseSmallIntegersAndPerClientIDs(t *testing.T) {
	e := &testEnv{}
	n1, n2 := e.ready(t, 1), e.ready(t, 2)
	n1.Request(7, &kv.Request{Op: kv.Put, Key: "k3", Value: "c7-1......"})
	require.JSONEq(t, `{"id":2,"src":"c7","dest":"n1","body":{"type":"write","key":3,"value":1,"msg_id":1}}`, input(n1))
	n2.Request(7, &kv.Request{Op: kv.CAS, Key: "k3", Expect: "c7-1......", Value: "c7-2"})
	require.Contains(t, input(n2), `{"type":"cas","key":3,"from":1,"to":2,"msg_id":2}`)
	n1.Request(8, &kv.Request{Op: kv.Put, Key: "probe", Value: "alive"})
	require.Contains(t, input(n1), `{"type":"write","key":0,"value":3,"msg_id":1}`)
}

func TestForwardedRequestIsDeliveredOnceAndAnsweredByAnyNode(t *testing.T) {
	e := &testEnv{}
	n1, n2 := e.ready(t, 1), e.ready(t, 2)
	n1.Request(1, &kv.Request{Session: 4, Seq: 5, Op: kv.Put, Key: "k1", Value: "v"})
	require.NoError(t, n1.Stdout([]byte(strings.Replace(input(n1), "n1", "n2", 1))))
	say(t, n1, "n2", `"type":"request_vote"`)
	for _, m := range e.sent {
		n2.Receive(1, m)
		n2.Receive(1, m)
	}
	got := input(n2)
	require.Equal(t, 1, strings.Count(got, `"src":"c1"`))
	require.Equal(t, 2, strings.Count(got, "request_vote"))

	for _, stray := range [][2]string{{"c1", `,"in_reply_to":9`}, {"c2", `,"in_reply_to":1`}, {"c1", ""}, {"c0", ""}} {
		say(t, n2, stray[0], `"type":"write_ok"`+stray[1])
	}
	require.Empty(t, e.answers)
	say(t, n2, "c1", `"type":"write_ok","in_reply_to":1`)
	say(t, n1, "c1", `"type":"error","code":11,"in_reply_to":1`)
	require.Equal(t, []nodeenv.Response{{Session: 4, Seq: 5, Status: kv.OK}}, e.answers)
}

func TestRelayedReplyNamesTheLeader(t *testing.T) {
	e := &testEnv{}
	n1, n2 := e.ready(t, 1), e.ready(t, 2)
	say(t, n1, "n2", `"type":"append_entries"`)
	n2.Receive(1, e.sent[0])
	say(t, n2, "n1", `"type":"append_entries_res"`)
	n2.Request(1, &kv.Request{Op: kv.Put, Key: "k1", Value: "v"})
	say(t, n2, "c1", `"type":"write_ok","in_reply_to":1`)
	require.EqualValues(t, 1, e.answers[0].Leader)
}

func TestForwardingLoopEnds(t *testing.T) {
	e := &testEnv{}
	n := e.ready(t, 1)
	for range 2 * maxHops {
		say(t, n, "n2", `"type":"read","key":1`)
		n.Receive(2, e.sent[len(e.sent)-1])
	}
	require.Len(t, e.sent, maxHops)
	n.Request(1, &kv.Request{Op: kv.Get, Key: "k1"})
	say(t, n, "n2", `"type":"read","key":1`)
	require.Len(t, e.sent, maxHops+1)
}

func TestMessageStormHaltsTheNode(t *testing.T) {
	n := (&testEnv{}).ready(t, 1)
	line := `{"src":"n1","dest":"n2","body":{"type":"ping"}}` + "\n"
	require.NoError(t, n.Stdout([]byte(strings.Repeat(line, stormMessages))))
	require.ErrorContains(t, n.Stdout([]byte(line)), "message storm")
}

func TestErrorCodes(t *testing.T) {
	for _, c := range []struct {
		op     kv.Op
		fields string
		want   kv.Status
	}{
		{kv.Put, ``, kv.Unknown}, {kv.Put, `,"code":0`, kv.Unknown}, {kv.Put, `,"code":13`, kv.Unknown},
		{kv.Put, `,"code":1000`, kv.Unknown}, {kv.Put, `,"code":"11","text":null`, kv.Unknown},
		{kv.Put, `,"code":10`, kv.NotLeader}, {kv.Put, `, "code": 11`, kv.NotLeader}, {kv.Put, `,"code":20`, kv.NotLeader},
		{kv.Put, `,"code":21`, kv.NotLeader}, {kv.Get, `,"code":22`, kv.NotLeader}, {kv.Get, `,"code":20`, kv.OK},
		{kv.CAS, `,"code":20`, kv.Refused}, {kv.CAS, `,"code":22`, kv.Refused},
	} {
		var clients Clients
		clients.Request(1, "n1", &kv.Request{Op: c.op, Key: "k1", Value: "v"})
		r, err := clients.Reply(1, []byte(`{"type":"error","in_reply_to":1`+c.fields+`}`))
		require.NoError(t, err)
		require.Equal(t, c.want, r.Status, "%v%s", c.op, c.fields)
	}
}

func TestRejectedWriteIsDistinctFromItsRetry(t *testing.T) {
	e := &testEnv{}
	n := e.ready(t, 1)
	put := &kv.Request{Op: kv.Put, Key: "k1", Value: "v"}
	n.Request(1, put)
	say(t, n, "c1", `"type":"error","code":11,"in_reply_to":1`)
	n.Request(1, put)
	for i, c := range [][2]string{
		{"1", "v (rejected with definite error 11)"}, {"2", "v"}, {`"2"`, `"2"`}, {"0", "0"}, {"null", ""},
	} {
		n.Request(2, &kv.Request{Op: kv.Get, Key: "k1"})
		say(t, n, "c2", fmt.Sprintf(`"type":"read_ok","value":%s,"in_reply_to":%d`, c[0], i+1))
		require.Equal(t, c[1], e.answers[i+1].Result.Value)
	}
}

func TestInputWaitsForInit(t *testing.T) {
	n := (&testEnv{}).boot(1, Profile{ZeroBased: true})
	require.Contains(t, input(n), `"node_id":"n0","node_ids":["n0","n1","n2"]`)
	n.Request(1, &kv.Request{Op: kv.Get, Key: "k1"})
	n.Receive(2, &message{line: []byte("peer\n")})
	require.Empty(t, input(n))
	say(t, n, "n1", `"type":"hello"`)
	require.Equal(t, "peer\n", input(n))
	say(t, n, "c0", `"type":"init_ok"`)
	require.Contains(t, input(n), `"type":"read"`)
}

func TestUnreadInputIsBounded(t *testing.T) {
	n := (&testEnv{}).ready(t, 1)
	line := make([]byte, maxLine)
	for range 6 {
		n.Receive(2, &message{line: line})
	}
	require.Equal(t, maxUnread, n.Unread())
}

func TestCommandsNeedTheirFeature(t *testing.T) {
	n := (&testEnv{}).ready(t, 1, subject.Membership)
	require.Error(t, n.Compact())
	require.Error(t, n.TransferLeadership(2))
	require.Empty(t, input(n))
	require.NoError(t, n.Reconfigure(&nodeenv.Change{Remove: []raftdef.NodeID{3}}))
	require.Contains(t, input(n), `{"type":"reconfigure","join":[],"learn":[],"remove":["n3"]}`)
}

func TestStateReports(t *testing.T) {
	n := (&testEnv{}).ready(t, 1, subject.Membership)
	report := func(fields string) (o checker.Observation) {
		say(t, n, Testbed, `"type":"state","role":"follower","term":3,`+fields)
		n.Observe(&o)
		return o
	}
	first := report(`"commit":1,"log":[{"term":1},{"term":1,"members":{"voters":["n2","n1"]}}]`)
	require.Equal(t, []raftdef.NodeID{1, 2}, first.Configuration.IDs(nil))

	o := report(`"commit":1,"compacted":1,"after":1,"log":[{"term":2},{"term":2}]`)
	require.Equal(t, []raftdef.NodeID{1, 2, 3}, o.Configuration.IDs(nil), "truncation reverts the configuration")
	require.EqualValues(t, 1, o.Base)
	require.EqualValues(t, 1, first.Suffix[1].Term, "an earlier observation keeps its entries")

	o = report(`"after":2,"after_term":3,"after_members":{"voters":["n3"]},"log":[]`)
	require.Equal(t, []raftdef.Index{2, 2, 2}, []raftdef.Index{o.Base, o.LastIndex, o.Commit}, "a conflicting snapshot")
	require.Equal(t, []raftdef.NodeID{3}, o.Configuration.IDs(nil))
}

func TestExitReason(t *testing.T) {
	goPanic := "panic: boom\n\ngoroutine 1 [running]:\npanic({0x1})\n\t/go/panic.go:1 +0x1\n" +
		"main.f(...)\n\t/a/raft.go:12 +0x3\n" + strings.Repeat("main.g()\n\t/a/b.go:1\n", 1000)
	for log, want := range map[string]string{
		goPanic: "panic: boom (at raft.go:12)",
		"\nthread 'main' (1) panicked at src/main.rs:4:5:\nboom\nnote: run with\n": "panic: boom (at main.rs:4:5)",
		"first\nlast": "last",
	} {
		n := (&testEnv{}).ready(t, 1)
		for i := range len(log) {
			n.Stderr([]byte{log[i]})
		}
		require.Equal(t, want, n.ExitReason())
	}
}

func FuzzStateReports(f *testing.F) {
	f.Add(`"commit":2,"log":[{"term":1},{"term":1}]`, `"compacted":2,"after":2,"log":[]`, `"after":1,"log":[]`)
	f.Fuzz(func(t *testing.T, a, b, c string) {
		n := (&testEnv{}).ready(t, 1)
		for _, fields := range []string{a, b, c} {
			if n.Stdout([]byte(`{"src":"n1","dest":"raftsim","body":{"type":"state","role":"leader",`+fields+"}}\n")) != nil {
				return
			}
			var o checker.Observation
			n.Observe(&o)
			require.LessOrEqual(t, o.Base, o.LastIndex)
		}
	})
}

func TestStatedTimeoutsLeaveTheSettingsOutOfInit(t *testing.T) {
	const refusal = `{"src":"n1","dest":"c0","body":{"type":"error","code":12,"in_reply_to":1}}` + "\n"
	plain := new(testEnv).boot(1, Profile{})
	require.Contains(t, input(plain), `"election_timeout"`)
	require.ErrorContains(t, plain.Stdout([]byte(refusal)), "--node-election")

	stated := new(testEnv).boot(1, Profile{statesTiming: true})
	require.Regexp(t, `"node_id":"n1","node_ids":\[[^]]*\]\}`, input(stated))
	require.NotContains(t, stated.Stdout([]byte(refusal)).Error(), "--node-election")

	withFeatures := new(testEnv).boot(1, Profile{statesTiming: true, Features: []string{"pre_vote"}})
	require.Contains(t, input(withFeatures), `"pre_vote"`)

	env := new(testEnv)
	env.ready(t, 2)
	require.NotContains(t, env.boot(1, Profile{}).Stdout([]byte(refusal)).Error(), "--node-election", "n2 took them")
}
