package report_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/explain/narrative"
	"raftsim/internal/explain/recording"
	"raftsim/internal/explain/report"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/scenarios"
)

func TestRepeatedStepsAreMerged(t *testing.T) {
	merge := func(text string, keep uint64) string {
		var steps []narrative.Step
		for i, step := range strings.Split(text, "|") {
			steps = append(steps, narrative.Step{Event: uint64(i + 1), Text: step})
		}
		var texts []string
		for _, s := range report.MergeRepeats(steps, keep) {
			texts = append(texts, s.Text)
		}
		return strings.Join(texts, "|")
	}
	require.Equal(t, "a|entries 1 to 3; 3 times in a row, starting with entry 3|no; 3 times in a row|z",
		merge("a|entry 3|no|entries 2 to 3|no|entries 1 to 3|no|z", 0))
	for _, distinct := range []string{"n1 votes|n2 votes|n3 votes", "term 1|term 2|term 3", "a|a|b"} {
		require.Equal(t, distinct, merge(distinct, 0))
	}
	require.Equal(t, "a|a|a", merge("a|a|a", 2))
}

func TestLanesShowLearnersAndRemovedNodes(t *testing.T) {
	f := scenariotest.Parse(t, "duration: 3s\ntimeline: [{at: 1s, join: {nodes: n4, as: learner}}, {at: 2s, remove: n2}]")
	var page strings.Builder
	require.NoError(t, f.Again(new(f.Run(1, scenarios.Options{})), scenarios.Options{}).WriteReport(&page))
	standings := regexp.MustCompile(`"standings":\[.*?\]`).FindString(page.String())
	require.Regexp(t, `"node":2,"from":\d+,"to":-1,"text":"non-member"`, standings)
	require.Regexp(t, `"node":4,"from":\d+,"to":-1,"text":"learner"`, standings)
	require.NotContains(t, standings, `"node":1`)
}

func TestLanesOfAServerUseItsWireLog(t *testing.T) {
	old := recording.Span{First: 5, Last: 6, Term: 3, Inferred: true}
	r := &recording.Run{Events: make([]recording.Event, 2), Texts: recording.NewTexts(), Nodes: []recording.Track{{
		ID: 1, Now: recording.State{Decoded: true},
		WireLogs: []recording.KnownLog{
			{Spans: []recording.Span{old}}, {Event: 1, Spans: []recording.Span{old, {First: 7, Last: 7, Term: 5}}},
		},
	}}}
	for i := range r.Events {
		r.Events[i].Text = r.Texts.Phrase("event")
	}
	var page strings.Builder
	require.NoError(t, report.Write(&page, r, &report.Page{}))
	require.Equal(t, `"logs":[[0,0,1,0,0,`+`0,0,3,0,0,5,-3,7,0,`+`1,7,3,7,0,7,5,8,0]]`,
		regexp.MustCompile(`"logs":\[\[.*?\]\]`).FindString(page.String()))
}
