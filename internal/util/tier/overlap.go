package tier

import (
	"flag"
	"runtime"
	"strconv"
)

// Overlap raises the default of -parallel to at least n, for a package whose tests mostly wait in real time. Go's
// default, the number of CPUs, suits tests that compute. Call it in TestMain, before the flags are parsed.
func Overlap(n int) {
	if err := flag.Set("test.parallel", strconv.Itoa(max(n, runtime.GOMAXPROCS(0)))); err != nil {
		panic(err) // the caller is not a test
	}
}
