package full

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/cli/console"
	"raftsim/internal/hosts/native/nativetest"
	"raftsim/internal/util/tier"
)

// The tests in this file follow the advice of a user's first command, until there is a verdict.

// edited returns the text of a file, with pairs of old and new text replaced.
func edited(t *testing.T, path string, edits ...string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	require.NoError(t, err)
	for edit := range slices.Chunk(edits, 2) {
		require.Contains(t, string(text), edit[0])
	}
	return strings.NewReplacer(edits...).Replace(string(text))
}

func save(t *testing.T, path, text string) {
	t.Helper()
	require.NoError(t, os.WriteFile(path, []byte(text), 0o600))
}

// besideEditedTestRaft is like [besideTestRaft], with edits in one source file.
func besideEditedTestRaft(t *testing.T, name string, edits ...string) string {
	nativetest.Require(t)
	const source = "../../selftest/testraft"
	changes, dir := t.TempDir(), t.TempDir()
	save(t, filepath.Join(changes, name), edited(t, filepath.Join(source, name), edits...))
	nativetest.BuildVariant(t, filepath.Join(dir, "testraft"), source, changes)
	text, err := os.ReadFile(filepath.Join(source, "server.yaml"))
	require.NoError(t, err)
	t.Chdir(dir)
	return string(text)
}

// exitsWith runs a command line, and returns both of its outputs.
func exitsWith(t *testing.T, code int, line string) string {
	t.Helper()
	got := raftsim(t, strings.Fields(line)...)
	require.Equal(t, code, got.code, "%s\n%s%s", line, got.err, got.out)
	return got.err + got.out
}

func submatch(t *testing.T, pattern, text string) string {
	t.Helper()
	require.Regexp(t, pattern, text)
	return regexp.MustCompile(pattern).FindStringSubmatch(text)[1]
}

func TestFromARefusedGuessToAVerdict(t *testing.T) {
	tier.Require(t, tier.CI)
	file, _, _ := strings.Cut(besideEditedTestRaft(t, "rpc.go", `"PUT /kv/{key}", n.put)`,
		`"PUT /kv/{key}", func(w http.ResponseWriter, r *http.Request) {
			if r.Header.Get("X-Id") == "" {
				http.Error(w, "set X-Id", http.StatusBadRequest)
				return
			}
			n.put(w, r)
		})`), "client:")
	save(t, "server.yaml", file)
	first := exitsWith(t, console.ExitInconclusive, "run --server server.yaml")
	require.Contains(t, first, "PUT /kv/{key} is refused with HTTP 400: `set X-Id`")
	require.Contains(t, first, "--effort normal", "the long tests are left out")
	template := submatch(t, `add it to the server file:\n +(client: .*)\n\nINCONCLUSIVE: .*\n$`, first)

	client := strings.Replace(template, `"headers":{`, `"headers":{"X-Id":"1",`, 1)
	save(t, "server.yaml", file+client)
	second := exitsWith(t, console.ExitPass, "run --server server.yaml --effort quick")
	require.Contains(t, second, "client: GET /kv/{key} reads a key")
	require.Regexp(t, `are\s+linearizable`, second)
	require.NotContains(t, second, "complete this")
}

func TestStreamedRequestsReachAVerdict(t *testing.T) {
	tier.Require(t, tier.CI)
	nativetest.Require(t)
	inExample(t)
	const line = "run --compose compose.yaml --images images.tar cases/election --seed 1"
	save(t, "kv.proto", edited(t, "kv.proto", "rpc Put(", "rpc Put(stream ", "rpc Get(", "rpc Get(stream "))
	save(t, "compose.yaml", edited(t, "compose.yaml", "services:", `x-raftsim:
  wire: {proto: [kv.proto]}
services:`))
	guessed := exitsWith(t, console.ExitPass, line)
	require.Regexp(t, `client: \S*Put appends an entry`, guessed)
	require.Regexp(t, `client: \S*Get reads a key`, guessed)

	save(t, "compose.yaml", edited(t, "compose.yaml", "services:", `
  client: {grpc: {address: "{ip}:7000", write: {method: Put, request: {key: "{key}", value: "{value}"}}}}
services:`))
	require.Regexp(t, `are\s+linearizable`, exitsWith(t, console.ExitPass, line))
	save(t, "kv.proto", edited(t, "kv.proto", "returns (PutReply)", "returns (stream PutReply)"))
	require.Contains(t, exitsWith(t, console.ExitUsage, line), "streams its responses")
}

func TestUnusedServicesCanBeSkipped(t *testing.T) {
	tier.Require(t, tier.CI)
	nativetest.Require(t)
	inExample(t)
	const line = "run --compose compose.yaml --images images.tar cases/election --seed 1 "
	save(t, "compose.yaml", edited(t, "compose.yaml", "services:", `services:
  shop: {image: kv-example, environment: {NODE: shop}, depends_on: [alpha]}
  blog: {image: kv-example, environment: {NODE: blog}}`))
	first := exitsWith(t, console.ExitPass, line)
	require.Contains(t, first, "other services, which are not crashed: blog, shop")
	second := exitsWith(t, console.ExitPass, line+submatch(t, `add (--skip-services \S+) `, first))
	require.NotContains(t, second, "other services")
	require.NotContains(t, second, "--skip-services")
}

func TestProgramWithoutDiskPassesWithoutCrashes(t *testing.T) {
	tier.Require(t, tier.CI)
	file := besideEditedTestRaft(t, "storage.go",
		"func replaceFile(", "func replaceFile(string, any) error { return nil }\nfunc _(",
		"func syncDir(", "func syncDir(string) error { return nil }\nfunc _(")
	save(t, "server.yaml", strings.NewReplacer("election_timeout: 500ms..1s", "", // other timeouts would need a restart
		"-dir,", `-election-min, "{election_ms}ms", -election-max, "{election_max_ms}ms", -dir,`).Replace(file))
	first := strings.Join(strings.Fields(exitsWith(t, console.ExitViolation,
		"run --server server.yaml rules/durable-votes rules/durable-entries --seed 1")), " ")
	flags := submatch(t, `persist its state, or add (.*?) to run or fuzz`, first)
	exitsWith(t, console.ExitPass, "run --server server.yaml --effort quick "+flags)
	exitsWith(t, console.ExitPass, "fuzz --server server.yaml --count 2 "+flags)
}
