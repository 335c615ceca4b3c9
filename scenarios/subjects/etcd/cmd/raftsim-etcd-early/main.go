// Command raftsim-etcd-early is raftsim with go.etcd.io/raft under test, whose MsgVote does not wait for the disk.
package main

import (
	"raftsim/scenarios/cli"
	"raftsim/scenarios/subjects/etcd"
)

func main() { cli.Main(etcd.Early) }
