package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"testing"

	"github.com/stretchr/testify/require"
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
