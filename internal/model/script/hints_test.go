package script_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/script"
)

// Each remedy is followed: it replaces what was typed, and the file must then be valid.
func TestHabitsGetTheirRemedy(t *testing.T) {
	const entry = "timeline: [{at: 1s, HERE}]"
	for _, c := range []struct{ file, typed, remedy string }{
		{entry, "kill: leader", "crash: leader"},
		{entry, "kill: [n1, n2]", "crash: [n1, n2]"},
		{entry, "kill: {node: n2}", "crash: n1"},
		{entry, "isolate: n2", "partition: [[n2], rest]"},
		{entry, "isolate: [n1, n2]", "partition: [[n1, n2], rest]"},
		{entry, "isolate: {node: n2}", "partition: [[n1], rest]"},
		{entry, "start: n2", "restart: n2"},
		{entry, "start: n4", "join: n4"},
		{entry, "add: n4", "join: n4"},
		{"network: {HERE}", "drop: 5%", "loss: 5%"},
		{"network: {HERE}", "drop: true", "loss: 10%"},
		{"timeline: [{at: 1s, network: {HERE}}]", "drop: 5%", "loss: 5%"},
		{"HERE", "nodes: 5", "cluster: {nodes: 5}"},
		{"HERE", "nodes: [a, b, c]", "cluster: {nodes: 3}"},
		{"HERE [{at: 1s, crash: n1}]", "events:", "timeline:"},
		{"HERE", "clients: 3", "clients: {count: 3}"},
		{"timeline: [{at: 1s, crash: HERE}]", "1", "n1"},
		{"timeline: [{at: 1s, crash: HERE}]", "0", "n1"},
		{"timeline: [{at: 1s, partition: [[HERE], rest]}]", "2", "n2"},
		{"expect: {by: 1s, leader: HERE}", "3", "n3"},
		{"expect: {by: 1s, members: [n1, n2, HERE]}", "3", "n3"},
		{"cluster: {election_timeout: HERE}", "150-300ms", "150ms..300ms"},
		{"cluster: {election_timeout: HERE}", "150–300 ms", "150ms..300ms"},
		{"network: {latency: HERE}", "5ms-1s", "5ms..1s"},
		{"timeline: [{during: HERE, crash: n1}]", "1-2.5s", "1s..2.5s"},
	} {
		read := func(text string) error {
			_, err := script.Read("first.yaml", []byte("duration: 5s\n"+strings.Replace(c.file, "HERE", text, 1)))
			return err
		}
		var errs script.Errors
		require.ErrorAs(t, read(c.typed), &errs, c.typed)
		require.Len(t, errs, 1, c.typed)
		_, advice, _ := strings.Cut(errs[0].What, "; write ")
		require.Contains(t, advice, c.remedy, errs[0].What)
		require.NoError(t, read(c.remedy))
	}
}

func TestHintsApplyOnlyInTheirPlace(t *testing.T) {
	for _, text := range []string{
		"cluster: {kill: n1}", "clients: {drop: 5%}", "clients: many", "timeline: [{at: 1s, nodes: 3}]",
		"timeline: [{at: 1s, crash: 01}]", "cluster: {election_timeout: -300ms}",
	} {
		_, err := script.Read("first.yaml", []byte("duration: 5s\n"+text))
		require.Error(t, err, text)
		require.NotContains(t, err.Error(), "; write", text)
	}
}

func TestScenarioIsNamedAfterItsFile(t *testing.T) {
	for file, want := range map[string]string{
		"outage.yaml":                     "outage",
		"tests/a.yaml/Leader_Crash.yml":   "leader-crash",
		`tests\outage.yaml`:               "outage",
		"outage.yaml@clients.rate=5/s":    "outage",
		"outage.yaml in traces/run.trace": "outage",
		"3-nodes.yaml":                    "scenario-3-nodes",
		"true.yaml":                       "true",
		"":                                "scenario",
		strings.Repeat("abc-", 20):        strings.Repeat("abc-", 15) + "abc",
	} {
		sc, err := script.Read(file, []byte("duration: 1s"))
		require.NoError(t, err, file)
		require.Equal(t, want, sc.Name)
		copied, err := script.Read("copy.yaml", script.Format(sc))
		require.NoError(t, err, file)
		require.Equal(t, want, copied.Name)
	}
}
