// Package fuzz runs generated scenarios on all CPUs until it is cancelled, reaches a run count, or the caller stops it.
//
// # Strategies
//
// Swarm, the default, mixes the scenarios of [generate.Aimed], [generate.World] and [generate.Walk].
// Priority runs those of [generate.Priority],
// which force only a few delays and timeouts. Guided mutates scenarios that reached new abstract states.
// docs/reference/fuzzing.md describes all strategies.
//
// # Guarantees
//
// Results depend on the strategy, first seed and shard, and not on the number or speed of CPUs. Memory does not grow
// with the number of runs. Results are JSON Lines, flushed at least once a second. [Resume] continues an interrupted
// campaign, and [Merge] combines the files of several [Shard]s.
//
// Abstract states are counted in a table of up to 32 MiB, which holds 3,145,728 states. When it is full, a second table
// is started and only the last two are kept. The count is then a lower bound; see [Played].Full.
package fuzz
