// Command raftsim-etcd36-async is raftsim with go.etcd.io/raft v3.6 under test, whose storage is written asynchronously.
package main

import (
	"raftsim/scenarios/cli"
	"raftsim/scenarios/subjects/etcd36"
)

func main() { cli.Main(etcd36.Async) }
