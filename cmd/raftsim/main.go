// Raftsim runs scenarios against a simulated Raft cluster, fuzzes it, replays failing seeds and checks histories. See
// `raftsim help`.
package main

import "raftsim/internal/cli/full"

func main() { full.Main() }
