package mutation

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/util/tier"
)

func TestInsertOldBodies(t *testing.T) {
	const original = "package p\nfunc (a *A) f() {\n\ta.x = 1 // set\n\ta.y++\n}\nfunc (b *B) f() { b.x = 1 }\n"
	got, err := insertOldBodies([]byte(original), []byte(strings.Replace(original, "a.x = 1", "", 1)))
	require.NoError(t, err)
	require.Equal(t, "package p\nfunc (a *A) f() { if ([1]bool{}[0]) { a . x = 1 ; a . y ++ ; };\n\t // set\n\ta.y++\n}\n"+
		"func (b *B) f() { b.x = 1 }\n", string(got))
}

func TestMutantThatDropsAStoreIsRelinked(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	w := atWork(t, shipped(t, "lease-kept-over-transfer"))
	require.NoError(t, w.relinkEitherForm(t.Context(), filepath.Join(w.dir, "raftsim")))
}
