// Package sharing finds out whether a function shares channels with code outside its own call.
//
// Under [testing/synctest], that is a fatal error, from which a process cannot recover. The only evidence that Go
// offers beforehand is in the runtime's profiles. This package turns their sampling off, and uses only their counts.
//
// Call the measurements within [Alone]. They call a function several times on the real clock. Every call must do the
// same, so the caller must have made a first one.
package sharing

import (
	"maps"
	"strings"
)

// repeats is the number of calls that are compared with one. A pool may lose an item at any time, and under the race
// detector loses one in four.
const repeats = 12

// Channels describes the channels that a function creates. Those that already exist do not count.
type Channels struct {
	// Pooled is set if later calls reuse some.
	Pooled bool
	// Handed is set if the function waits for a goroutine that it has not started, with a new channel or a WaitGroup.
	Handed bool
	// Retained is set if a channel or a context is still reachable after the call. The channels of timers do not count.
	Retained bool
}

// ChannelsOf measures f. Profiling is slow, so part, which does some of the work of f, replaces it in repetitions if
// it creates as many channels.
func ChannelsOf(f, part func()) (c Channels) {
	first := allocate(f, 1)
	c.Retained = first.sum(func(s site) bool {
		return s.direct && s.calls("runtime.makechan", "context.") && !s.calls("time.")
	}).live > 0
	waits := []string{"sync.(*WaitGroup)", "sync.(*Cond)"}
	if first.sum(makesChannelDirectly).made > 0 {
		waits = append(waits, "runtime.chanrecv", "runtime.selectgo")
	}
	if made := first.sum(makesChannel).made; made > 0 {
		repeated := f
		if shorter := allocate(part, 1); shorter.sum(makesChannel).made == made {
			repeated, first = part, shorter
		}
		c.Pooled = pooled(repeated, first)
	}
	c.Handed = !c.Pooled && waitsForOutsider(f, waits)
	return c
}

func makesChannel(s site) bool { return s.calls("runtime.makechan") }

func makesChannelDirectly(s site) bool { return s.direct && makesChannel(s) }

// pooled reports whether f reuses channels. Those that belong to one call are created again in every call.
func pooled(f func(), one allocations) bool {
	many, made := allocate(f, repeats), one.sum(makesChannelDirectly).made
	return made > 0 && many.sum(makesChannelDirectly).made != repeats*made || pooledElsewhere(f, one, many)
}

// pooledElsewhere reports whether f makes another goroutine pool channels. Such a stack could also be an unrelated
// test's, so it must follow the calls in every round: it allocates for one call, and far from as much for each of many.
func pooledElsewhere(f func(), one, many allocations) bool {
	const rounds = 5
	suspects := maps.Clone(one)
	for round := 1; ; round++ {
		// determinism: each entry is decided on its own
		maps.DeleteFunc(suspects, func(s site, _ objects) bool {
			return s.direct || !makesChannel(s) || many[s].made == 0 || many[s].made > one[s].made*repeats/2
		})
		if len(suspects) == 0 || round == rounds {
			return len(suspects) > 0
		}
		one, many = allocate(f, 1), allocate(f, repeats)
	}
}

// KeptByTest reports whether f registers a cleanup, or adds to a slice or map in a test file that outlives the call.
// Unlike a new collection, such a one grows in only some of the calls. It may have room for about as many items as it
// holds, so the calls must outnumber the earlier ones.
func KeptByTest(f func(), earlierCalls int64) bool {
	calls := max(32, earlierCalls*3/2)
	all := allocationsOf(f, int(calls))
	return all.sum(func(s site) bool {
		grows := s.calls("runtime.growslice", "runtime.mapassign") && strings.HasSuffix(s.file, "_test.go")
		return s.direct && (s.calls("testing.(*common).Cleanup") || grows && all[s].made%calls != 0)
	}).made > 0
}
