// This file joins each package of the solution.

package pace

import raftsimTime "time"

// raftsimPace returns the post statement for a loop that has none. Many solutions poll in such a loop without sleeping,
// which would cost a CPU second per virtual second. Once a loop has made more quick turns than a scan of the log takes,
// it sleeps between batches of turns, as it would on a busy machine. A polling loop rarely holds a lock there.
//
//go:noinline
func raftsimPace() func() {
	const batch, freeBatches, pause = 32, 256, 5 * raftsimTime.Millisecond
	var turns, quickBatches int
	var began raftsimTime.Time
	return func() {
		turns++
		if turns%batch != 0 {
			return
		}
		if raftsimTime.Since(began) < pause {
			quickBatches++
			if quickBatches > freeBatches {
				raftsimTime.Sleep(pause)
			}
		}
		began = raftsimTime.Now()
	}
}
