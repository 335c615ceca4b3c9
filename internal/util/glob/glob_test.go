package glob

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestMatch(t *testing.T) {
	const name = "/node/member/wal/0.wal"
	for pattern, want := range map[string]bool{
		"*.wal": true, "wal/*": true, "/node/**/wal/0*": true, "**": true, "member/**": true, "**/0.wal": true,
		"/node/member/wal/**/0.wal": true, "[0-9].wal": true, name: true,
		"wal": false, "/wal/*": false, "member/*": false, "*.snap": false, "/node/*.wal": false, "[": false,
		"x/node/member/wal/0.wal": false,
	} {
		require.Equal(t, want, Match(pattern, name), pattern)
	}
}

func TestCheck(t *testing.T) {
	for _, pattern := range []string{"", "/", "snap/", "a//b", "[a", `a\`, "./db", "x*[", "../db"} {
		require.Error(t, Check(pattern), pattern)
	}
	for _, pattern := range []string{"db", "/node/**", "snap/*.snap", `a\[`} {
		require.NoError(t, Check(pattern), pattern)
	}
}

func FuzzMatch(f *testing.F) {
	f.Add("**/a*/[b-c]", "node/a[1]/b")
	f.Fuzz(func(t *testing.T, pattern, name string) {
		name = "/" + strings.TrimLeft(name, "/")
		require.True(t, Match(Quote(name), name))
		if Match(pattern, name) && !strings.HasPrefix(pattern, "/") {
			require.True(t, Match(pattern, "/parent"+name))
		}
	})
}
