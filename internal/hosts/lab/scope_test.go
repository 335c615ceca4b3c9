package lab

import (
	"go/parser"
	"go/token"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestLocalNamesDoNotBorrowFromTheTester(t *testing.T) {
	for text, borrows := range map[string]bool{
		"var a = config":                                      true,
		"type T struct{ config config }":                      true,
		"func f(config int, b config)":                        true,
		"func f() { config := config() }":                     true,
		"func f() { config = 1 }":                             true,
		"func f() { if config := 1; a {}; config() }":         true,
		"func f() { for config := range config {} }":          true,
		"func f(config int) {}; func g() { config() }":        true,
		"func f(g func(config int)) { config() }":             true,
		"type T struct{ config int }":                         false,
		"func (T) config() { a.config(T{config: 1}) }":        false,
		"func f(config int) { g(config) }":                    false,
		"var f = func() (config int) { return config }":       false,
		"func f() { config := 1; { g(config) } }":             false,
		"func f() { var config int; g(config) }":              false,
		"func f() { type config int; var a config }":          false,
		"func f() { for _, config := range a { g(config) } }": false,
		"func f() { config: for { break config } }":           false,
	} {
		syntax, err := parser.ParseFile(token.NewFileSet(), "", "package p;"+text, parser.SkipObjectResolution)
		require.NoError(t, err)
		used := map[string]bool{}
		noteUses(used, syntax)
		require.Equal(t, borrows, used["config"], text)
	}
}
