package compose

import (
	"os"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/hosts/serverfile"
)

func TestPrintedFileRefersToVariables(t *testing.T) {
	inProject(t, "compose.yaml", `services:
  a:
    image: x
    command: --token=${TEST_TOKEN} --level ${TEST_LEVEL:-info} "{variable LITERAL}"
    environment: [TEST_PASSED, "URL=db://me:${TEST_PASSWORD}@db", SHADOWED=own]
    env_file: [a.env, {path: absent.env, required: false}]
    ports: ["${TEST_PORT}:7000"]
    secrets: [key]
  b: {image: x, command: "serve ${TEST_WORDS}", env_file: b.env}
secrets: {key: {environment: TEST_KEY}}
x-raftsim: {client: {http: {write: {url: "http://{ip}:1/{key}", body: "{value}", headers: {Auth: "${TEST_TOKEN}"}}}}}
`, ".env", "TEST_PASSWORD=secret-{id}\nTEST_PORT=8000\nTEST_WORDS=two words\n",
		"a.env", "NODE=secret-a-${TEST_PASSWORD}\nSHADOWED=secret-unused\n", "b.env", "NODE=secret-b\n")
	t.Setenv("TEST_TOKEN", "secret-token")
	t.Setenv("TEST_PASSED", "secret-passed")
	t.Setenv("TEST_KEY", "secret-key\nof two lines")
	p := mustLoad(t, Options{})
	text, err := p.PrintedFile(t.Context(), Plan{Nodes: singles([]string{"a", "b"})})
	require.NoError(t, err)
	require.NotContains(t, string(text), "secret-")
	require.Contains(t, string(text), `URL: "db://me:{variable TEST_PASSWORD}@db"`)
	require.Contains(t, string(text), `NODE: "{variable NODE in ./b.env}"`)
	require.Equal(t, []string{
		"this file has the values of these variables, where it cannot refer to them: TEST_PORT, TEST_WORDS",
	}, p.Notes)

	printed, err := serverfile.Parse("printed.yaml", text)
	require.NoError(t, err)
	direct := derive(t, p, "a", "b")
	settings := func(f *serverfile.File, name string) []string {
		h := f.Layout.Named(name)
		all := serverfile.ExpandAll(h.Command, h.Identity())
		for _, g := range h.Files {
			all = append(all, g.Text.Expand(h.Identity()))
		}
		return append(all, envOf(h, "TEST_PASSED"), envOf(h, "URL"), envOf(h, "NODE"), envOf(h, "SHADOWED"),
			f.Client.HTTP.Write.Headers["Auth"].Text)
	}
	require.Equal(t, []string{
		"/store", "--token=secret-token", "--level", "info", "{variable LITERAL}", "secret-key\nof two lines",
		"secret-passed", "db://me:secret-{id}@db", "secret-a-secret-{id}", "own", "secret-token",
	}, settings(printed, "a"))
	require.Equal(t, settings(direct, "a"), settings(printed, "a"))
	require.Equal(t, settings(direct, "b"), settings(printed, "b"))
	require.Contains(t, printed.Variables, "secret-token", "the subject's version covers the values")

	require.NoError(t, os.Unsetenv("TEST_TOKEN"))
	_, err = serverfile.Parse("printed.yaml", text)
	require.ErrorContains(t, err, "the variable TEST_TOKEN is not set; export it")
}

func TestComposeFileVariable(t *testing.T) {
	inProject(t, "compose.yaml", "services: {a: {image: x}}", ".env", "COMPOSE_FILE=deploy/main.yaml\nOUTER=outer\n",
		"deploy/main.yaml", "services: {b: {image: x, environment: {V: $OUTER $INNER}}}",
		"deploy/.env", "OUTER=hidden\nINNER=inner\n")
	require.Equal(t, "outer inner", envOf(derive(t, mustLoad(t, Options{Files: []string{"."}}), "b").Layout.Main(1), "V"))
	require.Equal(t, []string{
		"COMPOSE_FILE (deploy/main.yaml) is ignored, as with docker compose -f; to use it, pass --compose .",
	}, mustLoad(t, Options{}).Notes)

	t.Setenv("COMPOSE_FILE", ".")
	_, err := Load(t.Context(), Options{Files: []string{"."}})
	require.ErrorContains(t, err, "COMPOSE_FILE is .: . is not a compose file")
}

func TestPrintedFileRefersToVariablesOfIncludes(t *testing.T) {
	inProject(t, "compose.yaml", "include: [db/compose.yaml, {path: web/compose.yaml, env_file: web.env}]",
		"db/compose.yaml", `include: ["${TEST_DIR}/compose.yaml"]
services: {a: {image: x, environment: [TEST_PASSED, "V=db:${TEST_PASSWORD}"], ports: ["${TEST_PORT}:1"], secrets: [k]}}
secrets: {k: {environment: TEST_KEY}}`,
		"db/.env", "TEST_PASSWORD=secret-db\nTEST_PASSED=secret-passed\nTEST_PORT=80\nTEST_DIR=in\nTEST_KEY=secret-key",
		"db/in/compose.yaml", "services: {c: {image: x, environment: {V: $TEST_INNER}}}",
		"db/in/.env", "TEST_INNER=secret-inner",
		"web/compose.yaml", "services: {b: {image: x, environment: {V: $TEST_PASSWORD}}}",
		"web.env", "TEST_PASSWORD=secret-web")
	p := mustLoad(t, Options{})
	text, err := p.PrintedFile(t.Context(), Plan{Nodes: singles([]string{"a", "b", "c"})})
	require.NoError(t, err)
	require.NotContains(t, string(text), "secret-")
	require.Equal(t, []string{
		"this file has the values of these variables, where it cannot refer to them: TEST_DIR, TEST_PORT",
	}, p.Notes)
	require.Contains(t, string(text), "{variable TEST_KEY in ./db/.env}")
	printed, err := serverfile.Parse("printed.yaml", text)
	require.NoError(t, err)
	for name, want := range map[string]string{"a": "db:secret-db", "b": "secret-web", "c": "secret-inner"} {
		require.Equal(t, want, envOf(printed.Layout.Named(name), "V"))
	}
}
