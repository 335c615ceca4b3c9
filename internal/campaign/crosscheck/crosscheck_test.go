package crosscheck

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/checker"
	"raftsim/raft/kv"
)

func TestVerdict(t *testing.T) {
	const valid, invalid, undecided = checker.VerdictLinearizable, checker.VerdictNotLinearizable,
		checker.VerdictInconclusive
	for name, c := range map[string]struct {
		write  checker.Operation
		read   string
		budget int
		want   checker.Verdict
	}{
		"fresh read":             {checker.Operation{Return: 1}, "x", Budget, valid},
		"stale read":             {checker.Operation{Return: 1}, "", Budget, invalid},
		"concurrent read":        {checker.Operation{Return: 3}, "", Budget, valid},
		"another key":            {checker.Operation{Key: "b", Return: 1}, "x", Budget, invalid},
		"unknown write is seen":  {checker.Operation{Unknown: true}, "x", Budget, valid},
		"unknown write is lost":  {checker.Operation{Unknown: true}, "", Budget, valid},
		"no budget for a pass":   {checker.Operation{Return: 1}, "x", 1, undecided},
		"no budget for a defect": {checker.Operation{Return: 1}, "", 1, undecided},
	} {
		c.write.Op, c.write.Value = kv.Put, "x"
		read := checker.Operation{Client: 1, Op: kv.Get, Call: 2, Return: 4, Result: kv.Result{Value: c.read}}
		require.Equal(t, c.want, Verdict([]checker.Operation{c.write, read}, c.budget), name)
	}
}
