package mutation_test

import (
	"fmt"
	"regexp"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/checker"
	"raftsim/internal/failure"
	"raftsim/internal/model/script"
	"raftsim/internal/model/variant"
)

// keepData lists the mutants of safety checks that can neither lose committed data nor break linearizability.
var keepData = []string{
	"swap-in-parts",            // each part is a safe change
	"snapshot-before-its-term", // nothing is acknowledged before the term is durable
	// These only delay a node's step to a later term.
	"reply-term-ignored", "vote-reply-term-ignored", "stale-log-keeps-term",
	"stale-snapshot-installed", // a snapshot holds committed entries, from any sender
}

// rejectedAfterAll is the code of a write that may take effect although its client is told that it has failed.
const rejectedAfterAll = "accepted-request-rejected"

// aboutData reports whether the failures of a check show a threat to the data.
func aboutData(check string) bool {
	others := []string{script.Linearizability, script.ReplicasAgree}
	return slices.Contains(checker.Properties(), check) || slices.Contains(others, check)
}

// waiveEverything returns a declaration with every waiver of a clause. Fewer waivers cannot hide more.
func waiveEverything() []byte {
	var clauses []string
	for _, k := range failure.Kinds() {
		if failure.Waivable(k.Check, k.Code) {
			clauses = append(clauses, k.Check+"/"+k.Code)
		}
	}
	return fmt.Appendf(nil, "package raft\nimport \"raftsim/raft/raftdef\"\n"+
		"func Variant() raftdef.Variant { return raftdef.Variant{Name: `waived`, Waive: %#v} }\n", clauses)
}

func TestWaiversHideNoLossOfData(t *testing.T) {
	all, run := switchedSuite(t, map[string][]byte{variant.BuiltInFile: waiveEverything()})
	firstFailure := regexp.MustCompile(`Start with ([\w-]+)/([\w-]+)`)
	parts := append([]string{"-test.run=^TestGenerated$/^fuzz$ -seeds=1..300"}, defaultParts...)
	for _, m := range all {
		endangersData := aboutData(m.Property) || m.Name == "deposed-leader-says-it-did-nothing"
		if !endangersData || slices.Contains(keepData, m.Name) {
			continue
		}
		t.Run(m.Name, func(t *testing.T) {
			caught := slices.ContainsFunc(parts, func(args string) bool {
				out, err := run(t, m.Name, args)
				first := firstFailure.FindStringSubmatch(string(out))
				t.Log(args, err, first)
				if first == nil {
					require.NoError(t, err, "%s", out)
					return false
				}
				kind := failure.Lookup(first[1], first[2])
				stalls := kind != nil && kind.Unavailable() // that would be no reason to suspect the data
				halts := first[1] == script.NoPanic
				return (aboutData(first[1]) && !stalls) || halts || first[2] == rejectedAfterAll
			})
			require.True(t, caught, "add the clauses that it breaks to guardsData in package failure")
		})
	}
}
