package races

import (
	"sync/atomic"
	"testing"
)

// Each of these races has a single window, between two operations of one statement.

func TestAtomicFunctions(t *testing.T) {
	var n int64
	both(func(int) { atomic.StoreInt64(&n, atomic.LoadInt64(&n)+1) })
	if n != 2 {
		t.Fatal("lost update")
	}
}

func TestAtomicMethods(t *testing.T) {
	var n atomic.Int64
	both(func(int) { n.Store(n.Load() + 1) })
	if n.Load() != 2 {
		t.Fatal("lost update")
	}
}

func TestClosedTwice(*testing.T) {
	stop := make(chan bool)
	both(func(int) {
		select {
		case <-stop:
		default:
			close(stop)
		}
	})
}
