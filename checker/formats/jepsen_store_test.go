package formats

import (
	"fmt"
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/checker/formats/edn"
)

func TestEventStoreReturnsWhatWasAdded(t *testing.T) {
	// These values have the same text, and so the same hash.
	forms := []string{`[%d 1]`, `[%d 1.0]`, `[%d "1"]`, `#{%d 1}`}
	numbered := func(i int) event {
		value, err := edn.NewReader(fmt.Sprintf(forms[i%len(forms)], i/len(forms))).Form()
		require.NoError(t, err)
		return event{line: i, process: strconv.Itoa(i % 7), kind: "ok", f: "read", key: &value.Items[0], value: value}
	}
	var store eventStore
	const count = 2*blockSize + 1
	for i := range count {
		e := numbered(i)
		store.add(&e)
		clear(e.value.Items) // as the reader reuses them
	}
	require.Equal(t, count, store.len())
	for i, e := range store.all() {
		require.Equal(t, numbered(i), e)
	}
}
