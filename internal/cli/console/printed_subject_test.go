package console

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestCommandInProseKeepsItsOwnSubject(t *testing.T) {
	p := Program{Typed: "./raftsim", SubjectFlags: "--lab src"}
	require.Equal(t, "try ./raftsim run --lab src/kvraft", p.InProse("try raftsim run --lab src/kvraft"))
	require.Equal(t, "try ./raftsim run --lab src --first", p.InProse("try raftsim run --first"))
}
