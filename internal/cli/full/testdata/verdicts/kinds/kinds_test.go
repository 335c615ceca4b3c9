package kinds

import (
	"fmt"
	"os"
	"testing"
	"time"
)

func TestCleanupFails(t *testing.T) { t.Cleanup(func() { t.Error("in cleanup") }) }
func TestAlsoFails(t *testing.T)    { t.Fail() }
func TestExitZero(*testing.T)       { os.Exit(0) }
func TestExitOne(*testing.T)        { os.Exit(1) }
func TestSleeps(*testing.T)         { time.Sleep(time.Hour) }

func TestCleanupPasses(t *testing.T) {
	cleaned := false
	t.Run("inner", func(t *testing.T) { t.Cleanup(func() { cleaned = true }) })
	if !cleaned {
		t.Error("not cleaned")
	}
}

func Example_right() {
	fmt.Println(double(2))
	// Output: 4
}

func Example_wrong() {
	fmt.Println(double(2))
	// Output: 5
}

func fuzz(f *testing.F, input int) {
	f.Add(input)
	f.Fuzz(func(t *testing.T, n int) {
		if double(n) < n {
			t.Error("bad input")
		}
	})
}

func FuzzPasses(f *testing.F) { fuzz(f, 1) }
func FuzzAdded(f *testing.F)  { fuzz(f, -1) }
func FuzzStored(f *testing.F) { fuzz(f, 1) }
