//go:build linux

package tracer

import (
	"bytes"
	"debug/elf"
	"os"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestChangedFastPathsAreNoticed(t *testing.T) {
	self, err := os.Executable()
	require.NoError(t, err)
	program, err := os.ReadFile(self)
	require.NoError(t, err)
	check := func(old, changed string) error {
		image, err := elf.NewFile(bytes.NewReader(bytes.ReplaceAll(program, []byte(old), []byte(changed))))
		require.NoError(t, err)
		section := image.Section(".text")
		text, err := section.Data()
		require.NoError(t, err)
		read := func(address, size uint64) []byte { return text[address-section.Addr:][:size] }
		return goCode{table: goTable(image, ""), read: read}.checkFastPaths(section.Addr, text)
	}
	const compareAndSwap, exchangeAndAdd = "\x0f\xb1", "\x0f\xc1"
	require.NoError(t, check(compareAndSwap, compareAndSwap))
	require.ErrorIs(t, check(").lockSlow", ").lockWait"), errUnknownRuntime)
	require.ErrorIs(t, check(").unlockSlow", ").unlockWake"), errUnknownRuntime)
	require.ErrorContains(t, check("\xf0"+compareAndSwap, "\xf0"+exchangeAndAdd), "calls of lockSlow")
	require.ErrorContains(t, check("\xf0"+exchangeAndAdd, "\xf0"+compareAndSwap), "calls of unlockSlow")
}
