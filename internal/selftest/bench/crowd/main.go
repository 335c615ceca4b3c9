// Crowd generates a long history of closed-loop clients, for benchmarking `raftsim check`:
//
//	go run ./internal/selftest/bench/crowd --operations 10000000 > history.jsonl
//
// The format matches `raftsim replay --history`. The history is linearizable, unless a flag plants a stale read near
// the end.
package main

import (
	"bufio"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"strconv"
)

// operation is one that a client has under way, or that waits for its line to be written.
type operation struct {
	client        int
	key           int
	name          string
	value, expect string
	saw           string
	call, ret     int
	applied       bool
}

// crowd are the clients and the store they use.
type crowd struct {
	src    *rand.Rand
	out    *bufio.Writer
	store  []string
	values int
	// repeated is how many values there are to write; 0 if each is written once.
	repeated int
	// queue are the operations in the order of their calls, from the first that has not returned on.
	queue []*operation
	line  []byte
}

func main() {
	operations := flag.Int("operations", 1_000_000, "number of operations")
	clients := flag.Int("clients", 50, "number of clients")
	keys := flag.Int("keys", 1000, "number of keys")
	repeated := flag.Int("values", 0, "number of distinct values to write (default: every write is unique)")
	seed := flag.Uint64("seed", 1, "random seed")
	stale := flag.Bool("stale", false, "inject one stale read near the end")
	flag.Parse()
	c := crowd{src: rand.New(rand.NewPCG(*seed, 0)), out: bufio.NewWriterSize(os.Stdout, 1<<20), store: make([]string, *keys), repeated: *repeated}
	now := make([]*operation, *clients)
	old := ""
	for i := range *operations + *clients {
		at := 1000 * (i + 1)
		client := i - *operations
		if client < 0 {
			client = c.src.IntN(*clients)
		}
		if o := now[client]; o != nil {
			if !o.applied {
				c.apply(o)
			}
			if *stale && i > *operations*9/10 && o.name == "get" && o.key == 0 {
				o.saw, *stale = old, false
			}
			o.ret, now[client] = at, nil
			c.write()
		}
		if i < *operations {
			now[client] = c.next(client, at+1)
		}
		if i == *operations/2 {
			old = c.store[0]
		}
	}
	c.write()
	if err := c.out.Flush(); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// next has a client begin an operation, which takes effect now or as it returns.
func (c *crowd) next(client, at int) *operation {
	o := &operation{client: client, key: c.src.IntN(len(c.store)), name: "get", call: at}
	switch n := c.src.IntN(100); {
	case n < 30:
		o.name = "put"
	case n < 35:
		o.name = "append"
	case n < 45:
		o.name, o.expect = "cas", c.store[o.key]
	case n < 50:
		o.name = "delete"
	}
	if o.name == "put" || o.name == "append" || o.name == "cas" {
		c.values++
		o.value = "c" + strconv.Itoa(client) + "-" + strconv.Itoa(c.values)
		if c.repeated > 0 {
			o.value = strconv.Itoa(c.src.IntN(c.repeated))
		}
	}
	if c.src.IntN(2) == 0 {
		c.apply(o)
	}
	c.queue = append(c.queue, o)
	return o
}

func (c *crowd) apply(o *operation) {
	o.applied = true
	held := &c.store[o.key]
	switch o.name {
	case "get":
		o.saw = *held
	case "put":
		*held = o.value
	case "append":
		*held += o.value
	case "delete":
		*held = ""
	case "cas":
		if o.saw = *held; o.saw == o.expect {
			*held = o.value
		}
	}
}

// write writes what has returned, in the order of the calls.
func (c *crowd) write() {
	for len(c.queue) > 0 && c.queue[0].ret > 0 {
		o := c.queue[0]
		c.queue = c.queue[1:]
		argument := o.value
		if o.name == "cas" {
			argument = `{\"expect\":\"` + o.expect + `\",\"put\":\"` + o.value + `\"}`
		}
		c.line = fmt.Appendf(c.line[:0], `{"client":%d,"key":"k%d","operation":"%s","argument":"%s","result":"%s","call":%d,"return":%d}`+"\n",
			o.client+1, o.key, o.name, argument, o.saw, o.call, o.ret)
		if _, err := c.out.Write(c.line); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
	}
}
