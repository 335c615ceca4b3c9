package pages

import (
	"os"
	"regexp"
	"strconv"
	"testing"
	"unsafe"

	"github.com/stretchr/testify/require"
)

func TestLarge(t *testing.T) {
	if _, err := os.Stat("/sys/kernel/mm/transparent_hugepage"); err != nil {
		t.Skip("this system has no large pages")
	}
	p := make([]byte, 8<<20)
	Large(p)
	Large(nil)
	maps, err := os.ReadFile("/proc/self/smaps")
	require.NoError(t, err)
	at := uint64(uintptr(unsafe.Pointer(&p[len(p)/2])))
	for _, m := range regexp.MustCompile(`(?m)^([0-9a-f]+)-([0-9a-f]+) (?s:.*?)^VmFlags:(.*)$`).FindAllSubmatch(maps, -1) {
		from, _ := strconv.ParseUint(string(m[1]), 16, 64)
		to, _ := strconv.ParseUint(string(m[2]), 16, 64)
		if from <= at && at < to {
			require.Contains(t, string(m[3]), " hg", "the mark of what is wanted in large pages")
			return
		}
	}
	t.Fatal("the memory is nowhere")
}
