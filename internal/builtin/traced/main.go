// Traced records a trace of the built-in Raft for raftsim replay. Probes in that Raft recompile every package that
// imports it, and this program has far fewer of those than raftsim.
package main

import (
	"log"

	"raftsim/internal/builtin"
	"raftsim/internal/engine/verdict"
	"raftsim/internal/explain/gotrace"
)

func main() {
	gotrace.Serve(builtin.AsDefault(verdict.Options{}))
	log.Fatal("this program is started by raftsim replay")
}
