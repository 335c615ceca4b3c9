// These tests must pass under every schedule.
package correct

import (
	"errors"
	"fmt"
	"os"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

func TestCounters(t *testing.T) {
	var (
		mu              sync.Mutex
		group           sync.WaitGroup
		locked, counted int64
	)
	start := time.Now()
	for range 4 {
		group.Go(func() {
			for range 1000 {
				mu.Lock()
				locked++
				mu.Unlock()
				atomic.AddInt64(&counted, 1)
			}
		})
	}
	group.Wait()
	if took := time.Since(start); locked != 4000 || counted != 4000 || took > 200*time.Millisecond {
		t.Fatal(locked, counted, took)
	}
}

func TestSpinWaitEnds(*testing.T) {
	var done atomic.Bool
	go done.Store(true)
	for !done.Load() {
	}
}

func TestBubbleClockStandsStill(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var n atomic.Int32
		start := time.Now()
		for range 10 {
			go n.Add(1)
		}
		synctest.Wait()
		if n.Load() != 10 || time.Since(start) != 0 {
			t.Fatal(n.Load(), time.Since(start))
		}
	})
}

func TestSyncBlocksOneGoroutine(t *testing.T) {
	if runtime.GOOS != "wasip1" {
		t.Skip("syncs take no time in native tests")
	}
	f, err := os.CreateTemp(t.TempDir(), "")
	if err != nil {
		t.Fatal(err)
	}
	overlaps := 0
	for range 100 {
		var ran atomic.Bool
		go ran.Store(true)
		err = errors.Join(err, f.Sync())
		if ran.Load() {
			overlaps++
		}
	}
	if err := errors.Join(err, f.Close()); err != nil || overlaps < 75 {
		t.Fatal(err, overlaps)
	}
}

func Example() {
	values := make(chan int)
	go func() {
		defer close(values)
		for i := range 3 {
			runtime.GC()
			values <- i
		}
	}()
	for v := range values {
		fmt.Print(v)
	}
	// Output: 012
}
