package timeline_test

import (
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"raftsim/internal/fault"
	"raftsim/internal/model/script"
	"raftsim/internal/model/shape"
)

// kindInSource matches the verb of an action, and a literal kind in the calls that add a fault to the record.
var kindInSource = regexp.MustCompile(`(?:Verb\(\) string\s+\{\s+return |fault\.Fault\{[^}]*Kind: +|` +
	`\b(?:d\.Open|w\.claim|w\.recordOnce|w\.reject)\(|recordSetting\(w, |BeginStall\(\w+, )"([^"]+)"`)

func TestEveryKindOfFaultHasProperties(t *testing.T) {
	kinds := append(shape.All.Names(), fault.ThreadStall, fault.SyncStall, fault.Activity)
	module := os.DirFS("../../..")
	for _, dir := range []string{"sim", "internal/engine", "internal/model/script", "internal/hosts"} {
		require.NoError(t, fs.WalkDir(module, dir, func(path string, _ fs.DirEntry, err error) error {
			if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
				return err
			}
			source, err := fs.ReadFile(module, path)
			for _, match := range kindInSource.FindAllSubmatch(source, -1) {
				kinds = append(kinds, string(match[1]))
			}
			return err
		}))
	}
	require.Subset(t, kinds, []string{"configure", "thread-delay", "loss", "rot"}, "the pattern misses an injector")
	for _, kind := range kinds {
		_, unscripted := fault.Unscripted(kind)
		assert.NotEqual(t, unscripted, slices.Contains(script.VerbsWith(0), kind),
			"%s needs one row, in script/verbs.go or fault/kinds.go", kind)
	}
}

func TestKindWithArgumentHasPropertiesOfItsVerb(t *testing.T) {
	require.Equal(t, fault.MayCauseElection, script.PropertiesOf("run defrag").Timers)
	require.Equal(t, fault.ObstructsNothing, script.PropertiesOf("await elected").Obstruction)
}
