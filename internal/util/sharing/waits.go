package sharing

import (
	"flag"
	"runtime"
	"runtime/metrics"
	"strconv"
)

// waitsForOutsider reports whether f waits in one of some functions although it starts no goroutine. The runtime counts
// the goroutines of the whole process, so one call without a new goroutine is proof, and any other call proves nothing.
func waitsForOutsider(f func(), functions []string) bool {
	const tries = 16
	runtime.SetBlockProfileRate(1)
	defer runtime.SetBlockProfileRate(testBlockRate())
	for range tries {
		waits, started := waitsSoFar(functions), goroutinesSoFar()
		profiled(f)
		alone := goroutinesSoFar() == started
		if waited := waitsSoFar(functions) > waits; alone || !waited {
			return waited
		}
	}
	return false
}

// testBlockRate returns the rate of the block profile that go test has set. The runtime does not reveal its rate.
func testBlockRate() int {
	if file := flag.Lookup("test.blockprofile"); file != nil && file.Value.String() != "" {
		if rate, err := strconv.Atoi(flag.Lookup("test.blockprofilerate").Value.String()); err == nil {
			return rate
		}
	}
	return 0
}

func waitsSoFar(functions []string) (n int64) {
	for _, r := range records(runtime.BlockProfile) {
		if s := siteOf(r.Stack()); s.direct && s.calls(functions...) {
			n += r.Count
		}
	}
	return n
}

func goroutinesSoFar() uint64 {
	sample := []metrics.Sample{{Name: "/sched/goroutines-created:goroutines"}}
	metrics.Read(sample)
	return sample[0].Value.Uint64()
}
