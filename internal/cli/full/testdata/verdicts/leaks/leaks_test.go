package leaks

import (
	"testing"
	"time"
)

var (
	nextTest        = make(chan bool)
	dirty, prepared bool
	runs            int
)

func TestGoroutineStarts(t *testing.T) {
	go func() {
		<-nextTest
		t.Error("late")
	}()
}

func TestGoroutineGoesOn(*testing.T) {
	close(nextTest)
	time.Sleep(time.Minute)
}

func TestStateIsChanged(*testing.T) { dirty = true }

func TestStateIsClean(t *testing.T) {
	if dirty {
		t.Error("left behind")
	}
}

func TestOrderFirst(*testing.T) { prepared = true }

func TestOrderSecond(t *testing.T) {
	if !prepared {
		t.Error("not prepared")
	}
}

func TestOnce(t *testing.T) {
	runs++
	if runs > 1 {
		t.Error("second run")
	}
}
