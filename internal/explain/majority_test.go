package explain_test

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/engine/observe"
	"raftsim/internal/explain"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/internal/util/tier"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
	"raftsim/sim"
)

// outageWith returns a scenario in which n1 leads at first, and no outage may last 1.5 seconds.
func outageWith(cluster string, entries ...string) string {
	return "duration: 8s\ncluster: {" + cluster + "}\nclients: {count: 1}\n" +
		"expect: {during: 1s..8s, downtime: '< 1.5s'}\n" +
		"timeline: [{at: 0s, timeout: n1}, " + strings.Join(entries, ", ") + "]"
}

func TestUncommittedChangeCostsTheMajority(t *testing.T) {
	for _, c := range []struct{ cluster, change, entry, count string }{
		{"check_quorum: true", "join: {nodes: n4, catch_up: false, start: false}", "n1 n2 n3 n4", " (at most 2 of 4"},
		{"nodes: 3", "remove: n2", "n1 n3", " (at most 1 of 2 voters)"},
		{"nodes: 3", "join: {nodes: [n4, n5], catch_up: false, start: false}", "n1 n2 n3 n4 n5", "\n"},
	} {
		x := accountOf(t, outageWith(c.cluster, "{at: 1s, crash: n3}", "{at: 3s, "+c.change+"}"), scenarios.Options{})
		require.Contains(t, x.Summary, "because no node could reach a majority after 3s")
		require.Regexp(t, `entry \d+ sets the membership to \(?`+c.entry+`.*from now on no node can reach a majority`+
			regexp.QuoteMeta(c.count), x.Text())
		require.NotRegexp(t, "which is a majority|did not start an election", x.Text())
	}
}

func TestCommittedChangeIsShownWithTheLostMajority(t *testing.T) {
	x := accountOf(t, outageWith("nodes: 3", "{at: 1s, join: {nodes: n4, catch_up: false, start: false}}",
		"{at: 3s, crash: n3}"), scenarios.Options{})
	require.Regexp(t, `(?s)sets the membership to n1 n2 n3 n4.*n3 crashes; from now on .*at most 2 of 4 voters`, x.Text())
}

func TestOverlappingFaultsAreOneOutage(t *testing.T) {
	for _, c := range []struct{ first, second, count string }{
		{"during: 2s..7s, crash: [n1, n2, n3]", "during: 3s..6s, crash: n4", "2 of 5"},
		{"during: 2s..7s, crash: [n1, n2, n3]", "during: 2s..3s, pause: n4", "2 of 5"},
		{"during: 2s..4s, pause: [n1, n2, n3]", "during: 4s..7s, pause: [n3, n4, n5]", "2 of 5"},
		{"during: 2s..7s, crash: all", "at: 3s, snapshot: n1", "0 of 5"},
	} {
		x := accountOf(t, outageWith("nodes: 5", "{"+c.first+"}", "{"+c.second+"}"), scenarios.Options{})
		require.Contains(t, x.Summary, "no node could reach a majority after 2s, until 7s")
		require.Regexp(t, `(?m)^ +2\.000000s .*from now on no node can reach a majority \(at most `+c.count, x.Text())
		require.Equal(t, 1, strings.Count(x.Text(), "from now on"), x.Text())
	}
	x := accountOf(t, outageWith("nodes: 3", "{during: 1s..2s, crash: [n1, n2]}", "{during: 4s..7s, crash: [n1, n2]}"),
		scenarios.Options{})
	require.Contains(t, x.Summary, "after 4s, until 7s", "the majority was back in between")
}

func TestFallenLeaderIsNamed(t *testing.T) {
	for action, leaders := range map[string]int{"crash: [n1, n2]": 1, "pause: [n1, n2]": 1, "crash: [n2, n3]": 0} {
		x := accountOf(t, outageWith("nodes: 3", "{at: 2s, "+action+"}"), scenarios.Options{})
		require.Equal(t, leaders, strings.Count(x.Text(), "n1 was the leader of term 1"), x.Text())
		require.Equal(t, leaders, strings.Count(x.Text(), "was the leader"), x.Text())
	}
}

// raftState is what the built-in Raft's nodes have until an event.
type raftState struct {
	at        time.Duration
	elections uint64
	// configs has the configuration of each running node.
	configs      map[raftdef.NodeID]*raftdef.Configuration
	commit, last raftdef.Index
}

func recordStates(f scenarios.File, seed uint64) (states []raftState, res scenarios.Result) {
	res = f.Run(seed, scenarios.Options{Each: func(r *scenarios.Run, e *sim.Event) {
		w := r.Watch()
		s := raftState{at: e.At, elections: w.Elections, commit: w.Commit}
		s.configs = map[raftdef.NodeID]*raftdef.Configuration{}
		for _, n := range w.Nodes() {
			s.last = max(s.last, n.Seen.LastIndex)
			if n.Up && !r.World().Paused(n.ID) {
				s.configs[n.ID] = n.Configuration()
			}
		}
		states = append(states, s)
	}})
	return states, res
}

// stateBefore returns the state just before a time.
func stateBefore(states []raftState, at time.Duration) raftState {
	i := slices.IndexFunc(states, func(s raftState) bool { return s.at >= at })
	if i < 0 {
		return states[len(states)-1]
	}
	return states[i]
}

var (
	lostMajority = regexp.MustCompile(`could reach a majority after ([0-9.]+m?s)(?:, until ([0-9.]+m?s))?`)
	fewVoters    = regexp.MustCompile(`at most (\d+) of (\d+) voters`)
	ownVotes     = regexp.MustCompile(`(n\d) is a candidate[^;\n]*; ([n\d, ad]+) voted for it(, which is a majority)?`)
	stateTime    = regexp.MustCompile(`state (?:at|just before) ([0-9.]+m?s)`)
	nodeName     = regexp.MustCompile(`n\d`)
)

func parseTime(t *testing.T, text string) time.Duration {
	t.Helper()
	d, err := time.ParseDuration(text)
	require.NoError(t, err)
	return d
}

func nodeOf(name string) raftdef.NodeID { return raftdef.NodeID(name[1] - '0') }

// secondCrash is when half of the generated scenarios lose a further node.
const secondCrash = 3500 * time.Millisecond

// generateOutage returns a scenario in which nodes fail around a membership change.
func generateOutage(random *rand.Rand) string {
	nodes := 3 + random.IntN(3)
	pick := func(choices ...string) string { return choices[random.IntN(len(choices))] }
	order := random.Perm(nodes)
	node := func(k int) string { return fmt.Sprintf("n%d", order[k]+1) }
	lost := node(0)
	if nodes == 5 {
		lost += ", " + node(1)
	}
	fresh, second := fmt.Sprintf("n%d", nodes+1), fmt.Sprintf("n%d", nodes+2)
	fault := pick("crash: [%s]", "pause: [%s]", "partition: [[%s], rest]")
	change := pick(
		"remove: "+node(2), "remove: ["+node(1)+", "+node(2)+"]", "join: {nodes: "+fresh+", catch_up: false, start: false}",
		"join: {nodes: ["+fresh+", "+second+"], catch_up: false, start: false}", "join: "+fresh,
	)
	cluster := fmt.Sprintf("nodes: %d, check_quorum: %s, pre_vote: %s",
		nodes, pick("true", "false"), pick("true", "false"))
	entries := []string{
		fmt.Sprintf("{%s, "+fault+"}", pick("at: 1s", "during: 1s..6s", "during: 3s..7s"), lost),
		"{at: 2s, " + change + "}",
	}
	if random.IntN(2) == 0 {
		end := pick("4s", "7500ms")
		entries = append(entries, fmt.Sprintf("{during: %v..%s, crash: %s}", secondCrash, end, node(nodes-1)))
	}
	return outageWith(cluster, entries...)
}

// Every statement about a majority is compared with the configurations, elections and commits of the nodes themselves.
func TestMajoritiesAgreeWithTheNodes(t *testing.T) {
	want := 25
	if tier.Includes(t, tier.CI) {
		want = 200
	}
	random := rand.New(rand.NewPCG(3, 4))
	var outages, counts, ballots int
	for attempt := 0; outages < want; attempt++ {
		require.Less(t, attempt, 10*want, "too few generated scenarios fail")
		text := generateOutage(random)
		f := scenariotest.Parse(t, text)
		states, res := recordStates(f, 1)
		if res.Verdict != scenarios.Violation {
			continue
		}
		outages++
		x := explain.Account(f.Again(&res, scenarios.Options{}).Replay)
		both := text + "\n" + x.Text()
		require.NotRegexp(t, "sent nothing as leader|did not start an election", x.Summary, both)

		state := stateBefore(states, parseTime(t, stateTime.FindStringSubmatch(x.Text())[1]))
		for _, votes := range ownVotes.FindAllStringSubmatch(x.Text(), -1) {
			ballots++
			voters := nodeName.FindAllString(votes[2], -1)
			won := observe.QuorumOf(state.configs[nodeOf(votes[1])], func(v raftdef.Member) bool {
				return slices.Contains(voters, v.ID.String())
			})
			require.Equal(t, won, votes[3] != "", both)
		}

		period := lostMajority.FindStringSubmatch(x.Summary)
		if period == nil {
			require.Less(t, res.Fields.To-res.Fields.From, 2500*time.Millisecond, "no cause is given:\n%s", both)
			continue
		}
		from, to := parseTime(t, period[1]), f.Scenario.Duration
		if period[2] != "" {
			to = parseTime(t, period[2])
		}
		const inFlight, election = 50 * time.Millisecond, 1500 * time.Millisecond
		first, last := stateBefore(states, from+inFlight), stateBefore(states, to-time.Millisecond)
		require.Equal(t, first.elections, last.elections, "a leader was elected without a majority:\n%s", both)
		committable := first.commit
		if crash := stateBefore(states, secondCrash); from < secondCrash && len(f.Scenario.Timeline) > 3 {
			committable = crash.last // the acknowledgements of a node still count once it is down
		}
		require.LessOrEqual(t, last.commit, committable, "an entry was committed without a majority:\n%s", both)
		require.InDelta(t, from, res.Fields.From, float64(election), "the outage began at another time:\n%s", both)
		if to+election < f.Scenario.Duration {
			require.Greater(t, stateBefore(states, to+election).commit, last.commit, "the majority is not back:\n%s", both)
		}

		if count := fewVoters.FindStringSubmatch(x.Text()); count != nil {
			counts++
			requireVoterCount(t, count, first, both)
		}
	}
	require.NotZero(t, counts)
	require.NotZero(t, ballots)
}

// requireVoterCount checks that a count is a minority of the voters of some running node.
func requireVoterCount(t *testing.T, count []string, state raftState, message string) {
	t.Helper()
	reached, err := strconv.Atoi(count[1])
	require.NoError(t, err)
	voters, err := strconv.Atoi(count[2])
	require.NoError(t, err)
	require.LessOrEqual(t, 2*reached, voters, message)
	found := len(state.configs) == 0
	for _, config := range state.configs {
		found = found || (len(config.Voters) == voters && !config.Joint())
	}
	require.True(t, found, "no node has %d voters:\n%s", voters, message)
}
