package trial

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/util/glob"
)

func TestFilePatternsDropGeneratedWords(t *testing.T) {
	for name, want := range map[string]string{
		"/node/member/wal/0000000000000000-000000000000001a.wal": "wal/*-*.wal",
		"/node/member/snap/db.tmp.348291":                        "snap/db.tmp.*",
		"/node/$SYS/_js_/S-R3F-hQxBwoPd/tav.idx":                 "S-*-*/tav.idx",
		"/node/version-2/currentEpoch":                           "version-*/currentEpoch",
		"/node/a[1]":                                             `node/a\[*]`,
		"/node":                                                  "node",
	} {
		require.Equal(t, want, filePattern(name))
		require.True(t, glob.Match(want, name), want)
	}
}

func TestPhraseIsTheConstantPartOfALine(t *testing.T) {
	const line = "2030-01-01 00:00:03.5 I | mvcc: finished scheduled compaction at 17 (took 1.2ms)"
	require.Equal(t, `I \| mvcc: finished scheduled compaction at`, phrase(line))
	require.Empty(t, phrase("[101] ok 5"))
}
