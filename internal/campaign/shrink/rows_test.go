package shrink_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/jsonschema-go/jsonschema"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v4"

	"raftsim/internal/campaign/shrink"
	"raftsim/internal/generate/faultmodel"
	"raftsim/internal/model/obligation"
	"raftsim/internal/model/script"
	"raftsim/internal/model/template"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

// TestEveryRow takes each verb and each check through parsing, formatting, moving in time, running and shrinking.
func TestEveryRow(t *testing.T) {
	var root jsonschema.Schema
	require.NoError(t, json.Unmarshal(script.Schema(), &root))
	schema, err := root.Resolve(nil)
	require.NoError(t, err)
	for _, v := range script.Verbs() {
		t.Run("timeline/"+v.Key, func(t *testing.T) { rowTest{t, schema}.verb(v) })
	}
	for _, c := range script.Checks() {
		t.Run("expect/"+c.Key, func(t *testing.T) { rowTest{t, schema}.check(c) })
	}
}

type rowTest struct {
	*testing.T
	schema *jsonschema.Resolved
}

// later moves the times of a rowTest's scenario by one second.
var later = strings.NewReplacer("1.1s", "2.1s", "1.2s", "2.2s", "1.7s", "2.7s", "2.4s", "3.4s")

const rowCluster = "duration: 2.4s\nclients: {count: 1}\n"

// parse reads a scenario, and checks that it fits the schema, survives formatting and moves in time.
func (t rowTest) parse(text string) scenarios.File {
	f := scenariotest.Parse(t.T, rowCluster+text)
	var document any
	require.NoError(t, yaml.Unmarshal(f.Source, &document))
	require.NoError(t, t.schema.Validate(document), text)
	require.Equal(t, content(f.Scenario), content(parse(t.T, string(script.Format(f.Scenario))).Scenario), "formatted")

	moved := template.Unshare(f.Scenario)
	ready := 2200 * time.Millisecond
	if strings.Contains(text, "1.1s") {
		ready = 2100 * time.Millisecond
	}
	require.Equal(t, time.Second, template.Postpone(moved, ready))
	require.Equal(t, content(scenariotest.Parse(t.T, later.Replace(rowCluster+text)).Scenario), content(moved), "moved")
	return f
}

// content returns the timeline and the expectations without their positions.
func content(s *script.Scenario) (all []any) {
	for _, e := range s.Timeline {
		e.Position = script.Position{}
		all = append(all, e)
	}
	for _, e := range s.Expect {
		all = append(all, e.Want)
	}
	return all
}

// shrink adds an expectation that always fails, and shrinks the scenario without letting it lose a key.
func (t rowTest) shrink(f scenarios.File, key string) *script.Scenario {
	failing := parse(t.T, string(script.Format(f.Scenario))+"  - rpcs: 0\n")
	hasKey := func(text []byte, _ uint64) (bool, error) { return bytes.Contains(text, []byte(" "+key+":")), nil }
	m, err := shrink.Shrink(failing, 1, shrink.Options{Runs: 25, Sound: hasKey})
	require.NoError(t, err)
	return m.Scenario
}

// preconditions has the entries without which an action has no effect.
var preconditions = map[string]string{
	"restart":   "{at: 1.1s, crash: n1}",
	"heal":      "{at: 1.1s, partition: [[n1], rest]}",
	"configure": "{during: 1.1s..1.7s, crash: all}",
}

func (t rowTest) verb(v script.Verb) {
	entry := "at: 1.2s, "
	if v.Has(script.Undoable) {
		entry = "during: 1.2s..1.7s, "
	}
	if v.Has(script.TakesOn) {
		entry += "on: random(2), "
	}
	f := t.parse(fmt.Sprintf("timeline: [{%s%s: %s}, %s]", entry, v.Key, v.Example, preconditions[v.Key]))
	index := len(f.Scenario.Timeline) - 1
	action := f.Scenario.Timeline[index].Action
	require.Equal(t, v.Key, action.Verb())

	classes := faultmodel.Faults(action)
	require.Subset(t, subject.AllFaults(), classes, "unknown Class")
	require.True(t, classes != nil || v.Properties.Passive || v.Key == "configure", "--skip-faults needs a Class")
	require.True(t, v.Noun != "" || v.Properties.Passive || v.Properties.Repairs, "the summary needs a Noun")
	require.Contains(t, append(subject.Features(), ""), v.Feature, "unknown Feature")

	r := f.Run(1, scenarios.Options{})
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	effect := r.Obligations[index]
	if gap := (*subject.Subject)(nil).Capabilities().Action(action); gap.Open() { // package server runs these
		require.Equal(t, gap.Reason, effect.Reason)
		require.True(t, v.Has(script.TakesOn) || shrink.WithoutNode(f.Scenario, 3) != nil)
		return
	}
	require.Equal(t, obligation.Shown, effect.State, "%s; see timeline/verbs.go", effect.Reason)

	small := t.shrink(f, v.Key)
	require.NotRegexp(t, `random\(|follower|rest\]`, string(script.Format(small)), "shrink must name the nodes")
	require.NotNil(t, shrink.WithoutNode(small, 3), "shrink must renumber the nodes")
}

func (t rowTest) check(c script.Check) {
	item := c.Key + ": " + c.Example
	f := t.parse("expect: {" + item + "}")
	require.NotEmpty(t, script.CheckOf(lastWant(f)).Key, "the method Key must return the row's key")
	if c.Key == "violates" {
		require.Equal(t, scenarios.Violation, f.Run(1, scenarios.Options{}).Verdict)
		return
	}
	t.requireMet(f)
	t.shrink(f, lastWant(f).Key())

	for _, when := range []string{"by: 1.7s", "during: 1.2s..1.7s"} {
		if key, _, _ := strings.Cut(when, ":"); c.Takes(key) && c.Key != "replicas" { // it takes only by: end
			t.timedCheck(c, item, when)
		}
	}
}

func (t rowTest) timedCheck(c script.Check, item, when string) {
	if c.Key == "leader" && strings.HasPrefix(when, "during") {
		item = "leader: [n1, n2, n3]"
	}
	text := "expect: {" + item + ", " + when
	f := t.parse(text + "}")
	t.requireMet(f)
	moved := lastWant(scenariotest.Parse(t.T, later.Replace(rowCluster+text+"}")))
	require.NotEqual(t, moved, lastWant(f), "the parser must keep %s", when)
	if _, keepsLength := moved.(script.Counts); !keepsLength || strings.HasPrefix(when, "during") {
		earlier := func(at time.Duration) time.Duration { return max(at-time.Second, 0) }
		require.Equal(t, lastWant(f), shrink.MovedWant(moved, earlier))
	}
	if c.Takes("after") {
		t.requireMet(scenariotest.Parse(t.T, rowCluster+"timeline: [{at: 500ms, await: {name: a}}]\n"+text+", after: a}"))
	}
	if c.Takes("on") {
		if c.Key == "leader" {
			text = "expect: {leader: stepped-down, " + when
		}
		on, want := "n3", "on: [n2]"
		if strings.HasPrefix(c.Key, "latency") || c.Key == "abandoned" || c.Key == "downtime" {
			on, want = "c1", "on: c1"
		}
		renumbered := shrink.WithoutNode(t.parse(text+", on: "+on+"}").Scenario, 1)
		require.Contains(t, string(script.Format(renumbered)), want)
	}
}

// requireMet requires that a run has checked its expectations, and that they held.
func (t rowTest) requireMet(f scenarios.File) {
	r := f.Run(1, scenarios.Options{})
	require.Equal(t, scenarios.Pass, r.Verdict, "%s; see verdict/expect_rows.go\n%s", r.Line(), f.Source)
	for _, o := range r.Obligations.Unmet(obligation.Once) {
		require.Equal(t, obligation.Effect, o.Kind, "%s\n%s", o.Describe(), f.Source) // such as a failover to measure
	}
}

func lastWant(f scenarios.File) script.Want { return f.Scenario.Expect[len(f.Scenario.Expect)-1].Want }
