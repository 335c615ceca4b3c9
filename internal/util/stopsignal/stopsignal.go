// Package stopsignal takes the signals that tell a program to stop, from the moment that it is loaded. A program that asks for them in
// main is ended by one that comes before, while its packages are set up: on a busy machine that is a good part of a second.
//
// It imports next to nothing, so that it is set up before most other packages are. Whoever imports it has to handle what comes.
package stopsignal

import (
	"os"
	"os/signal"
	"syscall"
)

// C has Ctrl-C and SIGTERM, in the order in which they came.
var C = received()

func received() <-chan os.Signal {
	c := make(chan os.Signal, 4)
	signal.Notify(c, os.Interrupt, syscall.SIGTERM)
	return c
}
