package server

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"raftsim/raft/raftdef"
)

func TestStormDetection(t *testing.T) {
	const ms = time.Millisecond
	for name, c := range map[string]struct {
		packet, request, heartbeat time.Duration // intervals
		storm                      bool
	}{
		"retry loop":      {2 * ms, time.Second, time.Second, true},
		"busy clients":    {2 * ms, 20 * ms, time.Second, false},
		"fast heartbeats": {2 * ms, time.Second, 2 * ms, false},
		"slow chatter":    {10 * ms, time.Hour, 3 * time.Second, false},
		"short burst":     {ms / 10, time.Second, time.Second, false},
	} {
		var link traffic
		timeouts, storm := raftdef.Timeouts{ElectionMax: 9 * time.Second, Heartbeat: c.heartbeat}, false
		for now := time.Duration(0); now < 3*stormPackets*c.packet && !storm; now += c.packet {
			storm = link.add(now, int64(now/c.request), timeouts) > 0
		}
		assert.Equal(t, c.storm, storm, name)
	}
}
