// Package abandon bounds the wait for canceled work. A run polls for cancellation between events, but one event can
// take arbitrarily long, and Go cannot stop a goroutine. A command that is about to exit therefore stops waiting.
//
// Only contexts that derive from [After] abandon anything, so a library's caller never sees work outlive a call.
package abandon

import (
	"context"
	"time"
)

// Grace is the usual time that canceled work gets to end by itself.
const Grace = 250 * time.Millisecond

type key struct{}

// After returns a context whose work is abandoned some time after ctx is done. Canceling a derived context abandons
// nothing.
func After(ctx context.Context, grace time.Duration) context.Context {
	abandoned := make(chan struct{})
	context.AfterFunc(ctx, func() { time.AfterFunc(grace, func() { close(abandoned) }) })
	return context.WithValue(ctx, key{}, abandoned)
}

// Call returns the result of work, or false if it is abandoned first. The work may then still be running, and the
// caller must not use anything that it modifies.
func Call[T any](ctx context.Context, work func() T) (result T, finished bool) {
	abandoned, ok := ctx.Value(key{}).(chan struct{})
	if !ok {
		return work(), true
	}
	done := make(chan T, 1)
	go func() { done <- work() }()
	select {
	case result = <-done:
		return result, true
	case <-abandoned:
		return result, false
	}
}

// Do is like [Call], for work without a result.
func Do(ctx context.Context, work func()) (finished bool) {
	_, finished = Call(ctx, func() any {
		work()
		return nil
	})
	return finished
}
