package raft

import (
	"slices"
	"time"
)

// rounds orders a leader's messages. Every AppendEntries carries the current round, and its reply repeats it. A reply
// of round n or later thus proves that the member followed this leader after round n began, however long the network
// has delayed it. Reads, leases, and the detection of lost messages and lost disks all rest on that.
type rounds struct {
	current uint64
	// broadcast makes the next [Core.Output] send the current round to every member.
	broadcast bool
	// unconfirmed holds the latest rounds that no majority has answered, up to limit. Only leases need them.
	unconfirmed []round
	limit       int
}

type round struct {
	number    uint64
	startedAt time.Duration
}

// fence is a round that a leader has started in order to believe only later replies. Any other reply may have been
// delayed, and describe a state that has long passed. The zero value is not set, and no reply passes it.
type fence uint64

func (f fence) isSet() bool { return f != 0 }

// passedBy reports whether a reply of the given round answers a message that was sent after the fence was set.
func (f fence) passedBy(round uint64) bool { return f.isSet() && round >= uint64(f) }

func newRounds(cfg *Config, last uint64) rounds {
	if cfg.Lease == 0 {
		return rounds{current: last}
	}
	return rounds{current: last, limit: min(max(cfg.MaxReads/4, 2), 1024)}
}

// start begins a round, which the next messages carry, and returns it as a fence.
func (r *rounds) start(now time.Duration) fence {
	r.current++
	if r.limit > 0 {
		if len(r.unconfirmed) == r.limit {
			r.unconfirmed = slices.Delete(r.unconfirmed, 0, r.limit/2)
		}
		r.unconfirmed = append(r.unconfirmed, round{r.current, now})
	}
	return fence(r.current)
}

// startBroadcast is like start, but does not wait for other messages. All calls before one Output share a round.
func (r *rounds) startBroadcast(now time.Duration) fence {
	if !r.broadcast {
		r.start(now)
		r.broadcast = true
	}
	return fence(r.current)
}

func (c *Core) broadcastRound() {
	c.lead.rounds.broadcast = false
	for k := range c.lead.followers {
		if k != c.members.self {
			c.sendHeartbeat(k)
		}
	}
}
