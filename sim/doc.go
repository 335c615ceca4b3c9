// Package sim is a deterministic discrete-event simulator for clusters. It provides virtual time, clients, a network
// that loses, duplicates, delays and reorders messages, and disks that lose unsynced data in a crash. Events run one at
// a time on the caller's goroutine.
//
// # Usage
//
// Implement [Process] and [Message]. Create a simulation with [New], add nodes with [World.AddNode], and call
// [World.RunUntil] or [World.Step]. Nodes are numbered from 1. A node's [Boot] function runs at every start:
//
//	w := sim.New(sim.Config{Seed: 1, Link: sim.Link{Latency: sim.Range{Max: time.Millisecond}}})
//	w.AddNode(func(id raftdef.NodeID, env sim.Env) (sim.Process, error) {
//		env.SetTimer(0, env.Now())
//		return &peer{env: env}, nil
//	})
//	w.At(time.Second, func() { w.Crash(1) }) // it stays down until w.Restart(1)
//	w.RunUntil(time.Minute) // then check w.Failure()
//
// Inject faults between events or from a [World.At] callback: [World.Crash], [World.Restart], [World.Pause],
// [World.Partition], [World.SetLink] and others. Add clients with [World.AddHost], and observe the run with [Hooks].
//
// # Processes
//
// Packages raftdef, wal and kv are in raftsim/raft. A [Process] has these methods, which must not block:
//
//	Receive(from raftdef.NodeID, m Message)  // must not modify or retain m
//	Timer(t TimerID)
//	Synced(t wal.SyncTicket, err error)      // empty if the process has no files
//	Request(client ClientID, r *kv.Request)  // empty if there are no clients
//
// If it is an [io.Closer], it is closed when it ends. Traces call timers 0 and 1 "election" and "heartbeat", unless it
// has a method TimerName() string. It acts through its [Env]:
//
//	Now() time.Duration                      // the node's own clock
//	Send(to raftdef.NodeID, m Message)       // a message to oneself or to an unknown node is dropped
//	SetTimer(t TimerID, at time.Duration)    // t is 0 to 3; it fires once, when Now reaches at
//	StopTimer(t TimerID)
//	FS() wal.FS                              // the disk, which can be read only during Boot
//	Draw(purpose string, n uint64) uint64    // a random number in [0,n)
//	Answer(client ClientID, r *Response)
//	Logging() bool
//	Log(line string)
//	Halt(err error)                          // stops the process after a fatal error
//
// A [Message] has:
//
//	Name() string                            // for traces and selective faults
//	Size() int                               // in bytes, for the bandwidth
//	Release()                                // called once per Send, after the last copy; may be empty
//
// # Determinism
//
// The same seed, calls and processes produce the same events on any machine, and [World.Fingerprint] identifies the
// run. This requires that processes take randomness and time only from [Env], start no goroutines, and do not depend on
// map order. Each decision site has its own named random stream, so an extra draw at one site does not affect the
// others.
//
// # Fault model
//
// A message may arrive late, twice or never. A crash may keep, lose or tear unsynced data and directory changes, but
// never synced ones. A random draw of 0 always selects the fault-free choice. A panic in a process is recovered, ends
// the simulation and is reported by [World.Failure].
//
// # Reading order
//
//  1. world.go and dispatch.go: the event loop. process.go and host.go: nodes and clients.
//  2. lifecycle.go: a node's states, and which inputs it drops, holds or handles. outage.go: crashes and pauses.
//  3. network.go: the path of a packet. link.go, cuts.go and hold.go: its steps. linkchange.go: new settings.
//  4. disk.go, crash.go and clock.go: a node's other resources. record.go: the attribution of effects to faults.
package sim
