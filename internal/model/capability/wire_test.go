package capability

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/wire"
)

func TestUnrecognizedRepliesPointToTheTerm(t *testing.T) {
	var d wire.Dialect
	d.Fields[wire.Append] = wire.HasTerm
	require.Contains(t, missingFields(&d, []string{"success"}).Remedy, "{term: NAME}")
	d.Fields[wire.AppendReply] = wire.HasTerm
	require.Contains(t, missingFields(&d, []string{"success"}).Remedy, "{success: NAME}")
}
