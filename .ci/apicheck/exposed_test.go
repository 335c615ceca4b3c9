package main

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestFurtherInternalTypeIsRefused(t *testing.T) {
	const (
		public   = "func F() *impl.Old { return nil }; type List[X any] []X; "
		internal = "type Old struct{ Next *Old }; type New int; type Any interface{ M() }; "
	)
	for _, c := range []struct{ public, internal, door string }{
		{public: "func G(impl.Old) {}"},
		{public: "type T struct{ hidden impl.New }; func (T) m(impl.New) {}; func g(impl.New) {}"},
		{public: "type T interface{ impl.Any }"},
		{internal: "func Of(*Old) New { return 0 }"},
		{internal: "func (*Old) M() New { return 0 }", door: "m/internal/impl.Old.M"},
		{public: "func G(...func() chan [1]*impl.New) {}", door: "m/p.G"},
		{public: "func G[X impl.Any]() {}", door: "m/p.G"},
		{public: "type T[X impl.New | string] int", door: "m/p.T"},
		{public: "var V map[impl.New]int", door: "m/p.V"},
		{public: "var V List[impl.New]", door: "m/p.V"},
		{public: "var V struct{ F impl.New }", door: "m/p.V.F"},
		{public: "const C impl.New = 1", door: "m/p.C"},
		{public: "type T = impl.New", door: "m/p.T"},
		{public: "type T map[int]impl.New", door: "m/p.T"},
		{public: "type T struct{ impl.New }", door: "m/p.T.New"},
		{public: "type T struct{ *inner }; type inner struct{ F impl.New }", door: "m/p.T.F"},
		{public: "type T interface{ M(impl.New) }", door: "m/p.T.M"},
		{public: "var V secret; type secret int; func (secret) M(impl.New) {}", door: "m/p.secret.M"},
	} {
		old, now := moduleOf(t, public, internal), moduleOf(t, public+c.public, internal+c.internal)
		require.Empty(t, compare(old, now, false).problems, c)
		require.Empty(t, compare(now, now, true).problems, "released types stay allowed: %v", c)
		problems := compare(old, now, true).problems
		if c.door == "" {
			require.Empty(t, problems, c)
			continue
		}
		require.Len(t, problems, 1, c)
		require.Contains(t, problems[0], c.door+": exposes the internal type m/internal/impl.")
	}
}
