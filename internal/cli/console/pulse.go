package console

import (
	"strings"
	"sync"
	"time"
)

// Pulse shows on stderr that something goes on: on a terminal by a line that rewrites itself, elsewhere by a plain line
// now and then.
// What is done within a moment shows nothing.
type Pulse struct {
	s     Streams
	begun time.Time

	mu sync.Mutex
	// line says how far it is. It is called under mu, and so is all that update and aside are given.
	line func() string
	// shown is what the terminal shows.
	shown string
	quit  chan struct{}
	ended sync.WaitGroup
}

const (
	// liveFirst is when a terminal shows the first line, liveEvery how often it is written anew.
	liveFirst = 300 * time.Millisecond
	liveEvery = 100 * time.Millisecond
	// plainFirst and plainEvery are the same for a file or a pipe, where every line stays.
	plainFirst = 2 * time.Second
	plainEvery = 8 * time.Second
)

// Pulse begins to show a line, until stop.
func (s Streams) Pulse(line func() string) *Pulse {
	p := &Pulse{s: s}
	p.start(line)
	return p
}

// start calls line from another goroutine, so everything that it reads must be set by now.
func (p *Pulse) start(line func() string) {
	quit := make(chan struct{})
	p.begun, p.line, p.quit = time.Now(), line, quit
	if !p.s.Still {
		p.ended.Go(func() { p.beat(quit) })
	}
}

// Busy shows what is being done and for how long already, until the function that it returns is called.
func (s Streams) Busy(what string) (done func()) {
	begun := time.Now()
	p := s.Pulse(func() string {
		if took := time.Since(begun); took >= time.Second {
			return what + " … " + took.Round(time.Second).String()
		}
		return what + " …"
	})
	return p.Stop
}

func (p *Pulse) beat(quit chan struct{}) {
	first, every := plainFirst, plainEvery
	if p.s.Live {
		first, every = liveFirst, liveEvery
	}
	next := time.NewTimer(first)
	defer next.Stop()
	notices := time.NewTicker(liveEvery)
	defer notices.Stop()
	for {
		select {
		case <-quit:
			return
		case <-notices.C:
			p.Update(p.showNotices)
		case <-next.C:
			p.Update(p.show)
			next.Reset(every)
		}
	}
}

func (p *Pulse) showNotices() {
	for _, text := range p.s.Activity.TakeNotices() {
		p.clear()
		p.s.SayVerbatimf("a run has failed: %s\n", text)
	}
}

func (p *Pulse) show() {
	if hint := p.s.Activity.TakeHint(); hint != "" {
		p.clear()
		p.s.Sayf("%s\n", hint)
	}
	line := p.line()
	if activity := p.s.Activity.Describe(); activity != "" {
		line = strings.TrimSpace(line + " (" + activity + ")")
	}
	if line == "" {
		return
	}
	if !p.s.Live {
		p.s.Sayf("%s\n", line)
		return
	}
	if line != p.shown {
		p.s.ShowStatus("%s", line)
		p.shown = line
	}
}

// Update changes what the line says.
func (p *Pulse) Update(change func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	change()
}

// Aside takes the line away while something else is printed.
func (p *Pulse) Aside(print func()) {
	p.Update(func() {
		p.clear()
		print()
	})
}

func (p *Pulse) clear() {
	if p.shown != "" {
		p.s.ClearStatus()
		p.shown = ""
	}
}

// Stop ends it and takes the line away. It may be called again.
func (p *Pulse) Stop() {
	p.Update(func() {
		if p.quit != nil {
			close(p.quit)
			p.quit = nil
		}
	})
	p.ended.Wait()
	p.Update(p.clear)
}
