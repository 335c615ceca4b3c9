package full

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/hosts/native/nativetest"
	"raftsim/internal/util/tier"
)

func writeScript(t *testing.T, text string) string {
	t.Helper()
	name := filepath.Join(t.TempDir(), "script")
	require.NoError(t, os.WriteFile(name, []byte(text), 0o700))
	return name
}

func TestExecAssertionRoutes(t *testing.T) {
	tier.Require(t, tier.CI)
	nativetest.Require(t, "/usr/bin/python3", "-c", "import ctypes")
	t.Setenv("ANTITHESIS_SDK_LOCAL_OUTPUT", "/tmp/elsewhere")
	script := writeScript(t, `#!/usr/bin/python3
import ctypes, json, os
def line(message, condition): return json.dumps({"antithesis_assert": {"message": message, "condition": condition}})
lib = ctypes.CDLL("/usr/lib/libvoidstar.so")
lib.fuzz_get_random.restype = ctypes.c_uint64
first, second = lib.fuzz_get_random(), lib.fuzz_get_random()
print(first)
data = line("library", first != second and first % 2 == 0).encode()
lib.fuzz_json_data(data + b"beyond the size", ctypes.c_size_t(len(data)))
lib.fuzz_flush()
assert lib.init_coverage_module(1, b"") == 0 and lib.notify_coverage(1) == 0
print(line("directory", True), file=open(os.environ["ANTITHESIS_OUTPUT_DIR"] + "/sdk.jsonl", "a"))
print(line("truncated file", True), file=open(os.environ["ANTITHESIS_SDK_LOCAL_OUTPUT"], "w"))
`)
	got := raftsim(t, "exec", "--seeds", "1..20", script)
	require.Equal(t, 1, got.code, got.err)
	require.Regexp(t, `failed +always "library", in \d+ of 20 runs`, got.err, "the seed decides the random numbers")
	require.Regexp(t, `held +always "directory", in 20 runs\n +held +always "truncated file", in 20 runs`, got.err)
	require.Contains(t, got.err, `The assertion "library" failed with seed`)
	require.NotContains(t, got.err, "does not repeat")
}

func TestExecAssertionFlood(t *testing.T) {
	nativetest.Require(t)
	got := raftsim(t, "exec", writeScript(t, "#!/bin/sh\nyes '{}' > $ANTITHESIS_OUTPUT_DIR/sdk.jsonl\n"))
	require.Equal(t, 3, got.code, got.err)
	require.Contains(t, got.err, "more than 200000 lines of assertion output")
}

func TestExecAssertionInWASI(t *testing.T) {
	tier.Require(t, tier.CI) // it compiles the standard library for WASI
	dir := t.TempDir()
	source, program := filepath.Join(dir, "main.go"), filepath.Join(dir, "main.wasm")
	require.NoError(t, os.WriteFile(source, []byte(`package main
import "os"
func main() { os.WriteFile(os.Getenv("ANTITHESIS_SDK_LOCAL_OUTPUT"), []byte(os.Args[1]), 0o666) }
`), 0o600))
	t.Setenv("GOOS", "wasip1")
	t.Setenv("GOARCH", "wasm")
	nativetest.Go(t, "build", "-trimpath", "-o", program, source)
	require.Zero(t, raftsim(t, "exec", program, `{"antithesis_assert": {"message": "m", "condition": true}}`).code)
	got := raftsim(t, "exec", program, `{"antithesis_assert": {"message": "m", "condition": false}}`)
	require.Equal(t, 1, got.code, got.err)
	require.Contains(t, got.err, `assertion failed: always "m" is false`)
	require.Equal(t, 3, raftsim(t, "exec", program, "ok").code)
}
