package sim_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/linux/fileop"
)

func TestOnlyAReadOnlyDiskKeepsFailingUntilARestart(t *testing.T) {
	for outcome, lasts := range map[fileop.Outcome]bool{fileop.ReadOnly: true, fileop.Fail: false} {
		d := newDisker(t, 1)
		f := d.create("log")
		d.WatchFiles(1, func(fileop.Op) fileop.Outcome { return outcome })
		require.Error(t, f.Append([]byte("a")))
		d.WatchFiles(1, nil)
		require.Equal(t, lasts, f.Append([]byte("b")) != nil)
		d.reboot()
		d.append(d.create("next"), []byte("c"))
	}
}
