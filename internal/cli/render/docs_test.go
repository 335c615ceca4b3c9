package render_test

import (
	"io"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"raftsim/internal/cli/commands"
	"raftsim/internal/cli/console"
	"raftsim/internal/cli/render"
)

func TestDocsFindsEveryWordOfAFaultSummary(t *testing.T) {
	for _, term := range render.FaultTerms() {
		var err strings.Builder
		code := commands.Execute(t.Context(), []string{"docs", term}, console.Streams{Out: io.Discard, Err: &err})
		assert.Zero(t, code, err.String())
	}
}
