// Package generate generates scenarios from seeds: the cluster, the network, the clients and the faults. The same seed
// gives the same scenario on any machine. [World] schedules faults by time, [Aimed] by events, and [Swarm] mixes both.
// [Expiries] lets timers run out, and [Walk] chains many activities. Both take a [Setup], and need no [Fit].
//
// # Policy
//
// Each class of faults is switched on or off for the whole world, so that many worlds lack most of them: what is
// hidden by noise shows where there is none (swarm testing: Groce, Zhang, Eide, Chen and Regehr, ISSTA 2012).
// Each class draws from a stream of its own, so that a class more shifts nothing in the others. A draw of 0 is the
// calm choice: no fault, the usual value.
//
// # Fault model
//
// Generated scenarios stay within Raft's fault model. The nodes that lose their disks, leave or stay down are too few
// to break a quorum of the initial cluster. Clocks stay within the bound that leases assume. No disk is corrupted or
// rolled back, and every partition, slow link and disk error ends before the scenario does. Every run must therefore be
// safe and linearizable, and end with identical replicas. [Fit] adapts a scenario to one subject's own model. A
// generated scenario can be written with [script.Format] and read back.
package generate
