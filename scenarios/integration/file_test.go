package integration_test

import (
	"encoding/binary"
	"errors"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/model/obligation"
	"raftsim/internal/model/script"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

const namedAfterFile = "%s: a built-in scenario is named after its file, with mit- in front for a lab; change its name"

// Shipped files are found by path and by name, those of the top level first. Each has its file's name, in a folder
// with what tells its source before it.
func TestShipped(t *testing.T) {
	t.Chdir(t.TempDir()) // where none of them is
	files, err := scenarios.Shipped()
	require.NoError(t, err)
	var top, foldered []string
	names := map[string]bool{}
	for _, f := range files {
		dir, base := path.Split(f.Short())
		switch dir {
		case "":
			require.Empty(t, foldered, f.Path)
			require.Equal(t, base, f.Scenario.Name, namedAfterFile, f.Path)
			top = append(top, f.Short())
		case "mit-6.5840/":
			require.Equal(t, "mit-"+base, f.Scenario.Name, namedAfterFile, f.Path)
			foldered = append(foldered, f.Short())
		case "regressions/", "reports/", "timeouts/":
			require.Equal(t, base, f.Scenario.Name, namedAfterFile, f.Path)
			foldered = append(foldered, f.Short())
		default:
			t.Errorf("%s: a built-in scenario belongs in a directory that scenarios/README.md lists; move it", f.Path)
		}
		require.False(t, names[f.Scenario.Name], "%s: built-in scenarios have distinct names; rename it", f.Path)
		names[f.Scenario.Name] = true
		require.Equal(t, "scenarios/"+f.Short()+".yaml", f.Path)
		require.EqualValues(t, 200, f.Scenario.Seeds.Len(),
			"%s: a built-in scenario has 200 seeds; remove its seeds key, or keep your change in a copy", f.Path)
		for _, name := range []string{f.Path, f.Short(), f.Short() + ".yaml", "./" + f.Path, base, base + ".yaml"} {
			g, err := scenarios.Load(name)
			require.NoError(t, err)
			require.Equal(t, f.Path, g.Path)
			require.Equal(t, f.Source, g.Source)
		}
	}
	require.True(t, slices.IsSorted(top))
	require.True(t, slices.IsSorted(foldered))
	require.Subset(t, top, []string{
		"basic-election", "leader-failure", "rapid-timeouts", "simultaneous-timeouts", "log-inconsistency", "heavy-load",
	})
}

// PowerShell writes what a command prints as UTF-16.
func TestParseReadsUTF16(t *testing.T) {
	const text = "# \U0001f600\nname: x\nduration: 5s\n"
	for _, order := range []binary.AppendByteOrder{binary.LittleEndian, binary.BigEndian} {
		var wide []byte
		for _, u := range utf16.Encode([]rune("\ufeff" + text)) {
			wide = order.AppendUint16(wide, u)
		}
		f, err := scenarios.Parse("x.yaml", wide)
		require.NoError(t, err)
		require.Equal(t, text, string(f.Source))
		_, err = scenarios.Parse("x.yaml", wide[:len(wide)-1])
		require.ErrorContains(t, err, "x.yaml:3:11: duration:", "half a character is an invalid one")
	}
}

// Every file of a folder names the schema, from where it stands, and its source.
func TestShippedFolders(t *testing.T) {
	files, err := scenarios.Shipped()
	require.NoError(t, err)
	for _, f := range files {
		if strings.Contains(f.Short(), "/") {
			require.True(t, strings.HasPrefix(string(f.Source),
				"# yaml-language-server: $schema=../schema.json\n#\n# Source: "),
				"%s: a built-in scenario in a subdirectory starts with the schema's line, an empty comment and a "+
					"Source line; copy them from a file beside it", f.Path)
		}
	}
}

// A file on the disk goes before a shipped one, and is called as it was typed.
func TestLoad(t *testing.T) {
	t.Chdir(t.TempDir())
	require.NoError(t, os.WriteFile("basic-election.yaml", []byte("name: mine\nduration: 1s"), 0o600))
	f, err := scenarios.Load("basic-election.yaml")
	require.NoError(t, err)
	require.Equal(t, "mine", f.Scenario.Name)
	require.Equal(t, "basic-election.yaml", f.Path)

	_, err = scenarios.Load("nowhere.yaml")
	require.ErrorContains(t, err,
		"nowhere.yaml: no such file or built-in scenario; the built-in scenarios are\n  basic-election, ")
	require.ErrorContains(t, err, " wiped-node,\nand those in mit-6.5840/, regressions/ and reports/")
	for name, meant := range map[string]string{"leader-failur": "leader-failure", "leader-faliure.yaml": "leader-failure", "3b-bakcup": "3b-backup"} {
		_, err = scenarios.Load(name)
		require.ErrorContains(t, err, name+": no such file or built-in scenario: did you mean "+meant+"?")
	}
	_, err = scenarios.Load("mit-6.5840")
	require.ErrorContains(t, err, "mit-6.5840: no such file or built-in scenario")
	_, err = scenarios.Load("elsewhere/3b-backup")
	require.ErrorContains(t, err, "no such file")
	_, err = scenarios.Load(".")
	require.Error(t, err)

	require.NoError(t, os.WriteFile("bad.yaml", []byte("name: bad\nduration: soon"), 0o600))
	_, err = scenarios.Load("bad.yaml")
	var all script.Errors
	require.True(t, errors.As(err, &all))
	require.Equal(t, 2, all[0].Line)

	big := filepath.Join(t.TempDir(), "big.yaml")
	require.NoError(t, os.WriteFile(big, make([]byte, 20<<20), 0o600))
	_, err = scenarios.Load(big)
	require.True(t, errors.As(err, &all))
}

// A replay command can be pasted, whatever the path.
func TestReplayCommand(t *testing.T) {
	for path, want := range map[string]string{
		"scenarios/x.yaml": "raftsim replay scenarios/x.yaml --seed 7",
		"my file.yaml":     "raftsim replay 'my file.yaml' --seed 7",
		"it's.yaml":        `raftsim replay 'it'\''s.yaml' --seed 7`,
		"$(rm).yaml":       "raftsim replay '$(rm).yaml' --seed 7",
	} {
		r := scenarios.Result{File: path, Seed: 7}
		require.Equal(t, want, r.Replay())
	}
}

// An edited file in this directory is compiled in, so it cannot be told from the one that was released.
func TestBuiltInRaftMustShowWhatABuiltInFileAsks(t *testing.T) {
	f, err := scenarios.Load("basic-election")
	require.NoError(t, err)
	edited, err := scenarios.Parse("x", []byte("name: x\nduration: 1s\nexpect: [{history: linearizable}]"))
	require.NoError(t, err)
	f.Scenario = edited.Scenario
	require.Equal(t, obligation.Inconclusive, assess.DecideRun(new(f.Run(1, scenarios.Options{}))).Outcome)
	other := scenarios.Options{Subject: &subject.Subject{Name: "other"}}
	require.Equal(t, obligation.Pass, assess.DecideRun(new(f.Run(1, other))).Outcome)
}
