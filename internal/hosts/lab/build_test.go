package lab

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/stretchr/testify/require"

	"raftsim/internal/hosts/native/nativetest"
	"raftsim/internal/util/tier"
)

func TestBuildOutputIsSplitIntoProgressAndMessages(t *testing.T) {
	const messages = "# 6.5840/raft\nraft/a.go:1:2: undefined: x\n\thave\nlast"
	var got []Progress
	o := &buildOutput{module: "6.5840", report: func(p Progress) { got = append(got, p) }}
	_, err := io.Copy(o, iotest.OneByteReader(strings.NewReader("sync/atomic\n6.5840/raft\n"+messages)))
	require.NoError(t, err)
	require.Equal(t, []Progress{{1, true}, {2, false}}, got)
	require.Equal(t, messages, o.String())
}

func TestOnlyAChangedSolutionIsLinked(t *testing.T) {
	tier.Require(t, tier.CI)
	nativetest.Require(t)
	dir, cache, wrapper := layouts["6.5840"].write(t), t.TempDir(), filepath.Join(t.TempDir(), "wrapper")
	require.NoError(t, os.WriteFile(wrapper, []byte(`echo "${1##*/} $2" >>"$0.log"; exec "$@"`), 0o600))
	build := func(links int) string {
		t.Helper()
		s, err := Find(dir)
		require.NoError(t, err)
		program, err := s.Build(t.Context(), cache, func(Progress) {}, "-toolexec=sh '"+wrapper+"'")
		require.NoError(t, err)
		calls, err := os.ReadFile(wrapper + ".log")
		require.NoError(t, err)
		require.Equal(t, links, strings.Count(string(calls), "link -o"))
		return program
	}
	first := build(1)
	before := listing(t, first)
	require.Equal(t, first, build(1))
	require.Equal(t, before, listing(t, first))

	file := filepath.Join(dir, "src", "raft", "adapter.go")
	text, err := os.ReadFile(file)
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(file, append(text, "\nfunc init() { println() }\n"...), 0o600))
	second := build(2)
	require.NotEqual(t, first, second)

	require.NoError(t, os.Remove(second))
	require.FileExists(t, build(3))
}
