package fsmtable

import (
	"fmt"
	"sync/atomic"

	"github.com/hashicorp/raft"
)

// record compares the responses of a server's successive FSMs, and catches the panics that would end the test binary.
type record struct {
	// responses is keyed by index. Only the library's FSM goroutine uses it.
	responses map[uint64]any
	failure   atomic.Pointer[string]
}

func (r *record) fail(format string, args ...any) {
	r.failure.CompareAndSwap(nil, new(fmt.Sprintf(format, args...)))
}

func (r *record) firstFailure() string {
	if text := r.failure.Load(); text != nil {
		return *text
	}
	return ""
}

func (r *record) check(entries []*raft.Log, apply func() []any) (responses []any) {
	defer func() {
		if v := recover(); v != nil {
			r.fail("panic: %v", v)
			responses = make([]any, len(entries))
		}
	}()
	responses = apply()
	if len(responses) != len(entries) {
		panic("invalid number of responses") // as the library would, beyond the reach of recover
	}
	for i, entry := range entries {
		if earlier, ok := r.responses[entry.Index]; ok && earlier != responses[i] {
			r.fail("%s %v to entry %d, which had %v", wrongResponse, responses[i], entry.Index, earlier)
		}
		r.responses[entry.Index] = responses[i]
	}
	return responses
}

type configurations interface {
	StoreConfiguration(uint64, raft.Configuration)
}

// watch returns a checked FSM with the same optional methods.
func (r *record) watch(fsm raft.FSM) raft.FSM {
	_, batches := fsm.(raft.BatchingFSM)
	store, stores := fsm.(configurations)
	switch w := (watched{fsm, r}); {
	case batches && stores:
		return struct {
			watchedBatches
			configurations
		}{watchedBatches{w}, store}
	case batches:
		return watchedBatches{w}
	case stores:
		return struct {
			watched
			configurations
		}{w, store}
	default:
		return w
	}
}

type watched struct {
	raft.FSM
	*record
}

func (w watched) Apply(entry *raft.Log) any {
	return w.check([]*raft.Log{entry}, func() []any { return []any{w.FSM.Apply(entry)} })[0]
}

type watchedBatches struct{ watched }

func (w watchedBatches) ApplyBatch(entries []*raft.Log) []any {
	return w.check(entries, func() []any { return w.FSM.(raft.BatchingFSM).ApplyBatch(entries) })
}
