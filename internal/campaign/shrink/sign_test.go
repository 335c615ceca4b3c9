package shrink

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/failure"
	"raftsim/internal/model/script"
	"raftsim/scenarios"
)

func TestSignSeparatesTheGroupsOfACampaign(t *testing.T) {
	of := func(property, reason, stack string) sign {
		return signOf(&scenarios.Result{Property: property, Fields: failure.Fields{Reason: reason}, Stack: stack})
	}
	for _, c := range []struct {
		property, a, b string
		same           bool
	}{
		{script.NoPanic, "db exited with code 3: fatal", "db exited with code 4: fatal", false},
		{script.NoPanic, "db was killed by signal 6", "db was killed by signal 11", false},
		{script.NoPanic, "check failed at db.c:120", "check failed at db.c:340", false},
		{script.Workload, "parallel_driver_1", "parallel_driver_2", false},
		{script.NoPanic, "n1 lacks entry 17", "n3 lacks entry 2", true},
		{script.NoPanic, "member 8e9e05c52164694d is unknown", "member 91bc3c398fb3c146 is unknown", true},
	} {
		require.Equal(t, c.same, of(c.property, c.a, "") == of(c.property, c.b, ""), "%q and %q", c.a, c.b)
	}
	require.NotEqual(t, of(script.NoPanic, "AssertionError", `File "db.py", line 12, in apply`),
		of(script.NoPanic, "AssertionError", `File "db.py", line 34, in restore`))
}
