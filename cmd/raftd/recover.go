package main

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"raftsim/raft"
	"raftsim/raft/server"
)

func recoverCommand(s streams) *cobra.Command {
	var data, cluster string
	var understood, check bool
	cmd := &cobra.Command{
		Use:   "recover [NODE[=HOST:PORT]]...",
		Short: "Check a backup, or recover from the permanent loss of a majority",
		Long: `Create a new cluster from one node's data directory, after a majority is permanently lost. If the
other nodes may return, wait for them: recovery loses the writes that only they have.

Stop the node first. Without --understood, the command only reports what the directory contains and
exits with 3, or with 1 if data is missing or corrupt. Among several survivors, choose the highest
term, then the highest index.

With --understood, the node becomes the only voter of a cluster with a new name. The listed nodes
join with empty data directories and become voters once they have caught up. The previous contents
are kept in the subdirectory before-recovery.

A majority of the old nodes can still accept writes if it returns. If the new cluster replaces the
old one, keep the old nodes stopped until they are wiped, and give every client the new name with
--cluster. To read a backup, recover a copy of it, and leave the running cluster as it is.

--check verifies a backup, which may be read-only. It exits with 0 if the copy is intact, 1 if data
is missing or corrupt, and 4 if the copy has no usable log.end to verify its length against.`,
		Example: `  raftd recover --data backup --check
  raftd recover --data n1
  raftd recover --data n1 --understood n2 n3=127.0.0.1:7203`,
		RunE: func(_ *cobra.Command, args []string) error {
			if data == "" {
				return usagef("--data is required")
			}
			if check && (understood || len(args) > 0 || cluster != "") {
				return usagef("--check takes only --data")
			}
			list, err := newcomers(args)
			if err != nil {
				return err
			}
			others := make(map[raft.NodeID]string)
			for _, n := range list {
				others[raft.NodeID(n.Id)] = n.Address
			}
			node, err := server.OpenSurvivor(data)
			if err != nil {
				return err
			}
			defer node.Close()
			delete(others, node.Node)
			if cluster == "" {
				cluster = nextName(node.Cluster)
			}
			if !understood {
				return inspect(s, node, data, check)
			}
			if node.Less != "" {
				s.sayf("raftd: warning: recovering from an incomplete log: %s\n", node.Less)
			}
			if err := node.Recover(cluster, others); err != nil {
				return err
			}
			s.printf("%v is now the only voter of cluster %s. Start it with --cluster %s.\n", node.Node, cluster, cluster)
			if len(others) > 0 {
				var names []string
				for id := range others {
					names = append(names, id.String())
				}
				slices.Sort(names)
				s.printf("Then delete the data directories of %s, and start them with --cluster %s --join and %v in "+
					"--peers.\n", strings.Join(names, " and "), cluster, node.Node)
			}
			s.printf(afterRecovery, node.Cluster, cluster)
			return nil
		},
	}
	pathVar(cmd.Flags(), &data, "data", "", "the node's data directory")
	cmd.Flags().StringVar(&cluster, "cluster", "", "name of the new cluster (default: the old name with a number)")
	cmd.Flags().BoolVar(&understood, "understood", false, "perform the recovery, accepting possible data loss")
	cmd.Flags().BoolVar(&check, "check", false, "only verify the data directory; exit with 0 if it is intact")
	return cmd
}

const afterRecovery = `
If you only want to read a copy, leave cluster %[1]s and its clients as they are. It must have been
recovered without naming other nodes; otherwise recover a fresh copy. Start it at a new address with
only itself in --peers, and read it with --cluster %[2]s.

If %[2]s replaces %[1]s, the old cluster cannot be disabled from here. A majority of its nodes that
returns accepts writes that never reach %[2]s. So if you are replacing it:
  - Keep every old node stopped, also across reboots, until its data directory is deleted.
  - Restart every client with --cluster %[2]s (or RAFTD_CLUSTER), so that it rejects old nodes.
`

// inspect reports the contents of a data directory and, unless check is set, the risks of recovering from it.
func inspect(s streams, n *server.Survivor, data string, check bool) error {
	var members []string
	for _, id := range n.Members {
		members = append(members, id.String())
	}
	s.printf("%v of cluster %s (members %s) has %d keys; its log ends at index %d, term %d.\n",
		n.Node, n.Cluster, strings.Join(members, " "), n.Keys, n.Last, n.LastTerm)
	code := exitDone
	switch {
	case n.Less != "":
		code = exitFailed
		s.printf("The log is incomplete, and acknowledged writes may be missing: %s.\n", n.Less)
	case n.Unverified:
		code = exitUnknown
		s.printf("Checksums are valid, but log.end is missing or unusable, so the log may be truncated.\n")
	default:
		s.printf("The data is intact.\n")
	}
	if check {
		return exit(code)
	}
	s.printf(`A cluster recovered from this directory
  - loses any acknowledged write that did not reach this node, and cannot detect the loss;
  - may contain writes that were never acknowledged.
Among several survivors, choose the highest term, then the highest index.
To replace the cluster from this one, stop all old nodes and run: raftd recover --data %s --understood
`, data)
	if code != exitFailed {
		code = exitNot
	}
	return exit(code)
}

// nextName is the name of a cluster that follows one.
func nextName(name string) string {
	base, number := name, 1
	if k := strings.LastIndexByte(name, '-'); k > 0 {
		if _, err := fmt.Sscanf(name[k:], "-%d", &number); err == nil && name[k:] == fmt.Sprintf("-%d", number) && number > 1 {
			base = name[:k]
		} else {
			number = 1
		}
	}
	return fmt.Sprintf("%s-%d", base, number+1)
}
