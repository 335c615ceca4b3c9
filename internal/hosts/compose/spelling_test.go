package compose

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestMisspelledKeys(t *testing.T) {
	for _, c := range []struct{ text, want string }{
		{"services:\n  a:\n    image: x\n    enviroment: {A: b}",
			`4:5: unknown key "enviroment"; did you mean "environment"?`},
		{"services: {a: {image: x}}\nvolums: {}", `2:1: unknown key "volums"; did you mean "volumes"?`},
		{"services: {a: {image: x, ports: [{\ntraget: 1}]}}", `2:1: unknown key "traget"; did you mean "target"?`},
		{"x-a: &a\n  imgae: x\nservices: {a: {<<: [*a]}}", `2:3: unknown key "imgae"; did you mean "image"?`},
	} {
		inProject(t, "compose.yaml", c.text)
		_, err := Load(t.Context(), Options{Files: []string{"compose.yaml"}})
		require.ErrorContains(t, err, "compose.yaml:"+c.want)
	}
}

func TestValidKeysAreNotReported(t *testing.T) {
	s, err := parseSource("compose.yaml", []byte(fullProject))
	require.NoError(t, err)
	require.NoError(t, (&Project{sources: []source{s}}).unknownKeys())
}
