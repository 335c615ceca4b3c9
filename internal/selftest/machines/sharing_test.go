package correct

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/klauspost/compress/zstd"

	"raftsim/scenarios/subject"
)

type database struct{ driver.Conn }

func (d database) Connect(context.Context) (driver.Conn, error) { return d, nil }
func (database) Driver() driver.Driver                          { return nil }
func (database) Close() error                                   { return nil }

func (database) ExecContext(context.Context, string, []driver.NamedValue) (driver.Result, error) {
	runtime.Gosched() // stands for I/O
	return driver.RowsAffected(1), nil
}

// sharedDatabase writes audit rows through one connection, as is usual for SQLite.
func sharedDatabase(t *testing.T) *subject.Subject {
	db := sql.OpenDB(database{})
	db.SetMaxOpenConns(1)
	t.Cleanup(func() { check(db.Close()) })
	return storeSubject(func() machine {
		return &observed{observe: func(c command) { must(db.Exec("INSERT INTO audit VALUES (?)", c.Key)) }}
	})
}

// startWorker handles requests in one goroutine until the test ends.
func startWorker[T any](t *testing.T, handle func(T)) chan<- T {
	requests := make(chan T, 64)
	t.Cleanup(func() { close(requests) })
	go func() {
		for r := range requests {
			handle(r)
		}
	}()
	return requests
}

// publisher publishes each command, and does not wait for the confirmation.
func publisher(t *testing.T) *subject.Subject {
	topic := startWorker(t, func(confirmed chan struct{}) { close(confirmed) })
	return storeSubject(func() machine {
		return &observed{observe: func(command) { topic <- make(chan struct{}) }}
	})
}

// lazyZstd creates the shared encoder and decoder, which contain channels, in the first machine that needs them.
func lazyZstd(*testing.T) *subject.Subject {
	encoder := sync.OnceValue(func() *zstd.Encoder { return must(zstd.NewWriter(nil, zstd.WithEncoderConcurrency(1))) })
	decoder := sync.OnceValue(func() *zstd.Decoder { return must(zstd.NewReader(nil)) })
	return storeSubject(func() machine {
		return &encoded{
			machine: new(store),
			encode:  func(data []byte) ([]byte, error) { return encoder().EncodeAll(data, nil), nil },
			decode:  func(data []byte) ([]byte, error) { return decoder().DecodeAll(data, nil) },
		}
	})
}

type request struct {
	run   func() int
	reply chan int
}

func (r *request) serve() { r.reply <- r.run() }

// delegating applies commands in another goroutine.
type delegating struct {
	store
	execute func(run func() int) int
}

func (m *delegating) Apply(c command) int { return m.execute(func() int { return m.store.Apply(c) }) }

// pooledChannels reuses reply channels across machines.
func pooledChannels(*testing.T) *subject.Subject {
	pool := sync.Pool{New: func() any { return &request{reply: make(chan int, 1)} }}
	execute := func(run func() int) int {
		r := pool.Get().(*request)
		defer pool.Put(r)
		r.run = run
		go r.serve()
		return <-r.reply
	}
	return storeSubject(func() machine { return &delegating{execute: execute} })
}

func sharedWorker(t *testing.T) *subject.Subject {
	requests := startWorker(t, (*request).serve)
	execute := func(run func() int) int {
		reply := make(chan int)
		requests <- &request{run, reply}
		return <-reply
	}
	return storeSubject(func() machine { return &delegating{execute: execute} })
}

// sharedWaitGroup tracks the asynchronous notifications of all machines, for a graceful shutdown.
func sharedWaitGroup(t *testing.T) *subject.Subject {
	var pending sync.WaitGroup
	t.Cleanup(pending.Wait)
	return storeSubject(func() machine {
		return &observed{observe: func(command) { pending.Go(runtime.Gosched) }}
	})
}

// sharedTimer postpones the process's idle timer with each command.
func sharedTimer(t *testing.T) *subject.Subject {
	var idlePeriods atomic.Int64
	idle := time.AfterFunc(time.Minute, func() { idlePeriods.Add(1) })
	t.Cleanup(func() { idle.Stop() })
	return storeSubject(func() machine { return &observed{observe: func(command) { idle.Reset(time.Minute) }} })
}
