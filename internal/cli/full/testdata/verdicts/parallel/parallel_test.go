package parallel

import (
	"sync/atomic"
	"testing"
	"time"
)

var meeting = make(chan bool)

// meet reports whether another parallel test runs at the same time.
func meet(t *testing.T) bool {
	t.Parallel()
	select {
	case meeting <- true:
	case <-meeting:
	case <-time.After(time.Minute):
		return false
	}
	return true
}

func mustBeAlone(t *testing.T) {
	if meet(t) {
		t.Error("overlap")
	}
}

func twice(t *testing.T, test func(*testing.T)) {
	t.Run("a", test)
	t.Run("b", test)
}

func TestSubtests(t *testing.T)  { twice(t, mustBeAlone) }
func TestTopLevelA(t *testing.T) { mustBeAlone(t) }
func TestTopLevelB(t *testing.T) { mustBeAlone(t) }

func TestRendezvous(t *testing.T) {
	twice(t, func(t *testing.T) {
		if !meet(t) {
			t.Error("alone")
		}
	})
}

func TestSerial(t *testing.T) {
	var running atomic.Int32
	twice(t, func(t *testing.T) {
		t.Parallel()
		if running.Add(1) > 1 {
			t.Error("overlap")
		}
		time.Sleep(100 * time.Millisecond)
		running.Add(-1)
	})
}
