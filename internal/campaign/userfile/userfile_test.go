package userfile

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

var samples = map[string]Kind{
	"":                                   Unknown,
	"{:process 1, :type :invoke}":        Unknown,
	"0\t:invoke\t:read\tnil":             Unknown,
	`{"x":{"raftsim_fuzz":1}}`:           Unknown,
	`<?xml version="1"?><project>`:       Unknown,
	"\x7fELF123456789012\x02\x00":        Unknown,
	"\x7fELF123456789012\x04\x00":        Core,
	"# c\nname: x\nduraton: [":           Scenario,
	"command: x\n\"duration\": 1s":       Scenario,
	`{"duration":"1s","name":"x"}`:       Scenario,
	"name: kv\ncommand: [./kv]":          OtherYAML,
	"- check: progress\n  name: x":       OtherYAML,
	"raftsim trace 1\nduration: 1s":      Trace,
	`{"from":1, "raftsim_fuzz":`:         Results,
	`{"verdict":"","scenario":""}`:       Records,
	"<html><title>Home</title>":          OtherMarkup,
	"<html><title>x (y, seed 1)</title>": HTML,
	"TN:a_1\nSF:a.c\n":                   Coverage,
	"1.5µs n1 brk() = 0":                 SystemCalls,
}

func TestRecognize(t *testing.T) {
	for text, want := range samples {
		require.Equal(t, want, recognize([]byte(text)), text)
		require.Equal(t, want, recognize([]byte("\ufeff"+text)), text)
	}
}

// FuzzRecognize checks that no text makes a file with a scenario's key one that a search skips.
func FuzzRecognize(f *testing.F) {
	for text := range samples {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		recognize([]byte(text))
		require.NotEqual(t, OtherYAML, recognize([]byte(" "+text+"\nduration: 1s\n")))
	})
}

func TestScenarios(t *testing.T) {
	t.Chdir(t.TempDir())
	const valid, server = "name: x\nduration: 1s\n", "command: [x]\n"
	for name, text := range map[string]string{
		"a.yaml": valid, "b/c/d.YML": valid, "b/typo.yaml": "name: x\n", "b/server.yaml": server, "top.yaml": server,
		".valid.yaml": valid, ".editor.yaml": "tabs: 4\n", "known.yaml": "[]", "old.yaml": valid, NotRun: "old.yaml\n",
	} {
		require.NoError(t, os.MkdirAll(filepath.Dir(name), 0o777))
		require.NoError(t, os.WriteFile(name, []byte(text), 0o666))
	}
	require.NoError(t, os.Symlink("..", "b/loop"))
	require.NoError(t, os.Symlink("b/c", "latest"))
	found, err := Scenarios(".", "./known.yaml")
	require.NoError(t, err)
	require.Equal(t, Found{
		Paths:  []string{".valid.yaml", "a.yaml", "b/c/d.YML", "b/typo.yaml", "top.yaml"},
		Notes:  []string{"skipped b/server.yaml, which is a configuration file"},
		Others: "skipped 1 other file in .: .editor.yaml",
	}, found)
}
