package report_test

import (
	"html"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/explain"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/raft/kv"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
)

func TestHeaderAgreesWithTheTerminal(t *testing.T) {
	const history = "duration: 1s" + scenariotest.Clients + "expect: [{always: safety}, {history: linearizable}]"
	// Wrong reads among many concurrent appends exhaust the smallest budget.
	const crowd = "duration: 1s\nclients: {count: 8, rate: 500/s, keys: 1, mix: {get: 30%, append: 60%, delete: 10%}}\n" +
		"expect: {history: linearizable}"
	undecided := scenariotest.Breaking(scenariotest.Broken{OnRequest: func(b *scenariotest.Broken, c nodeenv.ClientID, q *kv.Request) bool {
		wrong := q.Op == kv.Get && q.Seq%8 == 0
		if wrong {
			b.Env.Answer(c, &nodeenv.Response{Session: q.Session, Seq: q.Seq, Status: kv.OK})
		}
		return wrong
	}})
	undecided.HistoryBudget = 1
	for _, c := range []struct {
		text       string
		options    scenarios.Options
		verdict    scenarios.Verdict
		has, lacks string
	}{
		{standstill, scenarios.Options{}, scenarios.Violation, "t=2.500s", `id="passed"`},
		{standstill + "  - violates: counts", scenarios.Options{}, scenarios.Pass, "expected violation", `id="passed"`},
		{history, scenarios.Options{StopAtEvent: 50}, scenarios.Stopped, "stopped before its end", `id="passed"`},
		{crowd, scenariotest.Only(undecided), scenarios.Inconclusive, "reached no verdict", `id="passed"`},
		{history, scenarios.Options{Without: "refinement"}, scenarios.Pass, "<li>history: linearizable", "refinement"},
	} {
		f := scenariotest.Parse(t, c.text)
		r := f.Run(1, c.options)
		require.Equal(t, c.verdict, r.Verdict)
		var page strings.Builder
		require.NoError(t, f.Again(&r, c.options).WriteReport(&page))
		text := html.UnescapeString(page.String())
		header := text[strings.Index(text, "<header>"):strings.Index(text, "</header>")]
		require.Contains(t, header, ">"+string(r.Verdict)+"</span>")
		require.Contains(t, header, r.Line())
		require.Contains(t, header, c.has)
		require.NotContains(t, header, c.lacks)
	}
}

func TestHeadlineKeepsTheCaseOfAFileName(t *testing.T) {
	for _, name := range []string{"tests/outage.yaml", "my tests/outage.yaml"} {
		f, err := scenarios.Parse(name, []byte("name: outage\nduration: 1s\nexpect: [{by: end, terms: 50}]"))
		require.NoError(t, err)
		r := f.Run(1, scenarios.Options{})
		var page strings.Builder
		require.NoError(t, f.Again(&r, scenarios.Options{}).WriteReport(&page))
		text := page.String()
		require.Contains(t, text[strings.Index(text, "<h1"):strings.Index(text, "</h1>")], ">"+name+":3: expected ")
	}
}

// testdata/passing.js checks the opening view, split votes, PreVote labels and node logs.
func TestPassingPageInABrowser(t *testing.T) {
	f := scenariotest.Parse(t, `
duration: 3s
cluster: {nodes: 3, pre_vote: true}
network: {latency: 5ms}
timeline:
  - {at: 1s, timeouts: {election: 400ms..800ms}}
  - {at: 1200ms, crash: leader}
  - {at: 1500ms, timeout: followers}
`)
	logging := scenariotest.Breaking(scenariotest.Broken{OnReceive: func(b *scenariotest.Broken, m *raftdef.Message) bool {
		b.Env.Log("<b>handling</b> " + m.Name())
		return false
	}})
	r := f.Run(1, logging)
	require.Equal(t, scenarios.Pass, r.Verdict)
	require.Equal(t, 7, try(t, f.Again(&r, logging), "passing.js", nil))
}

func TestOutageIsMarkedInItsMiddle(t *testing.T) {
	f := scenariotest.Parse(t, "duration: 6s\nclients: {count: 1}\nexpect: {downtime: '< 1s'}\n"+
		"timeline: [{during: 1s..4s, cut: {from: rest, to: leader}}]")
	again := f.Again(new(f.Run(1, scenarios.Options{})), scenarios.Options{})
	explain.SetNeeds(again.Replay, explain.Needs{Text: "`<cut>` in line 4"})
	var page strings.Builder
	require.NoError(t, again.WriteReport(&page))
	require.Contains(t, page.String(), "<code>&lt;cut&gt;</code> in line 4")
	require.Regexp(t, `(?s)are cut off</button>.*the outage is in progress</button>.* ends</button>`, page.String())
	marker := regexp.MustCompile(`(\d+),"text":"the outage is in progress"`).FindStringSubmatch(page.String())
	require.NotNil(t, marker)
	require.Contains(t, page.String(), `"focus":`+marker[1]+",")
}
