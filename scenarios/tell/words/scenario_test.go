package words_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/scenarios/tell/words"
)

func TestWhatAScenarioDoesIsSaidOfOneNodeAndOfMore(t *testing.T) {
	require.Equal(t, "n3 restarts", words.Scenario("line 7: restart [n3]"))
	require.Equal(t, "n1, n3 and n4 restart", words.Scenario("line 7: [n1 n3 n4] restart"))
	require.Equal(t, "the partition ends", words.Scenario("line 9: the partition ends"))
	require.Equal(t, "something new", words.Scenario("line 9: something new"))
}
