package main_test

import (
	"cmp"
	"flag"
	"maps"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/generate/cases"
	"raftsim/internal/model/rule"
	"raftsim/internal/util/tier"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
	"raftsim/scenarios/subject/server"
)

var (
	matrix      = flag.Bool("matrix", false, "test every bug with every habit, instead of a sample")
	matrixSeeds = flag.Uint64("matrix-seeds", 1, "number of seeds for each bug and habit")
)

// revealing gives, for each bug, its rule and the situation that reveals it.
var revealing = map[string][2]string{
	"vote-cleared":              {rule.OneVote, "rival(s) asked a voter after the winner's first append"},
	"step-back-clears-vote":     {rule.OneVote, "third candidate(s) asked a defeated candidate for its vote"},
	"own-vote-unrecorded":       {rule.OneVote, "rival(s) asked a defeated candidate for its vote"},
	"same-candidate-id":         {rule.OneVote, "rival(s) asked a node that had already voted"},
	"winner-clears-vote":        {rule.DurableVotes, "rival(s) asked a restarted leader for its vote"},
	"half-wins":                 {rule.MajorityElects, "candidate(s) ended one vote short of a majority"},
	"vote-counted-twice":        {rule.MajorityElects, "repeated vote(s)"},
	"refusal-counted":           {rule.MajorityElects, "vote rejection(s) that would complete a majority if counted"},
	"old-vote-counted":          {rule.LateVotes, "vote(s) that arrived in the next election"},
	"follower-counts-votes":     {rule.LateVotes, "vote(s) that arrived after a higher term"},
	"no-log-comparison":         {rule.UpToDate, "candidate(s) with a shorter log asked for a vote"},
	"only-terms-compared":       {rule.UpToDate, "candidate(s) with a shorter log asked for a vote"},
	"length-before-term":        {rule.UpToDate, "candidate(s) with a longer but older log asked for a vote"},
	"last-term-compacted":       {rule.UpToDate, "candidate(s) with a shorter log asked a voter after its compaction"},
	"append-reply-term-ignored": {rule.HigherTerm, "old leader(s) received a reply with a higher term"},
	"vote-reply-term-ignored":   {rule.HigherTerm, "candidate(s) received a reply with a higher term"},
	"leader-keeps-role":         {rule.HigherTerm, "old leader(s) received a vote request with a higher term"},
	"stale-append-accepted":     {rule.EarlierTerm, "outdated append(s) reached a voter"},
	"stale-vote-granted":        {rule.EarlierTerm, "outdated vote request(s) reached a node that had not voted"},
	"heartbeat-no-reset":        {rule.Heartbeats, "timeout(s) elapsed while a follower received heartbeats"},
	"vote-keeps-timer":          {rule.Heartbeats, "timeout(s) measured after a vote"},
	"rejection-keeps-timer":     {rule.Heartbeats, "timeout(s) measured after a rejected append"},
	"leader-times-out":          {rule.Heartbeats, "timeout(s) elapsed while a follower received heartbeats"},
	"deposed-keeps-role":        {rule.HigherTerm, "old leader(s) received a reply with a higher term"},
	"append-term-ignored":       {rule.HigherTerm, "old leader(s) received an append with a higher term"},
	"replies-add-up":            {rule.LateReplies, "repeated acknowledgement(s)"},
	"commit-not-learned":        {"follower-commits", "former follower(s) announced a commit index"},
	"no-second-election":        {"failover", "leader(s) elected after a split vote"},
	"no-failover":               {"failover", "leader(s) replaced"},
	"fixed-timeout":             {"random-timeouts", "comparison(s) of the followers' timeouts"},
	"prev-index-unchecked":      {rule.PreviousEntry, "append(s) began beyond the follower's log"},
	"prev-term-unchecked":       {rule.PreviousEntry, "append(s) had a previous entry of another term"},
	"conflict-kept":             {rule.PreviousEntry, "follower log(s) checked after a longer log was replaced"},
	"suffix-kept":               {rule.PreviousEntry, "follower log(s) checked after a longer log was replaced"},
	"late-append-truncates":     {rule.LateAppends, "late append(s) with entries"},
	"heartbeat-truncates":       {rule.LateAppends, "late append(s) without entries"},
	"append-duplicates":         {rule.LateAppends, "late append(s) with entries"},
	"commit-without-majority":   {rule.MajorityCommits, "write(s) stayed one copy short of a majority"},
	"late-reply-moves-match":    {rule.LateReplies, "acknowledgement(s) arrived after the leader's log had grown"},
	"heartbeat-moves-match":     {rule.LateReplies, "heartbeat response(s) arrived after the leader's log had grown"},
	"match-not-reset":           {rule.LateReplies, "re-elected leader(s) had match indexes from an earlier term"},
	"old-reply-counted":         {rule.LateReplies, "acknowledgement(s) from an earlier term arrived"},
	"commit-old-term":           {rule.OwnTermCommits, "write(s) of an earlier term reached a bare majority"},
	"term-not-saved":            {rule.DurableVotes, "restarted node(s) sent a term"},
	"vote-not-saved":            {rule.DurableVotes, "rival(s) asked a voter again after its restart"},
	"own-vote-not-saved":        {rule.DurableVotes, "rival(s) asked a restarted leader for its vote"},
	"entries-not-saved":         {rule.DurableEntries, "follower log(s) checked after an append and a crash"},
	"saved-after-reply":         {rule.DurableEntries, "follower log(s) checked after an append and a crash"},
	"truncation-not-saved":      {rule.DurableEntries, "follower log(s) checked after a truncation and a crash"},
	"no-file-sync":              {rule.PowerFailure, "outage(s) followed by a check of the logs or writes"},
	"no-dir-sync":               {rule.PowerFailure, "outage(s) followed by a check of the logs or writes"},
	"old-snapshot-installed":    {rule.Snapshots, "late snapshot(s)"},
	"snapshot-drops-suffix":     {rule.Snapshots, "snapshot(s) reached a follower with later, uncommitted entries"},
	"answer-before-commit":      {rule.AnswerAfterCommit, "write(s) waited until the leader was replaced"},
	"answer-by-index":           {rule.AnswerAfterCommit, "write(s) waited until the leader was replaced"},
	"timeout-succeeds":          {rule.AnswerAfterCommit, "write(s) timed out at an isolated leader"},
	"local-read":                {rule.FreshReads, "read(s) at a deposed leader"},
}

// disarmed lists, for each bug, the habits with which its code does no harm or is never reached.
var disarmed = map[string][]string{
	// A winner's no-op makes its log newer than that of any rival in its term.
	"winner-clears-vote": {"noop"}, "own-vote-not-saved": {"noop"},
	"vote-counted-twice": {"ask-once"}, "vote-reply-term-ignored": {"prevote"},
	"answer-by-index": {"fail-on-step-down"},
	// A pre-vote that comes too soon deposes no leader.
	"vote-keeps-timer": {"prevote"}, "rejection-keeps-timer": {"prevote"},
	"replies-add-up": {"one-in-flight"},
}

// mixtures are combinations of habits that course projects and libraries have.
var mixtures = []string{
	"dial-per-call,only-followers-vote,serial-clients,clients-poll,short-deadlines,ask-once",
	"prevote,noop,checkquorum,sticky-leader,fast-backtracking,one-in-flight,fail-on-step-down",
	"replicate-on-heartbeat,one-entry,noop,ask-once",
}

// habits returns no habit, each habit alone, and the mixtures.
func habits(t *testing.T, file string) []string {
	list, err := exec.Command(filepath.Join(filepath.Dir(file), "testraft"), "-quirks").Output()
	require.NoError(t, err)
	return slices.Concat([]string{""}, regexp.MustCompile(`(?m)^\S+`).FindAllString(string(list), -1), mixtures)
}

func runRule(t *testing.T, under *subject.Subject, name string, seed uint64) scenarios.Result {
	f, err := scenarios.LoadFor(under, cases.RuleGroup+"/"+name)
	require.NoError(t, err)
	r := f.Run(seed, scenarios.Options{Subject: under})
	require.NotEqual(t, scenarios.Error, r.Verdict, r.Line())
	if name == rule.OneVote && votesForLeader(&r) { // as the runner does
		return runRule(t, under, path.Base(cases.ThreeCandidates), seed)
	}
	return r
}

// sampled returns all cases with -matrix, and otherwise a sample that is larger in CI.
func sampled(t *testing.T, all []string) []string {
	switch {
	case *matrix:
		return all
	case tier.Includes(t, tier.CI):
		return tier.Sample(t, all, 12)
	}
	return tier.Sample(t, all, 3)
}

// A run in which a bug survives must not count the situation that reveals it, nor read held or gone.
// `make situations` runs every pair of a bug and a habit.
func TestCountedSituationRevealsItsBug(t *testing.T) {
	t.Parallel()
	file := buildServer(t)
	all := habits(t, file)
	const regression = "vote-not-saved/prevote"
	var pairs []string
	for _, bug := range slices.Sorted(maps.Keys(revealing)) {
		for _, habit := range all {
			harmless := func(h string) bool { return slices.Contains(strings.Split(habit, ","), h) }
			if pair := bug + "/" + habit; pair != regression && !slices.ContainsFunc(disarmed[bug], harmless) {
				pairs = append(pairs, pair)
			}
		}
	}
	chosen := append(sampled(t, pairs), regression)
	if tier.Includes(t, tier.CI) {
		chosen = append(chosen, tier.Cover(t, pairs, 0, func(pair string) string {
			return revealing[strings.TrimSuffix(pair, "/")][0] // "" for a pair with a habit
		})...)
	}
	slices.Sort(chosen)
	for _, pair := range slices.Compact(chosen) {
		bug, habit, _ := strings.Cut(pair, "/")
		name, situation := revealing[bug][0], revealing[bug][1]
		t.Run(bug+"/"+cmp.Or(habit, "none"), func(t *testing.T) {
			t.Parallel()
			under := withFlags(t, file, "-bug="+bug, "-quirk="+habit).Subject
			for seed := uint64(1); seed <= *matrixSeeds; seed++ {
				if r := runRule(t, under, name, seed); r.Verdict == scenarios.Pass {
					require.Zero(t, r.Rules[0].Count(situation), "seed %d: %s", seed, r.Rules[0].Counts())
					require.NotEqual(t, rule.Held, r.Rules[0].Outcome(), "seed %d", seed)
					requireNotGone(t, under, bug, seed)
					t.Logf("seed %d: survived, %s: %s", seed, r.Rules[0].Outcome(), r.Rules[0].String())
				}
			}
		})
	}
}

func TestRevealingSituationsAreRequired(t *testing.T) {
	t.Parallel()
	for bug, row := range revealing {
		require.Contains(t, rule.Named(row[0]).Situations, row[1], bug)
	}
}

// In CI, each rule runs with one of the mixtures, beside a sample of the other pairs. The default tier samples both.
func TestHabitsRaiseNoAlarm(t *testing.T) {
	t.Parallel()
	file := buildServer(t)
	all := habits(t, file)
	var fixed, others []string
	for i, c := range cases.Rules() {
		for _, habit := range all {
			if habit == mixtures[i%len(mixtures)] {
				fixed = append(fixed, habit+"/"+c.Name)
			} else {
				others = append(others, habit+"/"+c.Name)
			}
		}
	}
	if !*matrix && !tier.Includes(t, tier.CI) {
		fixed = sampled(t, fixed)
	}
	rulesOf := map[string][]string{}
	for _, pair := range slices.Concat(fixed, sampled(t, others)) {
		habit, name, _ := strings.Cut(pair, "/")
		rulesOf[habit] = append(rulesOf[habit], name)
	}
	for habit, names := range rulesOf {
		t.Run(cmp.Or(habit, "none"), func(t *testing.T) {
			t.Parallel()
			under, err := server.Open(file, "-quirk="+habit)
			require.NoError(t, err)
			for _, name := range names {
				for seed := uint64(1); seed <= *matrixSeeds; seed++ {
					r := runRule(t, under, name, seed)
					require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
					require.Empty(t, r.Rules[0].Warning)
					if e := &r.Rules[0]; e.Outcome() != rule.Held {
						t.Logf("%s, seed %d: %s: %s", name, seed, e.Outcome(), e)
					}
				}
			}
		})
	}
}

func TestTimersThatLibrariesShareAreWarnings(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	file := buildServer(t)
	for option, want := range map[string][2]string{
		"refusal-resets-timer": {"failover", `restarts its election timer for a refused vote.*failover took \d`},
		"timeout-drawn-once":   {"random-timeouts", `campaigns exactly every \d+ms.*failover took \d`},
	} {
		under, err := server.Open(file, "-option="+option)
		require.NoError(t, err)
		r := runRule(t, under, want[0], 1)
		require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
		require.Equal(t, rule.Partly, r.Rules[0].Outcome())
		require.Regexp(t, want[1], r.Rules[0].String())
	}
}

func TestRulesNameAClusterThatCannotFailOver(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	under, err := server.Open(buildServer(t), "-bug=no-failover")
	require.NoError(t, err)
	for _, name := range []string{rule.OneVote, rule.Heartbeats, rule.LateAppends} {
		e := runRule(t, under, name, 1).Rules[0]
		require.Equal(t, "no follower campaigns without a leader (progress/no-campaign)", e.String())
		require.False(t, e.NeedsMoreSeeds())
	}
}

func TestFailureFieldsSelectTheBrokenRule(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	file := buildServer(t)
	for bug, want := range map[string]string{
		"leader-keeps-role": rule.HigherTerm, "half-wins": rule.MajorityElects, "follower-counts-votes": rule.LateVotes,
		"conflict-kept": rule.PreviousEntry,
	} {
		r, _ := failuresOf(t, file, want, bug)
		require.Equal(t, want, rule.BrokenBy(r.Property, r.Code, &r.Fields, rule.Named(want)).Name, r.Line())
	}
}

func TestOwnEntriesStandInForWrites(t *testing.T) {
	t.Parallel()
	file := buildServer(t)
	text, err := os.ReadFile(file)
	require.NoError(t, err)
	withoutClient, _, _ := strings.Cut(string(text), "client:")
	require.NoError(t, os.WriteFile(file, []byte(withoutClient+"client: none\n"), 0o600))
	run := func(flags ...string) scenarios.Result {
		under, err := server.Open(file, flags...)
		require.NoError(t, err)
		return runRule(t, under, rule.LateAppends, 1)
	}
	require.Equal(t, rule.Held, run("-option=own-entries").Rules[0].Outcome())
	require.Equal(t, "durable-promises/entry-deleted", run("-option=own-entries", "-bug=late-append-truncates").ID)
	require.Equal(t, rule.NotCheckable, run("-quirk=noop").Rules[0].Outcome())
}

func TestAppendIsLateOnOneOrderedConnection(t *testing.T) {
	t.Parallel()
	under, err := server.Open(buildServer(t), "-quirk=one-connection,one-in-flight", "-bug=late-append-truncates")
	require.NoError(t, err)
	require.Equal(t, "durable-promises/entry-deleted", runRule(t, under, rule.LateAppends, 1).ID)
}

func TestInexactLastIndexProvesNoDurability(t *testing.T) {
	t.Parallel()
	under, err := server.Open(buildServer(t), "-option=last-index-from-zero")
	require.NoError(t, err)
	e := runRule(t, under, rule.DurableEntries, 1).Rules[0]
	require.Equal(t, rule.Partly, e.Outcome())
	require.Contains(t, e.String(), "last index may be too high by one")
}
