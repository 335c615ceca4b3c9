// Command raftsim-etcd36-early is raftsim with go.etcd.io/raft v3.6 under test, whose MsgVote does not wait for the disk.
package main

import (
	"raftsim/scenarios/cli"
	"raftsim/scenarios/subjects/etcd36"
)

func main() { cli.Main(etcd36.Early) }
