package compose

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestNamesMayEndInTheirNetwork(t *testing.T) {
	inProject(t, "compose.yaml", `
services:
  a: {image: app}
  b: {image: app, container_name: second, networks: {default: {aliases: [peer]}, back: {}}}
networks: {back: {name: raftnet}}`)
	p := mustLoad(t, Options{})
	require.Subset(t, p.aliases(p.container("a")), []string{"a.shop_default", "shop-a-1.shop_default"})
	second := p.aliases(p.container("b"))
	require.Subset(t, second, []string{"b.raftnet", "second.raftnet", "peer.shop_default"})
	require.NotContains(t, second, "peer.raftnet")
	derive(t, p, "a", "b")
}

func TestNetworkMayHaveAnyName(t *testing.T) {
	for _, name := range []string{"Raft Network", "net/raft", "réseau", "{ip}", strings.Repeat("n", 253)} {
		inProject(t, "compose.yaml", fmt.Sprintf(`
services: {a: {image: app}, b: {image: app}}
networks: {default: {name: %q}}`, name))
		p := mustLoad(t, Options{})
		require.Equal(t, []string{"a", "shop-a-1", "shop_a_1"}, p.aliases(p.container("a")), name)
		derive(t, p, "a", "b")
	}
}
