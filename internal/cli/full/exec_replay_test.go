package full

import (
	"os"
	"runtime/debug"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/cli/console"
	"raftsim/internal/util/cmdline"
)

func TestReplayOfTestInGOPATHMode(t *testing.T) {
	self, err := os.Executable()
	require.NoError(t, err)
	require.Equal(t, "raftsim/internal/cli/full.test", readBuildInfo(self).Path)
	require.True(t, isGoTest([]string{self}))
	require.False(t, isGoTest([]string{"exec.go"}))

	t.Chdir(t.TempDir())
	dir, err := os.Getwd()
	require.NoError(t, err)
	t.Setenv("GO111MODULE", "off")
	t.Setenv("GOPATH", "/my path")
	line := execReplay(console.Streams{}, []string{self, "-test.paniconexit0", "-test.run=^A$", "-n=1"}, 7)
	require.Contains(t, line, "GO111MODULE=off GOPATH='/my path' ")
	require.Contains(t, line, "go -C "+cmdline.Quote(dir)+" test -exec 'raftsim exec --seed 7' ")
	require.Contains(t, line, " -run='^A$' . -args '-n=1'")
}

func TestReplayKeepsBuildFlags(t *testing.T) {
	t.Setenv("GOFLAGS", "-trimpath")
	build := &debug.BuildInfo{Path: "command-line-arguments.test", Settings: []debug.BuildSetting{
		{Key: "-compiler", Value: "gc"}, {Key: "-gcflags", Value: "-N -l"}, {Key: "-tags", Value: "slow"},
		{Key: "-cover", Value: "true"}, {Key: "-trimpath", Value: "true"},
	}}
	require.Equal(t, []string{"-gcflags='-N -l'", "-tags=slow", "-cover"}, buildFlags(build))
	require.Equal(t, []string{"/missing/*.go"}, testedSources(build, "/missing", parentCommand{}))
}

func TestReplayKeepsUnrecordedBuildFlags(t *testing.T) {
	parent := parentCommand{dir: "/src", args: []string{
		"go", "test", "-covermode", "atomic", "--coverpkg=./...,./raft/...,./raft,example.com/kv", "-ldflags=-s",
		"-overlay=overlay.json", "-run=A", "./...",
	}}
	require.Equal(t, []string{
		"-covermode=atomic", "-coverpkg=" + cmdline.Quote("../...,./...,.,example.com/kv"), "-ldflags='-s'",
		"-overlay=/src/overlay.json",
	}, parent.unrecordedFlags(&debug.BuildInfo{}, "/src/raft"))

	recorded := &debug.BuildInfo{Settings: []debug.BuildSetting{{Key: "-ldflags", Value: "-s"}}}
	require.NotContains(t, parent.unrecordedFlags(recorded, "/src/raft"), "-ldflags='-s'")
}
