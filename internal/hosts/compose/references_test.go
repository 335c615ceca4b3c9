package compose

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestErrorsInReferencedFiles(t *testing.T) {
	t.Setenv("PART", "part")
	for route, main := range map[string]string{
		"include":           "include: [sub/part.yaml]",
		"include of a list": "include: [{path: [sub/empty.yaml, 'sub/${PART}.yaml']}]",
		"nested include":    "include: [sub/includes.yaml]",
		"project directory": "include: [{path: includes.yaml, project_directory: sub}]",
		"extends":           "services: {b: {extends: {file: sub/part.yaml, service: a}}}",
		"nested extends":    "services: {b: {extends: {file: sub/extends.yaml, service: c}}}",
		"included extends":  "include: [sub/extends.yaml]",
	} {
		for line, want := range map[string]string{
			"enviroment: {A: b}": `sub/part.yaml:4:5: unknown key "enviroment"; did you mean "environment"?`,
			"pid: host":          `sub/part.yaml:4:5: services.`,
			"user: a: b":         `sub/part.yaml:4:12: YAML: `,
		} {
			t.Run(route, func(t *testing.T) {
				inProject(t, "compose.yaml", main, "sub/part.yaml", "services:\n  a:\n    image: x\n    "+line,
					"sub/empty.yaml", "services: {}", "includes.yaml", "include: [part.yaml]",
					"sub/includes.yaml", "include: [part.yaml]",
					"sub/extends.yaml", "services: {c: {extends: d}, d: {extends: {file: part.yaml, service: a}}}")
				_, err := Load(t.Context(), Options{Files: []string{"compose.yaml"}})
				require.ErrorContains(t, err, want)
			})
		}
	}
}

func TestCyclesAndUnusedServicesHideNoError(t *testing.T) {
	for main, want := range map[string]string{
		"include: [compose.yaml]":                                    "include cycle",
		"services: {a: {extends: b}, b: {extends: a}}":               "Circular reference",
		"services: {a: {extends: {file: base.yaml, service: none}}}": `service "none" not found`,
	} {
		inProject(t, "compose.yaml", main, "base.yaml", "services: {unused: {imgae: x}}")
		_, err := Load(t.Context(), Options{Files: []string{"compose.yaml"}})
		require.ErrorContains(t, err, want)
	}
}

func TestReferencedFiles(t *testing.T) {
	inProject(t, "compose.yaml", "include: [part.yaml]\nservices: {b: {extends: {file: base.yaml, service: a}}}",
		"part.yaml", "services: {a: {image: x}}\nx-raftsim: {client: none}", "base.yaml", "services: {a: {image: x}}")
	p, err := Load(t.Context(), Options{Files: []string{"compose.yaml"}})
	require.NoError(t, err)
	require.Subset(t, p.Inputs(), []string{"compose.yaml", "part.yaml", "base.yaml"})
	require.False(t, p.Sets("client"))
	require.Equal(t, []string{
		"part.yaml is included, so its top-level x-raftsim is ignored; move that to compose.yaml",
	}, p.Notes)
}
