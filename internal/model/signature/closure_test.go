package signature

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestClosureNameIsIndependentOfInlining(t *testing.T) {
	for function, want := range map[string]string{
		"a/p.boot.func1": "p.func", "a/p.boot.1": "p.func", "a/p.init.0.func1": "p.func",
		"a/p.init.0": "p.init.0", "a/p.boot1": "p.boot1",
	} {
		require.Equal(t, want, frame{function: function}.name(), function)
	}
}
