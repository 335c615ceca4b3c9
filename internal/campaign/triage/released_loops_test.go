package triage

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/failure"
	"raftsim/internal/model/signature"
	"raftsim/scenarios"
)

func TestReleasedMessageMatchesARetryLoop(t *testing.T) {
	const loop = "n1 has sent n3 9000 packets within 1.2s, in a tight loop: "
	const rejects = "n3 rejects the appends of n1, which leads term 4"
	for _, c := range []struct {
		code, message string
		matches       bool
	}{
		{"follower-rejects", loop + rejects, true},
		{"follower-rejects", "the quorum n1, n2 and n3 was healed but did not recover within 9s: " + rejects, true},
		{"livelock", loop + "no request has been answered", true},
		{"follower-stuck-at-snapshot", loop + "n3 has accepted the snapshot of index 5 from n1 7 times, " +
			"and rejected the next append each time; n3 takes no entry after its snapshot", true},
		{"livelock", loop + rejects, false},
		{"follower-rejects", loop + "there is no leader", false},
	} {
		f := failure.Fields{Node: 2, Peer: 1, Term: 2, Count: 4096, Duration: time.Second, Text: "; new", ReasonWas: "; old"}
		s := Symptom{
			Verdict: scenarios.Violation, Check: "progress", Code: failure.MessageStorm.Code,
			Fields: failure.Formerly(f, failure.Lookup("progress", c.code)), Detail: failure.MessageStorm.Message(f),
		}
		known := parse(t, fmt.Sprintf("- {check: progress, message: %q}", signature.Normalize(c.message)))
		require.Equal(t, c.matches, known.Match(s) != nil, c)
	}
}
