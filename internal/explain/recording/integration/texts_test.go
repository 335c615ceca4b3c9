package integration_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/explain/recording"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
	"raftsim/sim"
)

// sentences returns the text of all events of a scenario's run.
func sentences(t *testing.T, text string, seed uint64) string {
	t.Helper()
	r := recording.NewRecorder(recording.Keep{})
	scenariotest.Parse(t, text).Run(seed, r.Listen(scenarios.Options{}))
	return textOf(r)
}

func textOf(r *recording.Recorder) string {
	var all strings.Builder
	for i := range r.Events {
		all.WriteString(r.Sentence(i) + "\n")
	}
	return all.String()
}

func TestDuplicateIsNoRetry(t *testing.T) {
	const base = "duration: 2s\ncluster: {nodes: 1}\nclients: {count: 1, timeout: 200ms}\n"
	const duplicate, retry = "receives a duplicate of the request of client 1", "asks n1 again"
	text := sentences(t, base+"timeline: [{at: 1s, network: {duplicate: 100%}}]", 1)
	_, text, _ = strings.Cut(text, "duplicate: 100%")
	require.Contains(t, text, duplicate)
	require.NotContains(t, text, retry)

	text = sentences(t, base+"network: {duplicate: 100%}\ntimeline: [{during: 1s..1500ms, disk: {sync: 400ms}}]", 1)
	_, text, _ = strings.Cut(text, "sync: 400ms")
	require.Contains(t, text, retry)
	require.NotContains(t, sentences(t, base+"timeline: [{during: 1s..1500ms, disk: {sync: 400ms}}]", 1), duplicate)
}

func TestCrashNamesTheFilesThatItLoses(t *testing.T) {
	run := func(unsynced, fault string) string {
		return sentences(t, "duration: 1s\ncluster: {nodes: 1}\ntimeline:\n- {at: 500ms, join: n2}\n"+
			"- {at: 0s, disk: {sync: 900ms, unsynced: "+unsynced+"}, on: n2}\n- {at: 800ms, "+fault+": n2}", 1)
	}
	require.Contains(t, run("lost", "crash"), "n2 crashes; n2 loses the file ")
	require.NotContains(t, run("kept", "crash"), "loses the file")
	require.NotContains(t, run("kept", "wipe"), "loses the file")
}

func TestChangeOfLinksNamesItsNodes(t *testing.T) {
	for links, want := range map[string]string{
		"21 23":             "messages from n2 take 30ms",
		"12 32":             "messages to n2 take 30ms",
		"21":                "messages from n2 to n1 take 30ms",
		"21 13":             "messages on some links take 30ms",
		"12 13 21 23 31 32": "messages take 30ms",
	} {
		slow := sim.Link{Latency: sim.Range{Min: 30 * time.Millisecond, Max: 30 * time.Millisecond}}
		r := recording.NewRecorder(recording.Keep{})
		o := scenarios.Options{Start: func(w *sim.World) {
			w.At(time.Second, func() {
				for link := range strings.FieldsSeq(links) {
					w.SetLink(raftdef.NodeID(link[0]-'0'), raftdef.NodeID(link[1]-'0'), slow)
				}
			})
		}}
		scenariotest.Play(t, "duration: 2s\ncluster: {nodes: 3}", r.Listen(o))
		require.Contains(t, textOf(r), want, links)
	}
}
