package application_test

import (
	"encoding/json"
	"sync"
	"testing"
	"time"

	"github.com/klauspost/compress/zstd"
	"github.com/stretchr/testify/require"

	"raftsim/internal/util/tier"
	"raftsim/scenarios/subject"
)

// adder sums its commands, and passes its snapshots through a codec that stands for package variables.
type adder struct {
	codec
	sum     int
	expires bool
	used    time.Time
}

type codec struct {
	encode func([]byte) []byte
	decode func([]byte) ([]byte, error)
}

func (a *adder) Apply(n int) int {
	if a.expires && !a.used.IsZero() && time.Since(a.used) > time.Hour {
		a.sum = 0
	}
	a.sum, a.used = a.sum+n, time.Now()
	return a.sum
}

func (a *adder) Snapshot() ([]byte, error) {
	data, err := json.Marshal(a.sum)
	return a.encode(data), err
}

func (a *adder) Restore(data []byte) error {
	data, err := a.decode(data)
	if err != nil {
		return err
	}
	return json.Unmarshal(data, &a.sum)
}

func adders(c codec, expires bool) *subject.Subject {
	return subject.Application[int, int]{
		Name:     "adder",
		New:      func() subject.StateMachine[int, int] { return &adder{codec: c, expires: expires} },
		Generate: func(t subject.Turn[int]) int { return 1 + int(t.Now%time.Millisecond) },
	}.Subject()
}

// calling returns a codec that changes nothing, and calls f for each snapshot of some length.
func calling(length int, f func()) codec {
	encode := func(data []byte) []byte {
		if len(data) >= length {
			f()
		}
		return data
	}
	return codec{encode, func(data []byte) ([]byte, error) { return data, nil }}
}

func zstdCodec(t *testing.T) codec {
	encoder, err := zstd.NewWriter(nil, zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithWindowSize(zstd.MinWindowSize))
	require.NoError(t, err)
	decoder, err := zstd.NewReader(nil)
	require.NoError(t, err)
	return codec{
		func(data []byte) []byte { return encoder.EncodeAll(data, nil) },
		func(data []byte) ([]byte, error) { return decoder.DecodeAll(data, nil) },
	}
}

// lazyWorker returns a function that hands a job to a goroutine, which its first call starts.
func lazyWorker(t *testing.T) func(func()) {
	queue := sync.OnceValue(func() chan func() {
		jobs := make(chan func(), 8)
		go func() {
			for job := range jobs {
				job()
			}
		}()
		return jobs
	})
	t.Cleanup(func() { close(queue()) })
	return func(job func()) { queue() <- job }
}

var sharingHabits = map[string]func(*testing.T) codec{
	"zstd": zstdCodec,
	"channel for large snapshots": func(*testing.T) codec {
		slots := sync.OnceValue(func() chan int { return make(chan int, 8) })
		return calling(8, func() { slots() <- 1; <-slots() })
	},
	"timer": func(*testing.T) codec {
		timer := sync.OnceValue(func() *time.Timer { return time.NewTimer(time.Hour) })
		return calling(0, func() { timer().Reset(time.Hour) })
	},
	"own goroutine": func(*testing.T) codec {
		return calling(0, func() {
			done := make(chan int)
			go close(done)
			<-done
		})
	},
	"pool of buffers": func(*testing.T) codec {
		pool := sync.Pool{New: func() any { return new([64]byte) }}
		return calling(0, func() { pool.Put(pool.Get()) })
	},
	"pool of encoders": func(t *testing.T) codec {
		c, pool := zstdCodec(t), sync.Pool{New: func() any { return new(zstdCodec(t)) }}
		c.encode = func(data []byte) []byte {
			pooled := pool.Get().(*codec)
			defer pool.Put(pooled)
			return pooled.encode(data)
		}
		return c
	},
	"pool behind its own goroutine": func(*testing.T) codec {
		pool := sync.Pool{New: func() any { return make(chan int, 1) }}
		return calling(0, func() {
			var done sync.WaitGroup
			done.Go(func() {
				slot := pool.Get().(chan int)
				slot <- 1
				<-slot
				for range 8 { // the race detector drops one item in four
					pool.Put(slot)
				}
			})
			done.Wait()
		})
	},
	"worker with a reply channel": func(t *testing.T) codec {
		submit := lazyWorker(t)
		return calling(0, func() {
			done := make(chan int)
			submit(func() { close(done) })
			<-done
		})
	},
	"worker with a lasting reply channel": func(t *testing.T) codec {
		submit, done := lazyWorker(t), make(chan int)
		return calling(0, func() {
			submit(func() { done <- 1 })
			<-done
		})
	},
	"worker with a WaitGroup": func(t *testing.T) codec {
		submit := lazyWorker(t)
		return calling(0, func() {
			var done sync.WaitGroup
			done.Add(1)
			submit(done.Done)
			done.Wait()
		})
	},
}

func TestSharedObjectsNeitherFailNorHideAClockBug(t *testing.T) {
	tier.Require(t, tier.CI)
	for name, habit := range sharingHabits {
		inSubtest(t, name, adders(habit(t), false), hasCode(""))
		inSubtest(t, name+" and a bug", adders(habit(t), true), hasCode("nondeterministic-apply"))
	}
}
