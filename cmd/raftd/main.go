// Raftd is a replicated key-value server and its command-line client.
//
// Results go to stdout and diagnostics to stderr. See `raftd help`.
package main

import (
	"context"
	"os"
	"time"

	"golang.org/x/term"

	"raftsim/internal/util/stopsignal"
)

func main() {
	ctx, cancel := context.WithCancel(context.Background())
	go obey(stopsignal.C, cancel)
	os.Exit(execute(ctx, os.Args[1:], streams{
		out: os.Stdout, err: os.Stderr, terminal: term.IsTerminal(int(os.Stdout.Fd())), env: os.Environ(),
	}))
}

// again is how soon a second Ctrl-C counts as the first. Some shells and supervisors send a signal to a process and to its group, so that it comes twice.
const again = 500 * time.Millisecond

// obey has the program end in good order when it is told to. Another SIGTERM changes nothing, since whoever sends it has SIGKILL for a program that
// takes too long; another Ctrl-C is somebody who does not want to wait, and ends it at once, which a node survives as well.
func obey(signals <-chan os.Signal, cancel func()) {
	<-signals
	cancel()
	began := time.Now()
	for s := range signals {
		if s == os.Interrupt && time.Since(began) > again {
			os.Exit(exitInterrupted)
		}
	}
}
