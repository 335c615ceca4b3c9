// Package script parses scenario files, which describe a cluster, a timeline of faults, and expectations. [Read] is
// strict: unknown keys, missing units, unknown nodes and reversed windows are errors. It reports all of them at once,
// each with its position:
//
//	crash.yaml:9:13: at: 25s is after the scenario's duration of 20s
//	      - at: 25s
//	            ^
//
// # The language
//
// A scenario is one YAML document without anchors, aliases, merge keys or tags. Only name and duration are required.
//
//	name: leader-crash             # lowercase letters, digits, single hyphens
//	about: A short description.
//	duration: 20s                  # virtual time, up to 24h
//	seeds: 1..200                  # default; or 3,9 or 7..7
//	mutant: quorum-third           # run the built-in core with this bug; requires Go and the source
//	subject: etcd v3.7.0           # restrict the scenario to one Raft implementation
//	needs: [check_quorum]          # skip the scenario for a Raft without these features
//	origin: fuzz                   # the generator that wrote the file; absent from a file of your own
//
//	cluster:
//	  nodes: 5                     # n1 ... n5; 1 to 99, default 3
//	  election_timeout: 150ms..300ms   # default; must exceed the heartbeat
//	  heartbeat: 50ms              # default
//	  disk: linux                  # default; posix lets a crash do to files all that POSIX allows
//	  batch_delay: 5ms             # default; how long a busy leader holds new entries; 0 turns batching off
//	  pre_vote: false              # default
//	  check_quorum: true           # default false; a leader without a majority steps down
//	  reads: lease                 # log (default), index (ReadIndex) or lease
//	  lease: 150ms                 # with reads: lease; default the minimum election timeout
//	  clock_drift: 0.1%            # default; the maximum drift that leases allow for
//	  snapshot_every: 1000         # applied entries between snapshots; default never
//	  snapshot_keep: 100           # log entries kept behind a snapshot; default 0
//	  snapshot_chunk: 4KiB         # snapshot bytes per message; default 256KiB
//	  max_inflight: 8              # messages in flight to one follower; default 512
//	  max_inflight_bytes: 64KiB    # bytes in flight to one follower; default 8 MiB
//	  max_uncommitted_bytes: 64KiB # backlog at which a leader rejects requests; default 64 MiB
//	  session_ttl: 10s             # idle time until a client session expires; default never
//	  segment_bytes: 64KiB         # size of a log segment; default 1MiB
//	  max_append_bytes: 64KiB      # entry bytes per message; default 1MiB
//	  max_entries: 16              # entries per message, disk write or apply batch; default 512
//	  max_apply: 100               # approximate number of entries applied per event; default 4096
//	  max_reads: 100               # pending reads at a leader; default 4096
//	  max_sessions: 1000           # client sessions; default unlimited
//	  snapshot_write: 64KiB        # snapshot bytes written between syncs; default 4 MiB
//	  max_appended: 100B           # maximum size of a value after an append; default almost 8 MiB
//	  max_retained_snapshot: 1B    # a larger snapshot is serialized again for followers; default 16 MiB
//
//	network:
//	  latency: 1ms..10ms           # default; one way, random for each message
//	  tail: {share: 1%, delay: 50ms..500ms}   # an extra delay for a few messages
//	  loss: 5%                     # loss, duplicate and reorder default to 0%
//	  duplicate: 1%
//	  reorder: 2%
//	  bandwidth: 1MiB/s            # per link; default unlimited
//	  above: 1400B                 # limit loss, duplicate and reorder to larger messages
//	  messages: [AppendEntries]    # limit them to these RPCs
//	  regions: {us: [n1, n2], eu: [n3, n4]}
//	  links:                       # any of the settings above, for particular regions or nodes
//	    - {between: [us, eu], latency: 38ms..42ms}
//	    - {from: n5, to: us, loss: 10%}
//
//	clients:                       # without this key there are no clients
//	  count: 4                     # default 1
//	  rate: 50/s                   # per client; default 10/s; 0/s for bursts only
//	  keys: 8                      # default
//	  mix: {get: 60%, put: 20%, append: 5%, cas: 10%, delete: 5%}   # default half get, half put
//	  value_size: 5KiB             # pad values, up to 1MiB each and 1GiB per run
//	  timeout: 500ms               # default; the time until a retry
//	  reads_anywhere: true         # default false; send each read to a random node
//	  probe_stale: true            # default false; read fresh writes at paused, isolated and deposed nodes
//	  api: [watches, leases]       # default: the server's own choice; activities of its own workload, or none
//
//	timeline:
//	  - during: 2s..4s             # undone at the end of the window
//	    crash: leader
//	  - during: 5s..7s
//	    partition: [[leader, follower], rest]
//	  - during: 8s..9s
//	    cut: {from: leader, to: followers}   # cut and hold also take messages: [RequestVote]
//	  - during: 8s..9s
//	    cut: {from: clients, to: leader}     # drops requests; the reverse drops responses
//	  - during: 9s..10s
//	    network: {latency: 50ms..100ms, loss: 20%}
//	    on: follower               # default all
//	  - during: 10s..12s
//	    timeouts: {election: 5ms..20ms, heartbeat: 2ms}
//	  - during: 11s..12s
//	    hold: {from: leader, to: n2}   # the messages are delivered in order at the end
//	  - during: 11s..12s
//	    timers: {late: 0ms..20ms}  # or early
//	  - during: 12s..13s
//	    pause: random(2)
//	  - at: 13s                    # not undone
//	    partition: [majority, minority]
//	  - at: 14s
//	    heal: all
//	  - at: 14s..14.5s             # the seed picks the moment
//	    for: 200ms                 # undone after this time
//	    network: {latency: 30ms, from: n1, to: region(eu)}
//	  - at: 14s                    # at 0s, it sets the options with which nodes start
//	    configure: {pre_vote: false}   # options of cluster, from the nodes' next boot
//	    on: n2
//	  - during: 14s..15s
//	    apply: 20ms                # a slow state machine: the time per entry
//	  - when: {commits: 2000}      # as soon as the count is reached; also ">= 2000" or "> 1999"
//	    crash: n3
//	  - when: {snapshot_parts: 3}  # during a snapshot transfer
//	    for: 200ms
//	    pause: leader
//	  - at: 14s
//	    await: {name: winner, event: elected, nodes: followers, within: 1s}
//	  - after: winner
//	    await: {name: written, event: write-ack}
//	  - after: winner              # when that await completes
//	    delay: 5ms
//	    for: 1s
//	    until: written             # ends the pause early
//	    pause: node(winner)
//	  - at: 15s
//	    restart: n3                # also boots a node that has yet to join
//	  - at: 15s
//	    join: n6                   # a learner until it has caught up; or [n6, n7], or {nodes: n6, as: learner}
//	                               # {nodes: n6, catch_up: false, start: false} adds a voter that is down
//	  - at: 15.1s
//	    join: {nodes: n7, instead_of: n1}   # one change promotes n7 and removes n1
//	  - at: 15.2s
//	    remove: leader
//	  - at: 15.4s
//	    snapshot: followers        # take a snapshot and compact the log
//	  - at: 15.6s
//	    transfer: follower
//	  - during: 15.6s..15.8s       # with at, the node restarts immediately
//	    wipe: n2                   # restarts with an empty disk, and must join again
//	  - during: 15.6s..15.8s
//	    clock: {drift: -2%, jump: 30ms}   # the jump is relative to the clock's reading, and is not undone
//	    on: n3
//	  - during: 15.6s..15.8s
//	    clock: {offset: -1s}       # relative to true time; reset at the end
//	    on: n3
//	  - during: 15.6s..15.8s
//	    disk: {sync: 5ms..50ms, unsynced: torn}   # after a crash, unsynced writes are kept, lost or torn
//	    on: leader
//	  - during: 15.6s..15.8s       # a node that has to write halts, and restarts at the end
//	    disk: full                 # or {fail: sync}
//	    on: n4
//	  - during: 15.6s..15.8s
//	    disk: {sync: lies}         # reports success without saving; outside Raft's fault model
//	    on: n4
//	  - at: 15.8s
//	    disk: {rot: log}           # or snapshot; flips a bit, which the node reads at its next boot
//	    on: n5
//	  - at: 15.8s                  # this entry and the next four need a real server
//	    disk: {rot: "snap/*.db"}   # a pattern of files
//	    on: n5
//	  - at: 15.8s
//	    run: defrag                # an action from the server file
//	    on: leader
//	  - during: 15.8s..15.9s       # SIGTERM, and SIGKILL after a grace period
//	    stop: n2                   # or {nodes: n2, grace: 1s}
//	  - at: 15.9s
//	    upgrade: n2                # stop, and start with the server file's upgrade command
//	  - at: 15.9s
//	    move: n3                   # restart at a new address
//	  - at: 15.9s                  # or log, assertion, file, file-create, file-write, file-sync, file-remove
//	    await: {name: renamed, event: file-rename, match: "*.snap", count: 2}
//	  - repeat: 10                 # 16s, 16.2s, 16.4s, ...
//	    every: 200ms               # default: the time that the entries span
//	    timeline:
//	      - at: 16s
//	        timeout: all           # fire the election timers simultaneously
//	      - at: 16.1s
//	        burst: {requests: 50, within: 50ms}   # or burst: 50, all at once
//
//	expect:
//	  - always: safety             # default; or a list of invariants
//	  - history: linearizable
//	  - by: 3s                     # default end, after the cluster has settled
//	    leader: elected
//	  - during: 1s..2s             # or by
//	    leader: n2
//	  - during: 6s..15s
//	    leader: none
//	  - by: 18s                    # or during
//	    lag: "< 100"               # committed entries that a running member has yet to apply
//	  - leader: elected
//	    within: {terms: 10}
//	    of: timeout                # counted from the last entry with this action
//	  - leaderless: "< 10s"        # total time without a leader; failover is the longest single period
//	  - during: 1s..8s
//	    downtime: "< 1s"           # the longest wait for a committed write
//	  - latency: {p99: "< 300ms"}  # or "< 300ms" for every request
//	  - abandoned: "<= 5"          # requests that a client gave up
//	  - first_leader: "< 1s"
//	  - liveness: {within: 5s}     # heal only a quorum, which must recover; core derives the limit from the timeouts
//	  - members: [n1, n2, n3, n4, n5]
//	    learners: none
//	  - replicas: identical
//	  - during: 5s..7s             # default the whole run
//	    commits: ">= 1"            # or elections, split_votes, terms, rpcs, bytes, ...; with < <= == != >= >
//	    subject: raftsim           # restrict any expectation to one Raft implementation
//	  - sometimes: [split-vote, leader-crashed]   # reached by at least one seed; see `raftsim docs states`
//
// To record a known failure, write expect: {violates: election-safety}, with one of [Properties].
//
// # Values
//
// A time has a unit: ns, us (or µs), ms, s, m or h, as in 1.5s or 1m30s. A range a..b is inclusive. A percentage has up
// to four decimals.
//
// # Triggers and actions
//
// An entry has one trigger (at, during or when) and one action. `during` and `for` require an action that can be
// undone. A hold must have an end.
//
// A join may name a new node, such as n6 in a cluster of five, or one that was wiped or removed. A later join or remove
// of the same node replaces a change that is still pending. Repeating a pending join keeps its instead_of.
//
// A node halts when it has to write to a full or failing disk, and may refuse to boot from a corrupt one. Both count as
// crashes. A wipe removes corruption. Corruption of the last write looks like a torn write; see package wal.
//
// # Selectors
//
// Selectors are resolved from left to right when their entry starts, and no node is selected twice: leader, follower
// (a random one), followers (all), candidate, learner, learners, majority, minority (the largest), random(k),
// region(name), all,
// rest (the nodes not yet selected), a node's name, or a list of these.
package script
