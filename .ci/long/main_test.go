package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/util/tier"
)

func TestLong(t *testing.T) {
	f, err := parser.ParseFile(token.NewFileSet(), "x_test.go", `package x

import "testing"

func TestMain(m *testing.M) { seeds() }

func TestQuick(t *testing.T) { t.Parallel() }

func TestSkipped(t *testing.T) {
	if testing.Short() {
		t.Skip()
	}
}

func TestFewer(t *testing.T) { t.Run("seeds", some) }

func TestServer(t *testing.T) { start(t); seeds() }

func start(t *testing.T) { nativetest.Require(t) }

func some(t *testing.T) { _ = seeds() }

func seeds() int {
	if testing.Short() {
		return 1
	}
	return 200
}
`, parser.SkipObjectResolution)
	require.NoError(t, err)
	require.Equal(t, []string{"TestFewer", "TestSkipped"}, long([]*ast.File{f}, false))
	require.Equal(t, []string{"TestServer"}, long([]*ast.File{f}, true))
}

func TestHeavySelectsByTier(t *testing.T) {
	f, err := parser.ParseFile(token.NewFileSet(), "x_test.go", `package x

func TestPlain(t *testing.T)  { tier.Require(t, tier.Default) }
func TestInCI(t *testing.T)   { helper(t) }
func TestSeeds(t *testing.T)  { nativetest.Seeds(t) }
func TestShared(t *testing.T) { tier.Sample(t, names, 3) }
func TestRarely(t *testing.T) { tier.Includes(t, tier.All) }
func helper(t *testing.T)     { tier.Require(t, tier.CI) }
`, 0)
	require.NoError(t, err)
	files := []*ast.File{f}
	require.Empty(t, heavy(files, tier.Default))
	require.Equal(t, []string{"TestInCI", "TestRarely", "TestSeeds", "TestShared"}, heavy(files, tier.CI))
	require.Equal(t, []string{"TestInCI", "TestRarely", "TestSeeds", "TestShared"}, heavy(files, tier.All))
	require.Equal(t, []string{"TestInCI", "TestPlain", "TestRarely"}, long(files, false))
}
