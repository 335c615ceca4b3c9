package server_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/hosts/native/nativetest"
	"raftsim/internal/hosts/server/project"
	"raftsim/internal/hosts/server/survey"
	"raftsim/internal/hosts/server/tap"
	"raftsim/internal/hosts/serverfile"
	"raftsim/internal/model/script"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/internal/util/tier"
)

// withCertificate puts a certificate that expires in a year beside a server file.
func withCertificate(t *testing.T, file string) string {
	t.Helper()
	nativetest.Require(t, "openssl", "version")
	cmd := exec.CommandContext(t.Context(), "openssl", strings.Fields("req -x509 -newkey ec -pkeyopt "+
		"ec_paramgen_curve:P-256 -nodes -days 365 -subj /O=test "+
		"-addext subjectAltName=IP:127.0.1.1,IP:127.0.1.2,IP:127.0.1.3 -keyout key.pem -out cert.pem")...)
	cmd.Dir = filepath.Dir(file)
	out, err := cmd.CombinedOutput()
	require.NoError(t, err, "%s", out)
	return file
}

func TestTLSOfGoPrograms(t *testing.T) {
	t.Parallel()
	file := build(t, "elector")
	text := strings.Replace(electorFile, "[./elector]", `[./elector, "-tls={here}"]`, 1)
	text += "election_timeout: 300ms..600ms\n"
	path := withCertificate(t, file(text))
	const scenario = `
duration: 1500ms
cluster: {nodes: 3}
expect: [{always: safety}]
`
	o := open(t, path)
	o.StopAt = 1400 * time.Millisecond // the end of a run depends on what it can check
	decoded := scenariotest.Play(t, scenario, o)
	require.Positive(t, decoded.Elections, "only the messages show the election")

	require.NoError(t, os.WriteFile(path, []byte(text+"wire: none\nlog: {leader: listening}\n"), 0o600))
	o.Subject = open(t, path).Subject
	require.Equal(t, decoded.Fingerprint, scenariotest.Play(t, scenario, o).Fingerprint)
}

// TestClientTLS requires a client certificate from the key-value client, etcd's own workload, member commands, actions
// and the digest.
func TestClientTLS(t *testing.T) {
	t.Parallel()
	tier.Require(t, tier.CI)
	nativetest.Require(t, "etcd", "--version")
	src, _ := serverfile.Builtin("etcd")
	text := strings.NewReplacer("http://{ip}:2379", "https://{ip}:2379",
		"  - etcd\n", "  - etcd\n  - --cert-file={here}/cert.pem\n  - --key-file={here}/key.pem\n"+
			"  - --trusted-ca-file={here}/cert.pem\n",
		"\nclient:\n", "\ndate: "+time.Now().AddDate(0, 0, 2).Format(time.DateOnly)+
			"\nclient:\n  tls: {ca: cert.pem, cert: cert.pem, key: key.pem}\n",
	).Replace(string(src))
	path := withCertificate(t, filepath.Join(t.TempDir(), "server.yaml"))
	require.NoError(t, os.WriteFile(path, []byte(text), 0o600))
	const scenario = `
duration: 2s
cluster: {nodes: 3}
clients: {count: 2, rate: 10/s}
timeline: [{at: 1s, run: defrag}, {at: 1500ms, transfer: follower}]
expect: [{history: linearizable}, {replicas: identical}]
`
	o := open(t, path)
	r := scenariotest.Play(t, scenario, o)
	requireExercised(t, r)
	require.Contains(t, r.Checked, script.API)
	require.Equal(t, r.Fingerprint, scenariotest.Play(t, scenario, o).Fingerprint)
}

// In opensslFile, n1 sends two lines to n2, and updates its key between them.
const opensslFile = `name: openssl
command:
  - /bin/sh
  - -c
  - |
    tls="-keylogfile keys.log -ciphersuites TLS_CHACHA20_POLY1305_SHA256"
    case {id} in
    1) sleep 1; (for line in "ask 3" K "ask 4" "what?"; do sleep 1; echo "$line"; done; sleep 99) |
         openssl s_client $tls -connect 127.0.1.2:7000;;
    2) sleep 99 | openssl s_server $tls -accept 7000 -cert {here}/cert.pem -key {here}/key.pem;;
    *) while sleep 0.1; do :; done;;
    esac
wire: {keylog: "{dir}/keys.log", decoder: lines.star}
`

const linesDecoder = `def decode(stream):
    words = stream.until("\n").split(" ")
    return {"type": "RequestVote", "term": int(words[1])}
`

func TestCaptureWithKeyLogAndDecoder(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	path := withCertificate(t, filepath.Join(dir, "server.yaml"))
	require.NoError(t, os.WriteFile(path, []byte(opensslFile), 0o600))
	require.NoError(t, os.WriteFile(filepath.Join(dir, "lines.star"), []byte(linesDecoder), 0o600))
	var out strings.Builder
	require.NoError(t, survey.Capture(t.Context(), path, &out, tap.CaptureOptions{
		Count: 10, Bytes: 16, Duration: 7 * time.Second,
	}))
	require.Regexp(t, `(?s)n1 to n2, port 7000.* 16 03 01 .*record: \{type: "RequestVote", term: 3\}.*`+
		`message: RequestVote term 4.*error: lines.star:3: list index 1 out of range`, out.String())
}

func TestDate(t *testing.T) {
	t.Parallel()
	const text = `name: dated
command: [/bin/sh, -c, "openssl verify -CAfile {here}/cert.pem {here}/cert.pem || exit 1; echo leads; sleep 999"]
log: {leader: leads}
wire: none
date: 2099-01-01
`
	path := withCertificate(t, filepath.Join(t.TempDir(), "server.yaml"))
	require.NoError(t, os.WriteFile(path, []byte(text), 0o600))
	_, err := project.Open(path)
	require.ErrorContains(t, err, "does not work at the simulated date, 2099-01-01, because")
	_, advice, found := strings.Cut(err.Error(), "add `")
	require.True(t, found, err)
	advice, _, _ = strings.Cut(advice, "`")
	require.NoError(t, os.WriteFile(path, []byte(strings.Replace(text, "date: 2099-01-01", advice, 1)), 0o600))
	open(t, path)

	require.NoError(t, os.WriteFile(path, []byte(strings.Replace(text, "echo leads", "exit 7", 1)), 0o600))
	_, err = project.Open(path)
	require.ErrorContains(t, err, "besides, the simulated date is 2099-01-01", "another date does not help")
}
