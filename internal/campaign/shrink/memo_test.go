package shrink_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/shrink"
	"raftsim/internal/util/tier"
	"raftsim/scenarios"
)

func TestBriefSearchIsMinimalAndIndependentOfWorkers(t *testing.T) {
	alone, err := shrink.AsIfCostly(parse(t, noisy), 3, shrink.Options{}, 1)
	require.NoError(t, err)
	minimal := certified(t, alone, scenarios.Options{}).Scenario
	assert.LessOrEqual(t, len(minimal.Timeline), 2, string(alone.Format()))
	assert.Less(t, alone.Runs, uint64(100))

	together, err := shrink.AsIfCostly(parse(t, noisy), 3, shrink.Options{}, 4)
	require.NoError(t, err)
	assert.Equal(t, string(alone.Format()), string(together.Format()))
	assert.Equal(t, alone.Runs, together.Runs)
}

func TestMemoDoesNotChangeTheFullSearch(t *testing.T) {
	tier.Require(t, tier.CI)
	o := shrink.Options{Runs: shrink.DefaultRuns}
	plain, err := shrink.Shrink(parse(t, noisy), 3, o)
	require.NoError(t, err)
	remembered, err := shrink.AsIfCostly(parse(t, noisy), 3, o, 2)
	require.NoError(t, err)
	assert.Equal(t, string(plain.Format()), string(remembered.Format()))
	assert.Less(t, remembered.Runs, plain.Runs)
}
