package compose

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/hosts/serverfile"
)

func TestExtensionListsKnobs(t *testing.T) {
	inProject(t, "compose.yaml", threeServices+`x-raftsim:
  nodes: [a, b, c-1]
  env: {SEGMENT: "{segment}"}
  args: ["--batch={batch}"]
  knobs: {segment: [16777216, 4096], batch: {values: [64, 1], same: true}}
`)
	p := mustLoad(t, Options{Files: []string{"compose.yaml"}})
	_, _, err := p.SurveyFile(nil)
	require.NoError(t, err)
	text, err := p.ServerFile(Plan{Nodes: p.Nodes()})
	require.NoError(t, err)
	f, err := serverfile.Parse("derived.yaml", text)
	require.NoError(t, err)
	require.Equal(t, serverfile.Vars{"segment": "16777216", "batch": "64"}, f.KnobVars(nil, 1))
	require.Len(t, f.Receivers("segment"), 3)
	require.Len(t, f.Receivers("batch"), 3)
}
