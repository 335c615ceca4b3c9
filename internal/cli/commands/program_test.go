package commands

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/stretchr/testify/require"

	"raftsim/internal/util/cmdline"
)

// What is printed to be typed again names the program as it was started; commands alone are renamed, and no other use of the word.
func TestCommandsNameTheProgram(t *testing.T) {
	p := program{name: "mysim", typed: "go run ./cmd/mysim", recorded: "mysim"}
	const text = "raftsim trace 1; see raftsim run --help, 'raftsim replay x', my/raftsim run and raftsim --help"
	require.Equal(t, "raftsim trace 1; see go run ./cmd/mysim run --help, 'go run ./cmd/mysim replay x', "+
		"my/raftsim run and go run ./cmd/mysim --help", p.inProse(text))
	require.Equal(t, "mysim replay x", p.forOthers(cmdline.Command{Verb: "replay", Scenario: "x"}))
	require.Equal(t, text, program{}.inProse(text))

	var err strings.Builder
	Streams{program: p, Err: &err}.Sayf("raftsim: no such %s; see raftsim run --help\n", "file")
	require.Equal(t, "mysim: no such file; see go run ./cmd/mysim run --help\n", err.String())
}

// Every command that there is can be renamed.
func TestAllCommandsAreKnownAsSuch(t *testing.T) {
	for _, cmd := range newRoot(Streams{}).Commands() {
		if !cmd.Hidden {
			require.Equal(t, "x "+cmd.Name()+" y", program{typed: "x"}.inProse("raftsim "+cmd.Name()+" y"))
		}
	}
}

// Help shows what the user has to type.
func TestHelpNamesTheProgram(t *testing.T) {
	root := newRoot(Streams{program: program{name: "mysim", typed: "go run ./cmd/mysim", recorded: "mysim"}})
	var visit func(*cobra.Command)
	visit = func(cmd *cobra.Command) {
		require.True(t, strings.HasPrefix(cmd.UseLine(), "go run ./cmd/mysim"), cmd.UseLine())
		for line := range strings.Lines(cmd.Example) {
			require.NotRegexp(t, `^ *raftsim `, line)
		}
		for _, sub := range cmd.Commands() {
			visit(sub)
		}
	}
	visit(root)
}

// What the Go tool starts is started by the Go tool again, from the folder that the user is in.
func TestGoCommand(t *testing.T) {
	const me = "example.com/me"
	inFolder(t, map[string]string{
		"go.mod":     "module example.com/me\n\ngo 1.26\n\ntool (\n\traftsim/cmd/raftsim\n)\n",
		"cmd/x/y.go": "package main\n", "sub dir/x": "", "other/go.mod": "module example.com/other\n", "broken/go.mod": "nonsense\n",
	})
	dir, err := os.Getwd()
	require.NoError(t, err)
	for _, c := range []struct{ pkg, module, in, want string }{
		{me + "/cmd/x", me, ".", "go run ./cmd/x"},
		{me + "/cmd/x", me, "cmd", "go run ./x"},
		{me + "/cmd/x", me, "cmd/x", "go run ."},
		{me, me, ".", "go run ."},
		{me, me, "cmd", "go run .."},
		{me + "/sub dir", me, ".", "go run './sub dir'"},
		{"raftsim/cmd/raftsim", me, ".", "go tool raftsim"},
		{"raftsim/cmd/raftd", me, ".", "go run raftsim/cmd/raftd"},
		{me + "/cmd/x", me, "other", "go run example.com/me/cmd/x"},
		{me + "/cmd/x", me, "broken", "go run example.com/me/cmd/x"},
		{"command-line-arguments", "", ".", "go run ."},
	} {
		require.Equal(t, c.want, goCommand(c.pkg, c.module, filepath.Join(dir, c.in)), "%+v", c)
	}
}

func TestBuiltToRun(t *testing.T) {
	for exe, want := range map[string]bool{
		"/tmp/go-build272398224/b001/exe/mysim": true,
		"/root/.cache/go-build/94/944d2afbcf5a248642039d3f83ad68ecbe995a9abba6ea752e0f38ea9e4a788d-d/mysim": true,
		"/usr/local/bin/mysim": false, "/home/me/go-build/exe/mysim": false, "": false,
	} {
		require.Equal(t, want, builtToRun(exe), exe)
	}
}

// A program that was started by a path, and is not found by its name, is named by the path.
func TestTypedPath(t *testing.T) {
	t.Chdir(t.TempDir())
	exe, err := os.Executable()
	require.NoError(t, err)
	require.NoError(t, os.Symlink(exe, "raftsim"))
	run := func() string {
		cmd := exec.CommandContext(t.Context(), "./raftsim", "run", "--frobnicate")
		cmd.Env = append(os.Environ(), asCommand+"=1")
		out, _ := cmd.CombinedOutput()
		return string(out)
	}
	require.Equal(t, "raftsim: unknown flag --frobnicate; see ./raftsim run --help\n", run())
	dir, err := os.Getwd()
	require.NoError(t, err)
	t.Setenv("PATH", dir)
	require.Equal(t, "raftsim: unknown flag --frobnicate; see raftsim run --help\n", run())
}

// Results name the program so that it is found on any machine, and the report so that it is found here.
func TestCommandsOfResults(t *testing.T) {
	p := program{name: "mysim", typed: "./bin/mysim", recorded: "mysim"}
	replay := cmdline.Command{Verb: "replay", Scenario: "fuzz", Seeds: cmdline.Seed(3)}
	require.Equal(t, "mysim replay fuzz --seed 3", p.forOthers(replay))
	require.Equal(t, "./bin/mysim replay fuzz --seed 3", p.stored("mysim replay fuzz --seed 3").String())
	require.Equal(t, "othersim replay fuzz --seed 3", p.stored("othersim replay fuzz --seed 3").String())
	require.Equal(t, "raftsim replay fuzz --seed 3", program{}.stored("raftsim replay fuzz --seed 3").String())
}
