package compose

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestWhichOmittedServicesAreNeeded(t *testing.T) {
	const sought = "the nodes try to reach x"
	for _, c := range []struct{ node, omitted, want string }{
		{"environment: {GATEWAY: 'http://x:80'}", "image: x, depends_on: [a, b]", ""},
		{"environment: {GATEWAY: 'http://x:80'}", "image: x, depends_on: [a]", sought},
		{"environment: {CLUSTER: 'b:1,x:1'}", "image: x, depends_on: [a, b]", sought},
		{"environment: {PEER_2: 'x:1'}", "image: x, depends_on: [a, b]", sought},
		{"environment: {}", "image: x, depends_on: [a, b]", sought},
		{"environment: {GATEWAY: x}", "build: ., depends_on: [a, b]", "x is built like the node a"},
	} {
		inProject(t, "compose.yaml",
			fmt.Sprintf("services:\n  a: {build: ., %s}\n  b: {build: .}\n  x: {%s}", c.node, c.omitted))
		p := mustLoad(t, Options{})
		require.NoError(t, p.omit([]string{"x"}, nil))
		require.Equal(t, []string{"a", "b"}, p.Containers())
		if err := p.CheckOmitted(p.Containers(), []string{"x"}); c.want == "" {
			require.NoError(t, err)
		} else {
			require.ErrorContains(t, err, c.want, c)
		}
	}
}

func TestUnusedServices(t *testing.T) {
	const fixed = ", networks: {default: {ipv4_address: 10.1.0.9}}"
	for _, c := range []struct {
		node, x, rest string
		connections   []Link
		want          []string
	}{
		{want: []string{"client", "x"}},
		{x: ", depends_on: [a], command: call a", want: []string{"client", "x"}},
		{connections: []Link{{"client", "x"}}, want: []string{"client", "x"}},
		{connections: []Link{{"a", "x"}}, want: []string{"client"}},
		{connections: []Link{{"x", "a"}, {"client", "x"}}},
		{node: ", depends_on: [x]", want: []string{"client"}},
		{node: ", environment: {ALERTS: 'http://x:80'}", x: ", depends_on: [client]"},
		{node: ", command: alert 10.1.0.9:80", x: fixed, want: []string{"client"}},
		{x: ", scale: 2", want: []string{"client", "x"}},
		{x: ", scale: 2", connections: []Link{{"a", "x-2"}}, want: []string{"client"}},
		{x: ", x-raftsim: {env: {A: b}}", want: []string{"client"}},
		{rest: "x-raftsim: {client: {redis: {address: 'x:6379'}}}", want: []string{"client"}},
	} {
		inProject(t, "compose.yaml", fmt.Sprintf(
			"services:\n  a: {image: i%s}\n  b: {image: i}\n  client: {image: i}\n  x: {image: i%s}\n%s",
			c.node, c.x, c.rest))
		traffic := &Traffic{Connections: map[Link]bool{}}
		for _, link := range c.connections {
			traffic.Connections[link] = true
		}
		require.Equal(t, c.want, mustLoad(t, Options{}).Unused([]string{"a", "b"}, traffic), c)
	}
}
