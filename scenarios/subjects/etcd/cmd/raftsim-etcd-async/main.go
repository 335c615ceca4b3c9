// Command raftsim-etcd-async is raftsim with go.etcd.io/raft under test, whose storage is written asynchronously.
package main

import (
	"raftsim/scenarios/cli"
	"raftsim/scenarios/subjects/etcd"
)

func main() { cli.Main(etcd.Async) }
