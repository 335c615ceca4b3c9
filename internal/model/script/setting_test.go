package script_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/script"
)

const settingsBase = "name: x\nduration: 5s\ntimeline: [{at: 2s, crash: n1}, {at: 1s, pause: n2}]\n"

func TestReadWith(t *testing.T) {
	sc, err := script.ReadWith("x.yaml", []byte(settingsBase), []script.Setting{
		{Key: "cluster.heartbeat", Value: "7ms"},
		{Key: "timeline[0].at", Value: "3s"},
		{Key: "timeline.1.pause", Value: "[n2, n3]"},
	})
	require.NoError(t, err)
	require.Equal(t, 7*time.Millisecond, sc.Cluster.Heartbeat)
	require.Equal(t, "at 1s: pause [n2, n3]", script.FormatEntry(&sc.Timeline[0]))
	require.Equal(t, "at 3s: crash n1", script.FormatEntry(&sc.Timeline[1]))
}

var badSettings = []struct{ key, value, want string }{
	{"heartbeat", "1ms", "did you mean cluster.heartbeat?"},
	{"cluster.hartbeat", "1ms", `did you mean "heartbeat"?`},
	{"cluster.heartbeat", "5", "x.yaml: heartbeat: 5 has no unit"},
	{"cluster.heartbeat", " ", "the value is missing"},
	{"cluster..nodes", "1", "want a key like"},
	{"timeline.2.at", "1s", "timeline is a list of length 2"},
	{"timeline.-1.at", "1s", "timeline is a list of length 2"},
	{"expect.0.by", "1s", `no list under "expect"`},
	{"duration.max", "1s", "duration is a single value"},
	{"timeline.0.crash", "[n1", "YAML"},
}

func TestReadWithRefuses(t *testing.T) {
	for _, c := range badSettings {
		_, err := script.ReadWith("x.yaml", []byte(settingsBase), []script.Setting{{Key: c.key, Value: c.value}})
		require.ErrorContains(t, err, c.want)
	}
}

// A scenario with settings is stored in formatted form, which therefore has to be readable.
func FuzzReadWith(f *testing.F) {
	for _, c := range badSettings {
		f.Add(c.key, c.value)
	}
	f.Add("network", "{loss: 0%, above: 1KiB}")
	f.Add("network", "{regions: {a: n1}, links: [{between: [a, n2], tail: {share: 1%, delay: 1s}}]}")
	f.Add("timeline.0", "{at: 1s..2s, for: 1s, network: {from: n1, to: rest, loss: 1%}}")
	f.Add("expect", `{during: 1s..2s, failover: "< 1s"}`)
	f.Fuzz(func(t *testing.T, key, value string) {
		sc, err := script.ReadWith("x.yaml", []byte(settingsBase), []script.Setting{{Key: key, Value: value}})
		if err == nil {
			_, err = script.Read("formatted", script.Format(sc))
			require.NoError(t, err)
		}
	})
}

func TestBooleanSpellings(t *testing.T) {
	for text, want := range map[string]bool{"TRUE": true, "True": true, "FALSE": false, "False": false} {
		require.Equal(t, want, read(t, "cluster: {pre_vote: "+text+"}\n").Cluster.PreVote)
	}
}
