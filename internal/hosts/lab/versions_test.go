package lab

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"
	"github.com/stretchr/testify/require"

	"raftsim/checker"
	"raftsim/internal/failure"
	"raftsim/sim"
)

// versioned is a key's state, the input of a Put, and the output of a Get.
type versioned struct {
	value   string
	version uint64
}

// versionedModel is the sequential specification. A Get has no input.
var versionedModel = porcupine.Model{
	Init: func() any { return versioned{} },
	Step: func(state, input, output any) (bool, any) {
		put, isPut := input.(versioned)
		switch {
		case !isPut:
			return output == nil || output == state, state
		case put.version == state.(versioned).version:
			return output != "ErrVersion", versioned{put.value, put.version + 1}
		}
		return output != "OK", state
	},
}

// randomHistory runs clerks against a store that sometimes misbehaves. It passes each step to the incremental check,
// and stops at that check's first failure.
func randomHistory(r *rand.Rand) (history []checker.ModelOperation, found *failure.Error) {
	v, states, seen := newVersions(), []versioned{{}}, uint64(0)
	var pending []int
	applied := map[int]any{}
	for now := time.Duration(1); now < 40 && found == nil; now++ {
		if len(pending) == 0 || len(pending) < 3 && r.IntN(3) == 0 {
			id, op := fmt.Sprint(len(history)), checker.ModelOperation{Call: now, Unknown: true}
			if r.IntN(2) == 0 {
				v.beginGet(id, 1, "k")
			} else {
				put := versioned{fmt.Sprint("v", r.IntN(20)), seen - min(seen, r.Uint64N(4)/3)}
				op.Input = put
				v.beginPut(id, 1, "k", put.value, put.version)
			}
			pending, history = append(pending, len(history)), append(history, op)
			continue
		}
		i := pending[r.IntN(len(pending))]
		op, state := &history[i], states[len(states)-1]
		put, isPut := op.Input.(versioned)
		if applied[i] == nil {
			if r.IntN(12) == 0 {
				state = states[r.IntN(len(states))]
			}
			applied[i] = state
			if isPut && put.version == state.version {
				states, applied[i] = append(states, versioned{put.value, put.version + 1}), "OK"
			}
			if isPut && (applied[i] != "OK" || r.IntN(12) == 0) {
				applied[i] = "ErrVersion"
			}
			continue
		}
		pending = slices.DeleteFunc(pending, func(other int) bool { return other == i })
		if isPut && r.IntN(4) == 0 {
			found = v.endPut(fmt.Sprint(i), "ErrMaybe", 1)
			continue
		}
		op.Output, op.Return, op.Unknown = applied[i], now, false
		if got, ok := op.Output.(versioned); ok {
			found, seen = v.endGet(fmt.Sprint(i), got.value, got.version), max(seen, got.version)
		} else if found = v.endPut(fmt.Sprint(i), op.Output.(string), 1); op.Output == "OK" {
			seen = max(seen, put.version+1)
		}
	}
	return history, found
}

func TestVersionsAgreeWithTheSearch(t *testing.T) {
	kinds := map[*failure.Kind]int{}
	for seed := range uint64(5000) {
		history, found := randomHistory(rand.New(rand.NewPCG(seed, 0)))
		outcome := checker.LinearizableModel(versionedModel, history, 0)
		require.NotEqual(t, checker.VerdictInconclusive, outcome.Verdict)
		require.Equal(t, outcome.Verdict == checker.VerdictNotLinearizable, found != nil, "%v in %+v", found, history)
		if found == nil {
			found = &failure.Error{}
		}
		kinds[found.Kind]++
	}
	for _, kind := range []*failure.Kind{
		nil, failure.StaleVersion, failure.VersionReused, failure.StalePutAccepted, failure.RejectedPutApplied,
		failure.CurrentPutRejected,
	} {
		require.Positive(t, kinds[kind], "%v", kind)
	}
}

func TestServiceReports(t *testing.T) {
	for line, want := range map[string]*failure.Kind{
		`clerk b got "x" at version 1`:                             nil,
		`clerk b got "" at version 0`:                              nil,
		`clerk b got "x" at version 0`:                             failure.VersionNotWritten,
		`clerk b got "x" at version 2`:                             failure.VersionNotWritten,
		`clerk b got "y" at version 1`:                             failure.VersionNotWritten,
		`clerk a returns "ErrMaybe" after 2 calls`:                 nil,
		`clerk a returns "ErrVersion" after 2 calls`:               failure.CurrentPutRejected,
		`clerk a returns "ErrNoKey" after 2 calls`:                 failure.CurrentPutRejected,
		`clerk unknown returns "ErrNoKey" after 2 calls`:           nil,
		`retried append left "" in "k"`:                            nil,
		`retried append left "x" in "k"`:                           nil,
		`retried append left "xx" in "k"`:                          failure.RetryRepeated,
		`late retry left "x" in "k"`:                               nil,
		`late retry left "xxx" in "k"`:                             failure.LateRetryRepeated,
		`handler S.Get waits 6000 ms after index 3, skipped false`: failure.HandlerStuck,
		`handler S.Get waits 6000 ms after index 3, skipped true`:  nil,
		`handler S.Get waits 12000 ms after index 3, skipped true`: failure.HandlerStuck,
		`snapshot went from 900 to 1400 bytes in 90 writes of "k"`: nil,
		`snapshot went from 900 to 800 bytes in 90 writes of "k"`:  nil,
		`snapshot went from 900 to 1401 bytes in 90 writes of "k"`: failure.SnapshotGrows,
		`clerk stuck at node 2 for 100 calls`:                      failure.ClerkStuck,
		`clerk stuck at unreachable node 2 for 12 calls`:           failure.ClerkStuck,
		`state of 9000 bytes with maxraftstate 1000 for 1500 ms`:   nil,
		`state of 9000 bytes with maxraftstate 1000 for 2000 ms`:   failure.LogNotCompacted,
	} {
		check, faults := newMonitor(), sim.New(sim.Config{}).Faults()
		require.NoError(t, check(1, `[lab] clerk a calls Put "k" "x" at version 0`, faults))
		require.NoError(t, check(2, `[lab] clerk b calls Get "k"`, faults))
		require.Same(t, want, kindOf(t, check(2, "[lab] "+line, faults)), line)
	}
}
