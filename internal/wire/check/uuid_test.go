package check

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestValuesInUUIDsAreNotWrites(t *testing.T) {
	const id = "0b7e11aa-19c2-4f01-8a55-0123456789ab"
	for text, want := range map[string]int{id: 0, "row " + id + " ": 0, id + "c2-4": 1, "19c2-4": 1} {
		c, found := New(Config{}), 0
		c.writes.byValue = map[string]*write{"c2-4": {}}
		c.findValues(text, func(*write) { found++ })
		require.Equal(t, want, found, text)
	}
}
