package triage

import (
	"os"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/engine/verdict"
	"raftsim/internal/failure"
	"raftsim/scenarios"
)

func TestKnownLibraryAcceptsOnlyMatchedBugs(t *testing.T) {
	t.Chdir(t.TempDir())
	own := Symptom{Verdict: scenarios.Violation, Check: "monotonic", Code: "sent-entry-from-later-term"}
	matched := own
	matched.Fields.LibraryBug = "hashicorp/deposed-leader"
	require.NotEqual(t, own.Cause(), matched.Cause())

	flag, err := LoadKnown("library")
	require.NoError(t, err)
	require.Equal(t, []string{"library"}, flag.Continue())
	require.NotNil(t, flag.Match(matched))
	require.Nil(t, flag.Match(own), "the code alone is not enough")

	for text, accepts := range map[string]bool{
		"- library: all":                            true,
		matched.Cause().Entry():                     true,
		own.Cause().Entry():                         true,
		"- {library: hashicorp/heartbeat-race}":     false,
		"- {library: hashicorp/torn-vote, note: x}": false,
	} {
		require.NoError(t, os.WriteFile("library", []byte(text), 0o666)) // a file of that name comes first
		known, err := LoadKnown("library")
		require.NoError(t, err)
		require.Equal(t, accepts, known.Match(matched) != nil, text)
	}
	for text, want := range map[string]string{
		"- library: hashicorp":              "want one of all, hashicorp/deposed-leader",
		"- library:":                        "unknown library bug",
		"- {library: all, check: progress}": "goes only with note",
	} {
		_, err := ParseKnown("k.yaml", []byte(text))
		require.ErrorContains(t, err, want)
	}
}

func TestOwnFailureDecidesBeforeALibraryBug(t *testing.T) {
	r := &scenarios.Result{
		Verdict: scenarios.Violation, Property: "monotonic", Fields: failure.Fields{LibraryBug: "hashicorp/deposed-leader"},
		Others: []verdict.Failure{{Verdict: scenarios.Violation, Property: "linearizability"}},
	}
	decisive, known := (*Known)(nil).Decisive(r)
	require.False(t, known)
	require.Equal(t, "linearizability", decisive.Property)
}

func TestNewFailureReplacesNoLibraryBug(t *testing.T) {
	r := &scenarios.Result{Verdict: scenarios.Violation, Property: "monotonic", Code: "some-code", Event: 9, Events: 9}
	r.Fields.LibraryBug = "hashicorp/deposed-leader"
	byCode := &Entry{Cause: Cause{Verdict: r.Verdict, Check: r.Property, Code: r.Code}}
	require.Same(t, byCode, (&Known{Entries: []*Entry{byCode}}).firstAfter(r, 5))
	byBug := &Entry{Cause: Cause{Library: r.Fields.LibraryBug}}
	require.Nil(t, (&Known{Entries: []*Entry{byBug}}).firstAfter(r, 5))
}
