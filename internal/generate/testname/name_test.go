package testname

import (
	"os"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/script"
)

func TestRoundTrip(t *testing.T) {
	for text, source := range map[string]string{
		"my.yaml":            "my.yaml",
		"fuzz-timeouts:0101": "fuzz-timeouts:0101",
		"seed-7:fuzz-around:a/b.yaml@cluster.nodes=3@duration=2s:skip=crash":            "a/b.yaml",
		"fuzz-deadlines:leader-failure":                                                 "leader-failure",
		"interrupt/write:shape=leader,syncs-slowly:only=pause:skip=crash:knobs=batch=1": "interrupt/write",
	} {
		n, err := Parse(text)
		require.NoError(t, err)
		require.Equal(t, source, n.Source)
		require.Equal(t, text, n.String())
	}
	require.Equal(t, "fuzz:skip=crash:knobs=batch=1", Of("fuzz:knobs=batch=1:skip=crash").String())
}

func TestValueMayLookLikeASetting(t *testing.T) {
	for _, value := range []string{"a@b=c", "a@", "@@b=", "me@example.org"} {
		n := Name{Source: "my@@.yaml", Settings: []script.Setting{{Key: "about", Value: value}, {Key: "name", Value: "x"}}}
		require.Equal(t, n, Of(n.String()), value)
	}
	require.Equal(t, "me@example.org", Of("my.yaml@about=me@example.org").Settings[0].Value)
}

func TestInvalidModifiers(t *testing.T) {
	for _, text := range []string{
		"fuzz:skip=x", "fuzz:shape=x", "seed-1:seed-2:fuzz", "seed-99999999999999999999:fuzz", "fuzz:knobs=a=1:knobs=a=2",
	} {
		_, err := Parse(text)
		require.ErrorContains(t, err, text+": ")
		require.Equal(t, Name{Source: text}, Of(text))
	}
}

func TestExistingFileHasNoModifiers(t *testing.T) {
	t.Chdir(t.TempDir())
	require.NoError(t, os.WriteFile("a@b=c.yaml", nil, 0o600))
	require.Equal(t, Name{Vary: Around, Source: "a@b=c.yaml"}, Of(Around+"a@b=c.yaml"))
}
