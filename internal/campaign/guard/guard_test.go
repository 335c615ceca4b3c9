package guard

import (
	"runtime"
	"runtime/debug"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/engine/verdict"
)

func TestGoroutinesAreReusedOnlyOnRequest(t *testing.T) {
	const runs = 1000
	for _, reuse := range []bool{true, false} {
		g, used := &Guard{Patience: Patience, Reuse: reuse}, map[string]bool{}
		for i := range runs {
			exits := i%10 == 0
			r := g.Watch(verdict.Options{}, func(verdict.Options) verdict.Result {
				used[goroutineID(string(debug.Stack()))] = true
				if exits {
					runtime.Goexit()
				}
				return verdict.Result{}
			})
			require.Equal(t, exits, r.ID == "no-panic/process-exit")
		}
		require.Equal(t, reuse, len(used) < runs)
	}
}
