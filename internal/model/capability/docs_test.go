package capability_test

import (
	"flag"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/internal/wire"
	"raftsim/internal/wire/check"
)

var update = flag.Bool("update", false, "rewrite the table of checks in docs/checks.md")

// columns are typical subjects, from the most evidence to the least.
func columns() (titles []string, sets []capability.Set) {
	const client = capability.Writes | capability.FreshReads
	onWire := map[string]capability.Gap{}
	for _, rule := range check.Coverage(&wire.Dialect{}) {
		onWire[rule.Check] = capability.Gap{}
	}
	const reports = capability.NodeState &^ capability.Durability
	return []string{"built-in Raft, adapter", "state reports", "decoded messages", "log patterns", "client only"},
		[]capability.Set{
			{Have: capability.NodeState | capability.RPCs | client},
			{Have: reports | client},
			{Have: capability.Wire, WireChecks: onWire},
			{Have: capability.Roles | capability.Terms},
			{Have: client},
		}
}

func table() string {
	titles, sets := columns()
	var b strings.Builder
	fmt.Fprintf(&b, "| check | %s |\n|---|%s\n", strings.Join(titles, " | "), strings.Repeat(":-:|", len(sets)))
	for _, name := range script.Properties() {
		fmt.Fprintf(&b, "| `%s` |", name)
		for _, set := range sets {
			if !set.Check(name).Open() {
				b.WriteString(" ✓")
			}
			b.WriteString(" |")
		}
		b.WriteString("\n")
	}
	return b.String()
}

func TestDocumentedChecksFollowFromCapabilities(t *testing.T) {
	const path = "../../../docs/checks.md"
	text, err := os.ReadFile(path)
	require.NoError(t, err)
	documented := regexp.MustCompile(`(?m)^\| check \| built-in.*\n(\|.*\n)*`).FindString(string(text))
	require.NotEmpty(t, documented)
	if *update {
		require.NoError(t, os.WriteFile(path, []byte(strings.Replace(string(text), documented, table(), 1)), 0o666))
		return
	}
	require.Equal(t, table(), documented, "run this test with -update")
}

func TestWaivedCheckDoesNotApply(t *testing.T) {
	set := capability.Set{Have: capability.NodeState, Waived: []string{"monotonic"}}
	require.True(t, set.Check("monotonic").Open())
	require.False(t, set.Check("log-matching").Open())
}

func TestGapNamesTheSubjectsOwnRemedy(t *testing.T) {
	hint := capability.Hint{For: capability.Wire, Gap: capability.Gap{Reason: "peers use TLS", Remedy: "turn TLS off"}}
	want := capability.Gap{Reason: "nodes do not report their roles, and peers use TLS", Remedy: "turn TLS off"}
	require.Equal(t, want, capability.Set{Hints: []capability.Hint{hint}}.Leader())
}
