package scripted

import (
	"encoding/hex"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestPickleIsReadAsData(t *testing.T) {
	const want = `{"__class__": "Vote", "__args__": [], "term": 300, ` +
		`"log": [[-1, 1099511627776], [-1, 1099511627776], None, True]}`
	for _, encoded := range []string{ // protocols 2 and 5
		"8002635f5f6d61696e5f5f0a566f74650a7100298171017d71022858040000007465726d71034d2c0158030000006c6f6771" +
			"04285d7105284affffffff8a060000000000016568054e8874710675622e",
		"80059545000000000000008c085f5f6d61696e5f5f948c04566f74659493942981947d94288c047465726d944d2c018c036c" +
			"6f6794285d94284affffffff8a060000000000016568074e88749475622e",
	} {
		data, err := hex.DecodeString(encoded)
		require.NoError(t, err)
		v, err := unpickle(newBudget(nil), &reader{data: data})
		require.NoError(t, err)
		require.Equal(t, want, v.String())
		for i := range data {
			_, err := unpickle(newBudget(nil), &reader{data: data[:i], open: true})
			require.ErrorIs(t, err, errIncomplete)
			damaged := slices.Clone(data)
			for b := range 256 {
				damaged[i] = byte(b)
				v, err := unpickle(newBudget(nil), &reader{data: damaged})
				require.True(t, v != nil || err != nil)
			}
		}
	}
}
