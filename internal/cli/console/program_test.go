package console

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/util/buildsum"
	"raftsim/internal/util/cmdline"
	"raftsim/scenarios/subject"
)

// What is printed to be typed again names the program as it was started; commands alone are renamed, and no other use
// of the word.
func TestCommandsNameTheProgram(t *testing.T) {
	p := Program{Name: "mysim", Typed: "go run ./cmd/mysim", Recorded: "mysim"}
	const text = "raftsim trace 1; see raftsim run --help, 'raftsim replay x', my/raftsim run and raftsim --help"
	require.Equal(t, "raftsim trace 1; see go run ./cmd/mysim run --help, 'go run ./cmd/mysim replay x', "+
		"my/raftsim run and go run ./cmd/mysim --help", p.InProse(text))
	require.Equal(t, "mysim replay x", p.ForOthers(cmdline.Command{Verb: "replay", Scenario: "x"}))
	require.Equal(t, text, Program{}.InProse(text))

	var err strings.Builder
	Streams{Program: p, Err: &err}.Sayf("raftsim: no such %s; see raftsim run --help\n", "file")
	require.Equal(t, "mysim: no such file; see go run ./cmd/mysim run --help\n", err.String())
}

// What the Go tool starts is started by the Go tool again, from the folder that the user is in.
func TestGoCommand(t *testing.T) {
	const me = "example.com/me"
	t.Chdir(t.TempDir())
	for name, text := range map[string]string{
		"go.mod":     "module example.com/me\n\ngo 1.26\n\ntool (\n\traftsim/cmd/raftsim\n)\n",
		"cmd/x/y.go": "package main\n", "sub dir/x": "", "other/go.mod": "module example.com/other\n",
		"broken/go.mod": "nonsense\n",
	} {
		require.NoError(t, os.MkdirAll(filepath.Dir(name), 0o777))
		require.NoError(t, os.WriteFile(name, []byte(text), 0o666))
	}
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

// Results name the program so that it is found on any machine, and the report so that it is found here.
func TestCommandsOfResults(t *testing.T) {
	p := Program{Name: "mysim", Typed: "./bin/mysim", Recorded: "mysim"}
	replay := cmdline.Command{Verb: "replay", Scenario: "fuzz", Seeds: cmdline.Seed(3)}
	require.Equal(t, "mysim replay fuzz --seed 3", p.ForOthers(replay))
	require.Equal(t, "./bin/mysim replay fuzz --seed 3",
		p.Stored(cmdline.Parse("mysim replay fuzz --seed 3")).String())
	require.Equal(t, "othersim replay fuzz --seed 3",
		p.Stored(cmdline.Parse("othersim replay fuzz --seed 3")).String())
	require.Equal(t, "raftsim replay fuzz --seed 3",
		Program{}.Stored(cmdline.Parse("raftsim replay fuzz --seed 3")).String())
}

func TestSubjectFlagsAreAddedOnce(t *testing.T) {
	p := Program{SubjectFlags: "--server etcd"}
	replay := cmdline.Command{Verb: "replay", Scenario: "my raftsim run.yaml", Seeds: cmdline.Seed(1)}
	require.Equal(t, "raftsim replay --server etcd 'my raftsim run.yaml' --seed 1", p.ForUser(replay))
	require.Equal(t, p.ForUser(replay), p.Stored(p.Portable(replay)).String())
	require.Equal(t, "raftsim merge", p.ForUser(cmdline.Command{Verb: "merge"}))
	require.Equal(t, "try raftsim run --server etcd --all", p.InProse("try raftsim run --all"))
}

func TestMainTakesOneSubject(t *testing.T) {
	for _, shipped := range [][]*subject.Subject{nil, {nil}} {
		p, err := programFor(shipped)
		require.NoError(t, err)
		require.Equal(t, cmdline.DefaultProgram, p.Called())
	}
	_, err := programFor([]*subject.Subject{{Name: "a"}, {Name: "b"}})
	require.ErrorContains(t, err, "command.Main takes one subject")
	_, err = programFor([]*subject.Subject{{Name: "x"}})
	require.ErrorContains(t, err, "the subject x has no Boot")
}

func TestSourceEndsWithTheExecutablesSum(t *testing.T) {
	require.True(t, strings.HasSuffix(Source(), " "+buildsum.Executable()), Source())
}
