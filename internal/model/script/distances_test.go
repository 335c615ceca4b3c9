package script_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/script"
)

func TestCheckDistances(t *testing.T) {
	const (
		three = "a: [n1, c1], b: [n2], c: [n3]"
		ab    = "{between: [a, b], latency: 9ms}"
		all   = ab + ", {between: [c, rest], latency: 9ms}"
	)
	for _, c := range []struct{ regions, links, more, want string }{
		{regions: three, links: all},
		{regions: three, links: ab + ", {between: [region(a), region(c)], latency: 9ms}", want: "from b to c"},
		{regions: three, links: ab + ", {from: c, to: rest, latency: 9ms}", want: "from a to c"},
		{regions: three, links: ab + ", {between: [c, rest], loss: 1%}", want: "from a to c"},
		{regions: three, links: "{between: [c, rest], latency: 9ms}", want: "from a to b"},
		{regions: three, links: all, more: "cluster: {nodes: 4}", want: "put n4 into a region"},
		{regions: three, links: all, more: "timeline: [{at: 0s, join: n5}]", want: "put n5 into a region"},
		{regions: "a: [n1, n2], b: [n3], c: [c1]", links: all},
		{
			regions: "a: [n1, n2], b: [n3], c: [c1]", want: "from b to c",
			links: ab + ", {between: [c, a], latency: 9ms}",
		},
		// These files state no distance between two regions.
		{regions: three, links: "{between: [n1, n2], latency: 9ms}"},
		{regions: three, links: "{between: [a, b], loss: 1%}"},
		{regions: "far: [n3, c1]", links: "{between: [far, rest], latency: 9ms}"},
	} {
		text := "duration: 1s\nclients: {count: 1}\nnetwork: {regions: {" + c.regions + "}, links: [" + c.links + "]}\n"
		sc, err := script.Read("x.yaml", []byte(text+c.more))
		require.NoError(t, err, text)
		if c.want == "" {
			require.NoError(t, sc.CheckDistances(), text)
		} else {
			require.ErrorContains(t, sc.CheckDistances(), c.want, text)
		}
	}
}

func TestMistakesInGoalsNameTheRemedy(t *testing.T) {
	for text, want := range map[string]string{
		`expect: {failover: {p99: "< 2s"}}`:                 `write {failover: "< 2s", seeds: 99%}`,
		`expect: {latency: {p999: "< 2s"}}`:                 "write p99.9",
		`expect: {failover: "< 2s", seeds: pooled}`:         "only an upper limit on latency can be pooled",
		`expect: {latency_p50: "> 2s", seeds: pooled}`:      "only an upper limit on latency can be pooled",
		"network: {links: [{between: [n1, n2], rtt: 8ms}]}": "write latency, which is one way",
		"start: 1s": "want ready",
	} {
		_, err := script.Read("x.yaml", []byte("duration: 1s\nclients: {count: 1}\n"+text))
		require.ErrorContains(t, err, want)
	}
}
