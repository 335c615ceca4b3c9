// Package layers_test enforces the import order that ARCHITECTURE.md describes.
package layers_test

import (
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// layer is a set of packages. Each path also stands for the packages below it, unless a longer path claims them.
type layer struct {
	name  string
	paths []string
	// uses names the layers that it may import, directly or through those.
	uses []string
}

var layers = []layer{
	{"command line", []string{
		"cmd", "scenarios/command", "scenarios/cli", "scenarios/internal/commandline", "scenarios/subjects",
	}, []string{"campaigns", "hosts"}},
	{"campaigns", []string{
		"scenarios/suite", "scenarios/fuzz", "scenarios/shrink", "scenarios/mutants", "scenarios/live", "scenarios/bench",
		"scenarios/apart", "scenarios/internal/engine/triage", "scenarios/internal/engine/worker",
		"scenarios/internal/engine/kit", "scenarios/internal/engine/wiretrial",
	}, []string{"API", "raftd"}},
	{"API", []string{"scenarios"}, []string{"explanations", "generators"}},
	{"explanations", []string{"scenarios/tell"}, []string{"verdict"}},
	{"generators", []string{"scenarios/draw"}, []string{"subjects"}},
	{"verdict", []string{"scenarios/judge"}, []string{"timeline"}},
	{"timeline", []string{"scenarios/play"}, []string{"workload"}},
	{"hosts", []string{
		"scenarios/internal/hosts", "scenarios/subject/server", "scenarios/subject/wasi",
	}, []string{"workload", "kernel", "raftd"}},
	{"workload", []string{"scenarios/internal/engine/workload"}, []string{"observation"}},
	{"observation", []string{"scenarios/watch"}, []string{"subjects"}},
	{"subjects", []string{
		"scenarios/subject", "scenarios/script", "scenarios/internal/engine",
	}, []string{"simulator", "checks"}},
	{"raftd", []string{"raft/server"}, []string{"checks"}},
	{"simulator", []string{"sim"}, []string{"shared types"}},
	{"checks", []string{"checker", "internal/wire"}, []string{"shared types"}},
	{"shared types", []string{"internal/failure", "raft/raftpb"}, []string{"Raft"}},
	{"Raft", []string{"raft"}, []string{"utilities"}},
	{"kernel", []string{"internal/kernel", "internal/tracer", "internal/preempt"}, []string{"utilities"}},
	{"utilities", []string{"internal"}, nil},
}

func layerOf(pkg string) (found *layer) {
	longest := 0
	for i := range layers {
		for _, path := range layers[i].paths {
			if strings.HasPrefix(pkg+"/", "raftsim/"+path+"/") && len(path) > longest {
				found, longest = &layers[i], len(path)
			}
		}
	}
	return found
}

// mayImport considers only later layers, so the table cannot express a cycle.
func mayImport(from, to *layer) bool {
	allowed := []string{from.name}
	for _, l := range layers {
		if slices.Contains(allowed, l.name) {
			if l.name == to.name {
				return true
			}
			allowed = append(allowed, l.uses...)
		}
	}
	return false
}

func TestImportsRunOneWay(t *testing.T) {
	out, err := exec.Command("go", "list", "-f", `{{.ImportPath}} {{join .Imports " "}}`, "raftsim/...").Output()
	require.NoError(t, err)
	checked := 0
	for line := range strings.Lines(string(out)) {
		pkg, imports, _ := strings.Cut(line, " ")
		from := layerOf(pkg)
		require.NotNil(t, from, "%s is in no layer", pkg)
		for imported := range strings.FieldsSeq(imports) {
			if to := layerOf(imported); to != nil {
				checked++
				if !mayImport(from, to) {
					t.Errorf("%s (%s) may not import %s (%s)", pkg, from.name, imported, to.name)
				}
			}
		}
	}
	require.NotZero(t, checked)
}

func TestForbiddenImports(t *testing.T) {
	for _, pair := range [][2]string{
		{"checker", "sim"},
		{"internal/kernel/vfs", "raft"},
		{"scenarios/judge", "scenarios/internal/hosts/native"},
		{"scenarios/subject/server", "scenarios/judge"},
		{"scenarios/fuzz", "scenarios/internal/commandline/commands"},
	} {
		require.False(t, mayImport(layerOf("raftsim/"+pair[0]), layerOf("raftsim/"+pair[1])), pair)
	}
}
