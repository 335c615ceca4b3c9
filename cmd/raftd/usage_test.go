package main

import (
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// A wrong command line is told in one line that says what to do, on stderr, with exit code 2, and nothing is done.
func TestWrongCommandLines(t *testing.T) {
	for line, says := range map[string]string{
		"srve":                         `unknown command "raftd srve"; did you mean raftd serve?`,
		"frobnicate":                   `unknown command "raftd frobnicate"; see raftd --help`,
		"--nope":                       "unknown flag --nope; see raftd --help",
		"member frob":                  `unknown command "raftd member frob"; see raftd member --help`,
		"help frobnicate":              `unknown command "raftd frobnicate"; see raftd --help`,
		"get":                          "raftd get takes 1 argument(s), KEY, but got 0",
		"put a":                        "raftd put takes 2 argument(s), KEY VALUE, but got 1",
		"status now":                   `raftd status takes no arguments, but got "now"`,
		"get k --timout 1s":            "unknown flag --timout; did you mean --timeout?",
		"get k --timeout soon":         "--timeout soon: want a time such as 150ms or 2s",
		"get k --timeout 0s":           "--timeout 0s: want a duration such as 5s",
		"get k --json=maybe":           "--json maybe: must be true or false",
		"get k --tls-ca ca.crt":        "TLS needs three files: --tls-ca, --tls-cert and --tls-key",
		"member add":                   "raftd member add needs at least one node name",
		"member add x=host:1":          `invalid node name "x": want n1, n2 and so on`,
		"member add n4=":               `"n4=": want n4=host:port`,
		"member add n4=host":           `"n4=host": invalid address for node n4: want host:port`,
		"member add n4=:0":             `"n4=:0": invalid address for node n4: invalid host`,
		"member add n4=a:1 n4=b:1":     "node n4 is named twice",
		"member add n4 --instead-of x": `invalid node name "x"`,
		"member add n4 --learner --instead-of n1":     "--learner cannot be combined with --instead-of",
		"get k --endpoints http://a:1":                `invalid endpoint "http://a:1": want host:port`,
		"get k --endpoints a:1,b":                     `invalid endpoint "b": want host:port`,
		"member demote n1=a:1":                        `invalid node name`,
		"member demote n1 n1":                         "node n1 is named twice",
		"member remove n0":                            `invalid node name "n0"`,
		"transfer n1 n2":                              "raftd transfer takes one node, got 2",
		"certs --days 0":                              "--days 0: want 1 to 3650",
		"certs --clients ../x":                        "--clients ../x: want plain names",
		"serve now":                                   `raftd serve takes no arguments, but got "now"`,
		"serve":                                       "--id is required, for example --id n1",
		"serve --id n1":                               "--data is required",
		"serve --id x":                                `--id x: invalid node name "x"`,
		"serve --peers n1":                            `--peers n1: "n1": want n1=host:port`,
		"serve --peers n1=a:1,n1=b:1":                 "node n1 is named twice",
		"serve --id n1 --data d --peers n1=127.0.0.1": `node n1 has an invalid address "127.0.0.1": want host:port`,
		"serve --id n1 --data d --peers n1=127.0.0.1:99999": `"99999" is not ` +
			`a port from 0 to 65535`,
		"serve --id n1 --data d --peers n2=127.0.0.1:1": "node n1 is not among the peers [n2]",
		"serve --id n1 --data d --peers n1=127.0.0.1:1 --tls-ca ca.crt": "TLS needs three files: --tls-ca, " +
			"--tls-cert and --tls-key",
		"serve --id n1 --data d --join --peers n2=a:1 --insecure --listen :1": "set --advertise",
		"serve --id n1 --data d --join": "--join needs " +
			"at least one other node in --peers",
		"serve --id n1 --data d --peers n1=127.0.0.1:1 --listen 0.0.0.0:1": `without TLS a node listens on ` +
			`loopback only, not on "0.0.0.0:1"`,
		"serve --id n1 --data d --peers n1=127.0.0.1:1 --listen :1": `without TLS a node listens on ` +
			`loopback only, not on ":1"`,
		"serve --id n1 --data d --peers n1=127.0.0.1:1 --listen x": `cannot listen on "x": want host:port`,
		"serve --id n1 --data d --peers n1=127.0.0.1:1 --election-timeout x": "--election-timeout x: " +
			"want a range such as 500ms..1s",
		"serve --id n1 --data d --peers n1=127.0.0.1:1 --election-timeout 2s..1s": "timeouts must be positive",
		"serve --id n1 --data d --peers n1=127.0.0.1:1 --heartbeat 2s": "must be " +
			"shorter than the election timeout",
		"serve --id n1 --data d --peers n1=127.0.0.1:1 --snapshot-every -1": "entry counts " +
			"cannot be negative",
		"serve --id n1 --data d --peers n1=127.0.0.1:1 --snapshot-every many": "--snapshot-every many: want a whole number",
		"serve --id n1 --data d --peers n1=127.0.0.1:1 --log-format xml":      "--log-format xml: want text or json",
		"serve --id n1 --data d --peers n1=127.0.0.1:1 --log-level loud": "--log-level loud: want debug, info, " +
			"warn or error",
		"serve --id n1 --data d --peers n1=127.0.0.1:1 --max-connections -1": "limits must be positive",
		"serve --id n1 --data d --peers n1=127.0.0.1:1 --test-options wait=on": "test options " +
			"require --test-control",
		"serve --test-options wait=yes":          "--test-options wait=yes: wait=yes: want on or off",
		"serve --test-options reads=fast":        "reads=fast: want log or index",
		"serve --test-options max-inflight=many": "max-inflight=many: want a whole number",
		"serve --test-options segment-bytes=-1":  "segment-bytes=-1: want a whole number",
		"serve --test-options frob":              `unknown test option "frob"`,
		"serve --id n1 --data d --peers n1=127.0.0.1:1 --config /nowhere": "cannot read the settings: " +
			"open /nowhere",
		"serve --id n1 --data d --peers n1=127.0.0.1:1 --cluster " + strings.Repeat("x", 65): "the cluster name has 65 bytes",
	} {
		got := raftd(t, strings.Fields(line)...)
		require.Equal(t, exitUsage, got.code, "%s: %s", line, got.err)
		require.Contains(t, got.err, says, line)
		require.Empty(t, got.out, line)
		require.Equal(t, 1, strings.Count(got.err, "\n"), "%s: %s", line, got.err)
	}
	require.NoDirExists(t, "d")
}

// What the disk or the network makes impossible is told in one line, too, with exit code 1.
func TestNodesThatCannotStart(t *testing.T) {
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer taken.Close()
	serve := func(data string, more ...string) said {
		return raftd(t, append([]string{"serve", "--id", "n1", "--data", data, "--listen", "127.0.0.1:0", "--peers", "n1=127.0.0.1:1"}, more...)...)
	}
	refuses := func(got said, says string) {
		t.Helper()
		require.Equal(t, exitFailed, got.code, got.err)
		require.Contains(t, got.err, says)
		require.Equal(t, 1, strings.Count(got.err, "\n"), got.err)
	}
	refuses(serve(t.TempDir(), "--listen", taken.Addr().String()),
		"cannot listen on "+taken.Addr().String()+"; change --listen, or stop the process")
	refuses(serve(t.TempDir(), "--metrics", taken.Addr().String()), "cannot serve metrics on "+taken.Addr().String())

	dir := t.TempDir()
	data := filepath.Join(dir, "data")
	n := startNode(t, "--id", "n1", "--data", data, "--listen", "127.0.0.1:0", "--peers", "n1=127.0.0.1:1")
	n.says(t, "Node n1 becomes leader")
	refuses(serve(data), "is in use by another process")
	n.kill()

	refuses(serve(data, "--id", "n2", "--peers", "n2=127.0.0.1:1"), "belongs to node n1, not n2: change --data or --id")
	refuses(serve(data, "--cluster", "other"), `belongs to cluster "raftd", not "other": change --data or --cluster`)

	segment := filepath.Join(data, "log", "00000000000000000001.wal")
	log, err := os.ReadFile(segment)
	require.NoError(t, err)
	for k := range log[:60] {
		log[k] ^= 0xff
	}
	require.NoError(t, os.WriteFile(segment, log, 0o600))
	refuses(serve(data), "00000000000000000001.wal is corrupt at byte 0")

	require.NoError(t, os.Remove(filepath.Join(data, "node.json")))
	refuses(serve(data), "has a log but no node.json")
	refuses(serve(filepath.Join(segment, "below")), "cannot create the data directory")
}

// Who has not said where the cluster is, and finds none, is told how to.
func TestWhereTheNodesAreIsAskedFor(t *testing.T) {
	t.Parallel()
	const asks = "; set the node addresses with --endpoints or RAFTD_ENDPOINTS\n"
	l, err := net.Listen("tcp", "127.0.0.1:7100")
	if err != nil {
		t.Skipf("skipped: somebody else listens where a client looks first: %v", err)
	}
	l.Close()
	for _, line := range []string{"get k --timeout 1s", "status --timeout 1s", "health --timeout 1s"} {
		got := raftd(t, strings.Fields(line)...)
		require.Equal(t, exitFailed, got.code, line)
		require.Contains(t, got.err, asks, line)
		got = raftd(t, append(strings.Fields(line), "--endpoints", "127.0.0.1:1")...)
		require.Equal(t, exitFailed, got.code, line)
		require.NotContains(t, got.err, asks, line)
	}
}

func TestHelpOfEveryCommand(t *testing.T) {
	for _, line := range []string{"", "serve", "get", "put", "append", "cas", "delete", "status", "member", "member add", "member promote",
		"member demote", "member remove", "transfer", "snapshot", "health", "recover", "certs", "completion"} {
		got := raftd(t, append([]string{"help"}, strings.Fields(line)...)...)
		require.Zero(t, got.code, line)
		require.Contains(t, got.out, "Usage:\n  raftd", line)
		require.Empty(t, got.err, line)
	}
}
