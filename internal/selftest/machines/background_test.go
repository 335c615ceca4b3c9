package correct

import (
	"context"
	"runtime"
	"sync"
	"testing"
	"time"

	"raftsim/scenarios/subject"
)

// mailbox sends every call to the goroutine that owns the state.
type mailbox struct{ calls chan func(*store) }

func (m *mailbox) call(f func(*store)) {
	done := make(chan struct{})
	m.calls <- func(s *store) {
		defer close(done)
		f(s)
	}
	<-done
}

func (m *mailbox) Apply(c command) (result int) {
	m.call(func(s *store) { result = s.Apply(c) })
	return result
}

func (m *mailbox) Snapshot() (data []byte, err error) {
	m.call(func(s *store) { data, err = s.Snapshot() })
	return data, err
}

func (m *mailbox) Restore(data []byte) (err error) {
	m.call(func(s *store) { err = s.Restore(data) })
	return err
}

func (m *mailbox) Close() { close(m.calls) }

func actor(*testing.T) *subject.Subject {
	return storeSubject(func() machine {
		m := &mailbox{make(chan func(*store))}
		go func() {
			var s store
			for f := range m.calls {
				f(&s)
			}
		}()
		return m
	})
}

// testContext has a goroutine that ends with the test's context.
func testContext(t *testing.T) *subject.Subject {
	return storeSubject(func() machine {
		ctx, cancel := context.WithCancel(t.Context())
		go func() {
			defer cancel()
			<-ctx.Done()
		}()
		return new(store)
	})
}

func every(period time.Duration, stop <-chan struct{}, f func()) {
	for tick := time.Tick(period); ; {
		select {
		case <-stop:
			return
		case <-tick:
			f()
		}
	}
}

// metered measures the time spent in Apply. The metric is not replicated.
type metered struct {
	store
	mu   sync.Mutex
	busy time.Duration
}

func (m *metered) Apply(c command) int {
	m.mu.Lock()
	defer m.mu.Unlock()
	start := time.Now()
	result := m.store.Apply(c)
	m.busy += time.Since(start)
	return result
}

func (m *metered) decay() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.busy /= 2
}

// service runs a periodic task until Close, which panics if it is called twice.
type service struct {
	metered
	stop    chan struct{}
	running sync.WaitGroup
}

func startService(period time.Duration, task func(*service)) *service {
	m := &service{stop: make(chan struct{})}
	m.running.Go(func() { every(period, m.stop, func() { task(m) }) })
	return m
}

func (m *service) Close() {
	close(m.stop)
	m.running.Wait()
}

// sleepUnderLock has housekeeping that blocks Apply for a millisecond each second.
func sleepUnderLock(*testing.T) *subject.Subject {
	return storeSubject(func() machine {
		return startService(time.Second, func(m *service) {
			m.mu.Lock()
			defer m.mu.Unlock()
			time.Sleep(time.Millisecond)
		})
	})
}

func tickerWithClose(*testing.T) *subject.Subject {
	return storeSubject(func() machine { return startService(100*time.Millisecond, (*service).decay) })
}

// tickerWithoutClose has a goroutine that runs until the process exits.
func tickerWithoutClose(*testing.T) *subject.Subject {
	return storeSubject(func() machine {
		m := new(metered)
		go every(5*time.Second, nil, m.decay)
		return m
	})
}

// rearmingAfterFunc has a periodic task, but no goroutine between its executions.
func rearmingAfterFunc(*testing.T) *subject.Subject {
	return storeSubject(func() machine {
		m := new(metered)
		var tick func()
		tick = func() {
			m.decay()
			time.AfterFunc(10*time.Second, tick)
		}
		tick()
		return m
	})
}

func closedByCleanup(t *testing.T) *subject.Subject {
	return storeSubject(func() machine {
		m := startService(time.Second, (*service).decay)
		t.Cleanup(m.Close)
		return m
	})
}

// closedAfterRun collects its machines and closes them all at the end. New itself registers no cleanup.
func closedAfterRun(t *testing.T) *subject.Subject {
	var mu sync.Mutex
	var started []*service
	t.Cleanup(func() {
		mu.Lock()
		defer mu.Unlock()
		for _, m := range started {
			m.Close()
		}
	})
	return storeSubject(func() machine {
		m := startService(time.Second, (*service).decay)
		mu.Lock()
		defer mu.Unlock()
		started = append(started, m)
		return m
	})
}

// finalizer stops its goroutine once the handle is unreachable, as in-memory caches do.
func finalizer(t *testing.T) *subject.Subject {
	type handle struct{ *metered }
	t.Cleanup(runtime.GC) // a short test might otherwise never queue a finalizer
	return storeSubject(func() machine {
		m, stop := new(metered), make(chan struct{})
		go every(time.Minute, stop, m.decay)
		h := &handle{m}
		runtime.SetFinalizer(h, func(*handle) { close(stop) })
		return h
	})
}
