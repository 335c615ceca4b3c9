package guard

import (
	"bytes"
	"context"
	"runtime"
	"runtime/debug"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/engine/verdict"
)

func TestGoroutinesAreReusedOnlyOnRequest(t *testing.T) {
	const runs = 1000
	for _, reuse := range []bool{true, false} {
		g, used := &Guard{Patience: Patience}, map[string]bool{}
		ctx, cancel := context.WithCancel(t.Context())
		if reuse {
			g.Reuse(ctx)
		}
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
		cancel()
		require.Eventually(t, func() bool {
			stacks := make([]byte, 1<<20)
			return !bytes.Contains(stacks[:runtime.Stack(stacks, true)], []byte("(*Guard).serve"))
		}, time.Minute, time.Millisecond, "an idle goroutine outlives its context")
	}
}
