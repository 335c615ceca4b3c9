package commands

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/cli/console"
	"raftsim/internal/cli/option"
	"raftsim/internal/linux/source"
)

func TestMergeUnitesCoverage(t *testing.T) {
	dir := t.TempDir()
	shard := func(name, build, ran string) string {
		text := "TN:" + build + "\nSF:/src/raft.go\nFN:1,node.onVote\nFN:5,node.onAppend\nFN:9,node.installSnapshot\n" +
			"FN:13,usage\nFNDA:1," + ran + "\nDA:1,1\nDA:13,0\nend_of_record\n"
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
		return filepath.Join(dir, name)
	}
	votes, appends := shard("1.info", "a", "node.onVote"), shard("2.info", "a", "node.onAppend")
	f := mergeFlags{cover: option.Optional[string]{Value: filepath.Join(dir, "all.info"), Given: true}}
	var out bytes.Buffer
	s := console.Streams{In: strings.NewReader(""), Out: &out, Err: &out, Still: true}
	require.NoError(t, merge(t.Context(), s, []string{votes, appends}, &f))
	require.Equal(t, "lines: 1 of 2 ran (50%); wrote "+f.cover.Value+"\n"+
		"never ran, although their names suggest Raft's messages or files:\n"+
		"  raft.go:9  node.installSnapshot\n"+
		"1 function with other names never ran\n", out.String())

	results := filepath.Join(dir, "r.jsonl")
	require.NoError(t, os.WriteFile(results, nil, 0o600))
	rest, files, err := mergeInputs(s, []string{dir}, f.cover, "")
	require.NoError(t, err)
	require.Equal(t, []string{results}, rest)
	require.Equal(t, []string{votes, appends}, files, "the earlier output is left out")

	err = merge(t.Context(), s, []string{votes, shard("3.info", "b", "usage")}, &f)
	require.ErrorContains(t, err, "different builds")
}

func TestFinishedCampaignKeepsItsCoverage(t *testing.T) {
	earlier, err := source.ReadLCOV("earlier", strings.NewReader("TN:a\nSF:raft.go\nDA:1,1\nend_of_record\n"))
	require.NoError(t, err)
	var out bytes.Buffer
	s := console.Streams{Out: &out, Err: &out, Still: true}
	require.NoError(t, finishCoverage(s, new(source.Coverage), earlier, filepath.Join(t.TempDir(), "a.info"), nil))
	require.Contains(t, out.String(), "lines: 1 of 1 ran")
}
