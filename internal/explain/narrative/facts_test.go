package narrative

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/explain/recording"
	"raftsim/internal/wire"
)

func TestRefutedCauseIsWithdrawn(t *testing.T) {
	yes, no := recording.Transmission{Term: 1}, recording.Transmission{Term: 1, Rejected: true}
	for name, c := range map[string]struct {
		proposal  Diagnosis
		reply     recording.Transmission
		lastReply int
		stands    bool
	}{
		"no leader, but appends are accepted": {Diagnosis{Class: StaleLog}, yes, 30, false},
		"no leader, and appends are rejected": {Diagnosis{Class: StaleLog}, no, 30, true},
		"no leader any more":                  {Diagnosis{Class: StaleLog}, yes, 29, true},
		"accepted":                            {Diagnosis{Text: "a", facts: []fact{accepted{30}}}, yes, 30, true},
		"accepted, but rejected":              {Diagnosis{Text: "a", facts: []fact{accepted{30}}}, no, 30, false},
	} {
		f := withTraffic(30, func(second int) []recording.Transmission {
			if second > c.lastReply {
				return nil
			}
			delivered := c.reply
			delivered.Delivered = true
			return call(wire.Append, c.reply, delivered)
		})
		f.Events[30].Node, f.Events[30].From = 2, 1
		d := f.diagnose(&Violation{Patience: time.Second, at: 30, unled: true}, []proposer{{"guess", nil,
			func(f *finder, _ *Violation) Diagnosis {
				f.add(3, cause)
				return c.proposal
			}}})
		require.Equal(t, c.stands, d.Name == "guess", name)
		require.Equal(t, c.stands, len(f.steps) == 1, name)
	}
}
