package report_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/explain/narrative"
	"raftsim/internal/explain/recording"
	"raftsim/internal/explain/report"
	"raftsim/scenarios"
)

// record plays a run and records it.
func record(t *testing.T, name string, seed uint64, k recording.Keep, o scenarios.Options) (*recording.Recorder, scenarios.Result) {
	t.Helper()
	f, err := scenarios.Load(name)
	require.NoError(t, err)
	rec := recording.NewRecorder(k)
	end := o.AtEnd
	o = rec.Listen(o)
	ended := o.AtEnd
	o.AtEnd = func(r *scenarios.Run) {
		ended(r)
		if end != nil {
			end(r)
		}
	}
	return rec, f.Run(seed, o)
}

func page(t *testing.T, rec *recording.Recorder, p *report.Page) string {
	t.Helper()
	var b strings.Builder
	require.NoError(t, report.Write(&b, &rec.Run, p))
	return b.String()
}

// A page works from a disk without a network: it refers to nothing outside of it.
func TestAPageNeedsNothingButItself(t *testing.T) {
	rec, res := record(t, "leader-failure", 1, recording.Keep{}, scenarios.Options{})
	text := page(t, rec, &report.Page{Title: res.Scenario, Headline: "Nothing went wrong", Operations: res.History.Operations()})
	for _, outside := range []string{`https?://`, `<link[^>]+href="[^"d]`, `\bsrc=`, `@import`, `url\(`, `\bfetch\(`, `XMLHttpRequest`, `\bimport\(`} {
		require.NotRegexp(t, regexp.MustCompile(outside), text)
	}
	require.Contains(t, text, "becomes leader of term 1") // the steps are there without the page's program
}

// Whatever a scenario, a value or a mutant is called, it is text on the page and nothing else.
func TestNothingOnAPageIsMarkup(t *testing.T) {
	const evil = `</script><script>alert("it's me")</script><!--<img src=x>`
	rec, _ := record(t, "leader-failure", 1, recording.Keep{}, scenarios.Options{StopAtEvent: 400})
	calm := page(t, rec, &report.Page{})
	text := page(t, rec, &report.Page{
		Title: evil, About: evil, Headline: evil, Property: evil, Detail: evil, Source: evil,
		Commands: []report.Command{{Does: evil, Line: evil}}, Steps: []narrative.Step{{Event: 100, Text: evil}},
	})
	require.NotContains(t, text, evil)
	require.NotContains(t, text, "<img")
	require.Equal(t, strings.Count(calm, "<script"), strings.Count(text, "<script"))
	require.Equal(t, strings.Count(calm, "</script"), strings.Count(text, "</script"))
}
