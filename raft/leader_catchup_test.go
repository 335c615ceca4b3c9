package raft

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestLeaderRetainsEntriesWhileACatchUpAdvances(t *testing.T) {
	const stalled, sent, all = catchUpTimeouts * time.Second, 11, 21
	reply := func(l *link, after time.Duration, r InstallReply) {
		l.v.now += after
		l.Heard, r.Index = l.v.now, l.Shipment.Index
		l.installReply(r)
	}
	for name, c := range map[string]struct {
		dead bool
		then func(*link)
		want Index
	}{
		"in flight":         {then: func(l *link) { l.v.now += stalled - 1 }, want: sent},
		"silent":            {then: func(l *link) { l.v.now += stalled }, want: all},
		"dead at the start": {dead: true, then: func(*link) {}, want: all},
		"returns":           {then: func(l *link) { reply(l, stalled, InstallReply{Offset: 1}) }, want: sent},
		"no progress":       {then: func(l *link) { reply(l, stalled, InstallReply{}) }, want: all},
		"installed":         {then: func(l *link) { reply(l, stalled, InstallReply{Done: true}) }, want: sent},
		"entries are gone":  {then: func(l *link) { l.v.log.compact(sent + 1) }, want: all},
		"below the bound":   {then: func(l *link) { l.write(8) }, want: sent},
		"beyond the bound":  {then: func(l *link) { l.write(10) }, want: all + 10},
		"larger snapshot":   {then: func(l *link) { l.write(60).snapshot.Data = make([]byte, 80<<10) }, want: sent},
		"takes entries": {want: 15, then: func(l *link) {
			reply(l, 0, InstallReply{Done: true})
			l.v.now, l.Heard = 2*stalled, 2*stalled
			l.accept(15, 0)
		}},
		"repeats the last byte": {want: all, then: func(l *link) {
			reply(l, 0, InstallReply{Offset: 20_000})
			l.answerHeartbeat()
			l.sends(t, "snapshot 11 at 19999")
			reply(l, stalled, InstallReply{Offset: 20_000})
		}},
		"caught up": {want: all + 1, then: func(l *link) {
			l.accept(all, 0)
			l.write(1)
		}},
		"clock set back": {want: all, then: func(l *link) {
			l.v.now -= time.Hour
			l.heartbeat()
			l.v.now += stalled
		}},
		"second snapshot doubles the limits": {want: all, then: func(l *link) {
			l.compact()
			reply(l, stalled, InstallReply{Done: true})
			l.write(30).drain()
			l.v.now += 2*stalled - 1
		}},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLink(1 << 10)
			l.compact()
			if !c.dead {
				l.answerHeartbeat()
			}
			l.drain()
			l.write(all - sent).v.log.commit = all
			c.then(l)
			lead := leadership{leaderView: l.v, followers: []follower{l.follower}}
			require.Equal(t, c.want, lead.compactionLimit(l.v.log.last, l.snapshot))
		})
	}
}
