package compose

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// The go command reuses a result while the variables in the test's log keep their values.
func TestGoTestCacheSeesVariables(t *testing.T) {
	const inChild = "COMPOSE_TEST_CHILD"
	if os.Getenv(inChild) != "" {
		inProject(t, "compose.yaml", "include: [lib/more.yaml]\nservices: {a: {image: 'app:${TAG:-1}', env_file: a.env, "+
			"environment: [passed.on]}}", "a.env", "LEVEL=$IN_ENV_FILE", ".env", "PORT=${IN_DOT_ENV}",
			"lib/more.yaml", "services: {b: {image: 'b${IN_INCLUDE}'}}", "lib/.env", "IN_INCLUDE=${IN_INCLUDED_ENV}")
		mustLoad(t, Options{})
		return
	}
	log := filepath.Join(t.TempDir(), "log")
	child := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$", "-test.testlogfile="+log)
	child.Env = append(os.Environ(), inChild+"=1")
	output, err := child.CombinedOutput()
	require.NoError(t, err, "%s", output)
	recorded, err := os.ReadFile(log)
	require.NoError(t, err)
	for _, name := range []string{
		"TAG", "passed.on", "IN_ENV_FILE", "IN_DOT_ENV", "IN_INCLUDE", "IN_INCLUDED_ENV", "COMPOSE_FILE",
	} {
		require.Contains(t, string(recorded), "getenv "+name+"\n")
	}
}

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
