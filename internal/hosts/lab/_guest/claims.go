package main

import (
	"fmt"
	"sync"
)

// claims compares GetState with Start. A node leads a term for one unbroken period, so between two calls of Start that
// succeed in one term, GetState has only one right answer.
type claims struct {
	mu sync.Mutex
	// term is that of the latest successful Start. denial is a later result of GetState that differs, or "".
	term   int
	denial string
}

// start calls Start. After the first success in a term, it also calls GetState.
func (c *claims) start(n *node, command any) (index int, leads bool) {
	c.mu.Lock()
	known, denial := c.term, c.denial
	c.mu.Unlock()
	var term int
	n.calls.run("Start", func() { index, term, leads = callStart(n.raft, command) })
	switch {
	case leads && term == known && denial != "":
		report("GetState returned %q while leading term %d", denial, term)
	case leads && term > known:
		go c.ask(n, term)
	}
	return index, leads
}

func (c *claims) ask(n *node, led int) {
	term, leads := n.state()
	c.mu.Lock()
	defer c.mu.Unlock()
	c.term, c.denial = led, ""
	if term != led || !leads {
		c.denial = fmt.Sprintf("%d, %t", term, leads)
	}
}
