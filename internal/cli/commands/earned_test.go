package commands

import (
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/cli/console"
	"raftsim/scenarios/subject"
)

func TestStepThatNoRunCarriesOutIsInconclusive(t *testing.T) {
	const head = "duration: 3s\nseeds: 1..3\ncluster: {nodes: 3}\nclients: {count: 1}\n"
	const unstarted = "timeline: [{at: 1s, join: {nodes: n4, start: false}}]\n"
	for name, c := range map[string]struct{ text, verb, remedy, repaired string }{
		"nothing to restart": {
			"timeline: [{at: 1s, restart: leader}]", "restart", "use crash with for",
			"timeline: [{at: 1s, for: 100ms, crash: leader}]",
		},
		"in no round": {
			"timeline: [{repeat: 2, every: 1s, timeline: [{at: 500ms, pause: n1, for: 1ms}, {at: 1s, restart: leader}]}]",
			"restart", "use crash with for", "",
		},
		"event never comes": {
			"timeline: [{at: 1s, await: {name: a, event: snapshot-received}}, {after: a, crash: node(a)}]",
			"crash", "or remove the step", "",
		},
		"subject cannot": {
			"timeline: [{during: 1s..2s, stop: n1}]", "stop", "use crash with for",
			"timeline: [{at: 1s, for: 1s, crash: n1}]",
		},
		"join stays open": {
			unstarted, "join", "expect the members that it leaves",
			unstarted + "expect: {members: [n1, n2, n3], learners: [n4]}",
		},
	} {
		t.Run(name, func(t *testing.T) {
			inFolder(t, map[string]string{"x.yaml": head + c.text, "repaired.yaml": head + c.repaired})
			for _, command := range []string{"run x.yaml", "replay x.yaml --seed 1", "run x.yaml --strict=false"} {
				out := oneLine(exits(t, console.ExitInconclusive, command))
				require.Contains(t, out, "INCONCLUSIVE: no failure, but the "+c.verb+" in line 5 was not carried out")
				require.Contains(t, out, c.remedy)
			}
			exits(t, console.ExitPass, "run repaired.yaml")
		})
	}
}

func TestStepNeedsNoEffectAndNotEverySeed(t *testing.T) {
	for _, timeline := range []string{
		"{during: 1s..2s, cut: {messages: InstallSnapshot}}",
		"{at: 1s, await: {name: a, event: snapshot-received, within: 100ms}}",
		"{repeat: 5, every: 1s, timeline: [{at: 1s, for: 100ms, crash: follower}]}",
		"{at: 1s, join: {nodes: n4, start: false}}, {at: 1500ms, remove: n4}",
		"{during: 1s..2s, crash: follower}, {at: 1500ms, restart: n1}",
		"{repeat: 4, every: 1s, timeline: [{at: 500ms, restart: all}, {at: 700ms, crash: leader}]}",
	} {
		inFolder(t, map[string]string{"x.yaml": "duration: 6s\nseeds: 1..30\ntimeline: [" + timeline + "]"})
		exits(t, console.ExitPass, "run x.yaml")
	}
}

var whiteSpace = regexp.MustCompile(`\s+`)

func oneLine(text string) string { return whiteSpace.ReplaceAllString(text, " ") }

func TestPrintedExpectationDeclaresAnOutage(t *testing.T) {
	const head = "duration: 6s\nseeds: 1..3\nclients: {count: 2}\n"
	advice := regexp.MustCompile(`if that is intended, expect (\{[^}]*\})`)
	for _, fault := range []string{
		"timeline: [{at: 1s, crash: leader}, {at: 2s, crash: leader}]",
		"timeline: [{at: 1s, cut: {from: clients, to: all}}]",
		"timeline: [{at: 1s, apply: 1h}]",
		"network: {loss: 100%}",
	} {
		inFolder(t, map[string]string{"x.yaml": head + fault})
		out := oneLine(exits(t, console.ExitInconclusive, "run x.yaml"))
		require.Contains(t, out, "--strict=false")
		exits(t, console.ExitPass, "run x.yaml --strict=false")

		printed := advice.FindStringSubmatch(out)
		require.NotNil(t, printed, out)
		saveAs(t, "declared.yaml", head+fault+"\nexpect: "+printed[1])
		require.Contains(t, exits(t, console.ExitPass, "run declared.yaml"), "\nPASS")
	}
}

func TestDeclaredGapIsAPass(t *testing.T) {
	inFolder(t, map[string]string{"x.yaml": "duration: 1s\nclients: {count: 1}\nexpect: {history: unchecked}"})
	quick := []string{"run", "--effort", "quick"}
	for name, c := range map[string]struct {
		declare func(*subject.Subject)
		args    []string
		gap     string
	}{
		"--skip-faults": {args: append(quick, "--skip-faults", "crash"), gap: "crash recovery"},
		"--faults":      {args: []string{"run", "--effort", "normal", "--faults", "partition"}, gap: "crash recovery"},
		"Excludes": {
			declare: func(s *subject.Subject) { s.Excludes = []subject.Fault{subject.FaultCrash} },
			args:    quick, gap: "crash recovery",
		},
		"Unjudged": {
			declare: func(s *subject.Subject) { s.Unjudged = []string{"durable-promises"} },
			args:    append(quick, "--details"), gap: "durable-promises",
		},
		"history": {args: []string{"run", "x.yaml", "--seed", "1"}, gap: "history"},
	} {
		t.Run(name, func(t *testing.T) {
			under := correctSubject()
			if c.declare != nil {
				c.declare(under)
			}
			got := mysim(t, under, c.args...)
			require.Equal(t, console.ExitPass, got.code, got.out+got.err)
			require.Regexp(t, `(?s)not (tested|checked).*`+c.gap+`.*\nPASS `, got.out)
		})
	}
}

func TestWaivedSafetyPropertyIsAWarning(t *testing.T) {
	inFolder(t, map[string]string{"x.yaml": "duration: 1s\nseeds: 1\nclients: {count: 1}"})
	under := correctSubject()
	under.Unjudged = []string{"committed-entries", "election-safety"}
	for _, command := range []string{"run x.yaml", "replay x.yaml", "fuzz --count 2"} {
		got := mysim(t, under, strings.Fields(command)...)
		require.Equal(t, console.ExitPass, got.code, got.out+got.err)
		require.Regexp(t, `(?s)safety is waived: election-safety\n.*\nPASS with 1 warning`, got.out)
	}
}

func TestDescriptionOfAKeptTestExcusesNothing(t *testing.T) {
	const head = "about: Regression test for election-safety/two-leaders, from minimal.yaml.\nduration: 2s\nseeds: 1\n"
	inFolder(t, map[string]string{
		"dead.yaml": head + "timeline: [{at: 10ms, crash: all}]",
		"step.yaml": head + "timeline: [{at: 1s, restart: n1}]",
	})
	require.Contains(t, exits(t, console.ExitInconclusive, "run dead.yaml"), "no leader was elected")
	require.Contains(t, exits(t, console.ExitInconclusive, "run step.yaml"), "no run has carried out line 4: restart")
}

// The longer timeout avoids the election, which is what the sweep is there to measure.
func TestSweepNeedsItsStepsOnlyIfStrict(t *testing.T) {
	inFolder(t, map[string]string{"x.yaml": `duration: 4s
seeds: 1..5
timeline:
  - {at: 2s, for: 300ms, partition: [[leader], rest]}
  - {at: 2s, await: {name: a, event: elected}}
  - {after: a, for: 100ms, crash: node(a)}
`})
	const sweep = "sweep x.yaml --vary cluster.election_timeout=150ms..200ms,600ms..900ms"
	require.Contains(t, exits(t, console.ExitPass, sweep), "not tested")
	require.Contains(t, exits(t, console.ExitInconclusive, sweep+" --strict"), "no run has carried out line 6: crash")
}
