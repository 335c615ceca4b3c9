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
