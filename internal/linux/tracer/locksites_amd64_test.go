//go:build linux

package tracer

import (
	"encoding/hex"
	"maps"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestLockIsFoundAfterAVX(t *testing.T) {
	const swap = "f00fb10f"
	for name, encoding := range map[string]string{
		"vzeroupper": "c5f877",
		"vmovups":    "c5fc110424",
		"vmovdqu":    "c5fe6f0d00010000",
		"vpshufd":    "c5f970500801",
		"vpalignr":   "c4c3750f94480010000004",
		"shlx":       "c4e279f7cb",
		"vmovdqu64":  "62f1fe486f0cc540000000",
		"vpternlogd": "62f35d4825e4ff",
	} {
		code, err := hex.DecodeString(encoding + swap)
		require.NoError(t, err)
		found := maps.Collect(instructions(0, code))
		require.Len(t, found, 1, name)
		require.True(t, swapsLockWord(found[uint64(len(encoding)/2)]), name)
		require.Empty(t, maps.Collect(instructions(0, code[:1])), "a cut %s", name)
	}
}

func TestRuntimeLibrariesHaveNoLockSites(t *testing.T) {
	for name, want := range map[string]bool{
		"libc.so.6": true, "libstdc++.so.6.0.30": true, "libpython3.11.so.1.0": true, "ld-musl-x86_64.so.1": true,
		"libcraft.so": false, "libnuraft.so": false,
	} {
		require.Equal(t, want, runtimeLibrary.MatchString(name), name)
	}
}
