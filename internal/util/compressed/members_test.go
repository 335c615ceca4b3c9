package compressed

import (
	"compress/gzip"
	"encoding/hex"
	"io"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestNothingMayFollowTheLastMember(t *testing.T) {
	var gzipped strings.Builder
	w := gzip.NewWriter(&gzipped)
	_, err := io.WriteString(w, "text")
	require.NoError(t, err)
	require.NoError(t, w.Close())
	bzipped, err := hex.DecodeString("425a6839314159265359cb28d32d0000008180020004402000219819832c2ee48a70a1219651a65a")
	require.NoError(t, err)
	read := func(file string) ([]byte, error) {
		r, err := NewReader(strings.NewReader(file))
		if err != nil {
			return nil, err
		}
		return io.ReadAll(r)
	}
	zeros := strings.Repeat("\x00", 10240)
	for name, member := range map[string]string{"gzip": gzipped.String(), "bzip2": string(bzipped)} {
		text, err := read(member + member)
		require.NoError(t, err, name)
		require.Equal(t, "texttext", string(text))
		for i, tail := range []string{"x", zeros, zeros + member, member[:14], member[:14] + zeros} {
			_, err := read(member + tail)
			require.ErrorContains(t, err, name+" data is truncated or corrupt", "tail %d", i)
		}
	}
}
