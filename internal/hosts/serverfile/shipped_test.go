package serverfile

import (
	"os"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestServerFilesOfShippedDecoders(t *testing.T) {
	for _, path := range []string{
		"../../wire/scripted/shipped/dragonboat.yaml", "../../wire/scripted/shipped/nuraft.yaml",
		"../server/testdata/ovsdb/server.yaml",
	} {
		text, err := os.ReadFile(path)
		require.NoError(t, err)
		f, err := Parse(path, text)
		require.NoError(t, err)
		require.False(t, f.Wire.Required(), "the protocol is detected")
	}
}
