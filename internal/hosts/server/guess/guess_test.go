package guess_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/hosts/native/nativetest"
	"raftsim/internal/hosts/server/project"
	"raftsim/internal/model/capability"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/internal/util/tier"
	"raftsim/scenarios"
)

const (
	notesHead   = "name: notes\nsize: 3\nelection_timeout: 200ms..400ms\nskip_faults: [crash, stop]\n"
	notesClient = `client:
  http:
    write: {method: PUT, url: "http://{ip}:8000/kv/{key}", body: '{"value": "{value}"}'}
    read: {url: "http://{ip}:8000/kv/{key}", missing: 404, value: item.value}
`
	everyOperation = `
duration: 5s
cluster: {nodes: 3}
clients: {count: 2, rate: 20/s, keys: 2, mix: {get: 50%, put: 15%, append: 25%, delete: 10%}}
expect: [{always: safety}, {history: linearizable}]
`
	allOptional = capability.Deletes | capability.Appends | capability.Increments
	readWrite   = capability.Writes | capability.FreshReads
)

// notesFiles returns a function that writes a server file beside the program and the source of testdata/notes.
func notesFiles(t *testing.T) func(args, rest string) string {
	t.Helper()
	nativetest.Require(t)
	source, err := os.ReadFile("testdata/notes/main.go")
	require.NoError(t, err)
	return func(args, rest string) string {
		dir := t.TempDir()
		path, text := filepath.Join(dir, "notes.yaml"), notesHead+`command: [./notes, "{name}", `+args+"]\n"+rest
		nativetest.Build(t, filepath.Join(dir, "notes"), "./testdata/notes")
		require.NoError(t, os.WriteFile(path, []byte(text), 0o600))
		require.NoError(t, os.WriteFile(filepath.Join(dir, "main.go"), source, 0o600))
		return path
	}
}

func TestGuessedClients(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	file := notesFiles(t)
	for name, c := range map[string]struct {
		args, rest string
		have       capability.Capability
		summary    string
	}{
		"all of HTTP": {"http", "", readWrite | allOptional, "DELETE /kv/{key} as the delete; POST /counter/{key} as " +
			"the increment, read by GET /counter/{key}; POST /kv/{key}/append as the append"},
		"lines":                             {"line", "", readWrite | capability.Deletes, "the line DEL {key} as the delete"},
		"net/rpc":                           {"rpc", "", readWrite, "client: Store.Lookup reads a key"},
		"gob, spelled otherwise":            {"gob", "", readWrite | allOptional, `\"Op\":\"set\"`},
		"a key that selects logs":           {"boards", "", capability.Writes, "client: PUT /kv/0 appends an entry"},
		"a missing key resembles a refusal": {"rpc, terse", "", readWrite, "client: Store.Lookup reads a key"},
		"a missing key equals a refusal": {
			"rpc, terse, no-flag", "", capability.Writes | capability.Reads, "cannot be told from a missing key",
		},
		"local reads": {
			"line, local-get", "", capability.Writes | capability.Reads | capability.Deletes,
			"reads may be stale; assuming client: {\"reads\": \"stale\"}\nif the leader's reads are fresh, add `client: ",
		},
		"wrong effects": {
			"http, delete-clears-all, append-adds-comma", notesClient, readWrite | capability.Increments,
			"not using DELETE /kv/{key} as the delete: it is sent for",
		},
		"an append that changes its value": {
			"http, append-adds-comma", notesClient, readWrite | capability.Deletes | capability.Increments,
			"not using POST /kv/{key}/append as the append: it succeeds at n1, but",
		},
		"weaker than the described requests": {
			"http, local-count, local-delete", notesClient, readWrite | capability.Appends,
			"not using POST /counter/{key} as the increment",
		},
		"a guess ends the server": {"gob, strict", "", readWrite | capability.Deletes | capability.Appends, "append"},
		"unknown commands": {
			"odd-lines", "", 0, `client: {line: {address: "{ip}:8000", write: "COMMAND {key} {value}", ok: "^OK"}}`,
		},
		"no replication": {"http, no-replication", "", 0, "PUT /kv/{key} waits at the leader, which sends no entry"},
		"member changes": {"http, changes-members", "", 0, ""},
		"only a write":   {"json, hint", jsonWrite, readWrite | capability.Deletes, "client: GET /get reads a key"},
		"only a write, with guess: false": {
			"json, hint", jsonWrite + "client: {guess: false}", capability.Writes, "",
		},
		"client: none": {"http", "client: none", 0, ""},
		"guess: false": {"http", notesClient + "  guess: false", readWrite, ""},
	} {
		t.Run(name, func(t *testing.T) {
			under, summary, err := project.OpenContext(t.Context(), file(c.args, c.rest))
			require.NoError(t, err)
			require.Contains(t, strings.Join(summary, "\n"), c.summary)
			if c.have&allOptional == allOptional {
				require.NotContains(t, strings.Join(summary, "\n"), "not using", "a wrong guess is not worth a line")
			}
			require.Equal(t, c.have, under.Capabilities().Have&(readWrite|allOptional), summary)
			if c.have != 0 {
				r := scenariotest.Play(t, everyOperation, scenarios.Options{Subject: under})
				want := scenarios.Pass
				if c.have&capability.Reads == 0 { // the history cannot be checked
					want = scenarios.Inconclusive
				}
				require.Equal(t, want, r.Verdict, "%s\n%s", r.Line(), r.Stack)
				require.Greater(t, r.Ops, 2*r.OpsUnknown, "most requests are answered")
			}
		})
	}
}

func TestOnlyAFailedSearchForAWriteHasARemedy(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	file := notesFiles(t)
	for _, c := range []struct{ args, rest, want string }{
		{"http, no-replication", "", `"url":"http://{ip}:8000/kv/{key}"`},
		{"http, no-routes, strict-peers", "", "http://{ip}:8000/PATH"}, // not the peers' port, which refuses everything
		{"odd-lines, ticks", "", ""},
		{"http, no-routes, slow-ticks", "", ""},
		{"odd-lines", "client: none", ""},
	} {
		under, err := project.Open(file(c.args, c.rest))
		require.NoError(t, err)
		remedy := under.Capabilities().WriteRemedy
		require.Contains(t, remedy, c.want, c)
		require.Equal(t, c.want == "", remedy == "", c)
	}
}

func TestDeclaredOperationsAreTested(t *testing.T) {
	t.Parallel()
	file := notesFiles(t)
	for operation, want := range map[string]string{
		`delete: {url: "http://{ip}:8000/kv/{key}"}`: `the client's delete \(line 10\) does not work: it succeeds at ` +
			`n1, but k\d+ then holds "c2-\d+" instead of ""`,
		`increment: {method: POST, url: "http://{ip}:8000/counter/{key}"}`: `counter\d+ then holds "" instead of "1"`,
		`append: {url: "http://{ip}:8000/add/{key}", body: "{value}"}`:     `the client's append .* HTTP 404`,
	} {
		_, err := project.Open(file("http", notesClient+"    "+operation))
		require.Error(t, err, operation)
		require.Regexp(t, want, err.Error())
	}
}
