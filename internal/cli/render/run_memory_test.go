package render

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/retest"
	"raftsim/internal/cli/console"
)

func TestMeasurementIsAnnouncedOutsideATerminal(t *testing.T) {
	announcement := func(terminal bool, found ...*retest.Finding) string {
		var text strings.Builder
		announceMeasurement(console.Streams{Err: &text, Live: terminal}, found)
		return text.String()
	}
	require.Regexp(t, "measure how often.*interrupt.*RAFTSIM_RESULT_CACHE=off\n$", announcement(false, &retest.Finding{}))
	require.Empty(t, announcement(true, &retest.Finding{}))
	require.Empty(t, announcement(false))
}
