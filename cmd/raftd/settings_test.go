package main

import (
	"encoding/binary"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/spf13/cobra"
	"github.com/stretchr/testify/require"
)

// settledWith has a serve command settle its flags, and returns it.
func settledWith(t *testing.T, env []string, args ...string) (*cobra.Command, error) {
	t.Helper()
	root := newRoot(streams{env: env})
	cmd, rest, err := root.Find(append([]string{"serve"}, args...))
	require.NoError(t, err)
	require.NoError(t, cmd.ParseFlags(rest))
	return cmd, settle(cmd, env)
}

// Flags, environment and file say the same things with the same names; the first that says something counts.
func TestWhereSettingsComeFrom(t *testing.T) {
	file := write(t, "n1.yaml", `
# who it is
id: n1
data: from-file
listen: from-file
peers:
  n1: 127.0.0.1:7101
  n2: 127.0.0.1:7102
snapshot-every: 5
insecure: true
endpoints: [a:1, b:2]   # is for clients
`)
	env := []string{"RAFTD_LISTEN=from-environment", "RAFTD_DATA=from-environment", "RAFTD_CONFIG=" + file, "RAFTD_ELECTION_TIMEOUT=1s..2s", "HOME=x"}
	cmd, err := settledWith(t, env, "--data", "from-flag")
	require.NoError(t, err)
	for name, want := range map[string]string{
		"id": "n1", "data": "from-flag", "listen": "from-environment", "election-timeout": "1s..2s", "insecure": "true",
		"peers": "n1=127.0.0.1:7101,n2=127.0.0.1:7102", "snapshot-every": "5", "heartbeat": "100ms",
	} {
		require.Equal(t, want, cmd.Flags().Lookup(name).Value.String(), name)
	}
}

func TestWrongSettings(t *testing.T) {
	t.Setenv("HOME", "/home/somebody")
	for text, says := range map[string]string{
		"lisen: x":              `n.yaml:1:1: unknown setting "lisen"`,
		"snapshot_every: 1":     `unknown setting "snapshot_every"; did you mean snapshot-every?`,
		"id: n1\nid: n2":        "n.yaml:2:5: id: duplicate setting",
		"heartbeat: often":      "n.yaml:1:12: heartbeat: want a time such as 150ms or 2s",
		"peers: {n1: [a, b]}":   "n.yaml:1:8: peers: want a mapping of names to scalars",
		"peers: {n1: a, x: b}":  `peers: invalid node name "x"`,
		"data: [[a]]":           "data: want a list of scalars",
		"- id: n1":              "want lines such as data: /var/lib/raftd",
		"just words":            "want lines such as data: /var/lib/raftd",
		"id: [":                 "n.yaml",
		"config: other.yaml":    `unknown setting "config"`,
		"id: n1\nheartbeat: xs": "n.yaml:2:12: heartbeat: want a time",

		"id: n1\n---\nid: n2":        "n.yaml:2:1: a second document starts",
		"data: ~/x":                  "n.yaml:1:7: data: ~ is only expanded by a shell: write /home/somebody/x",
		"snapshot-every: 0100":       "snapshot-every: want a whole number without a leading 0",
		"metrics: ~":                 "metrics: ~ is not a value: set one, or remove the line",
		"peers: {n1: null}":          "peers: null is not a value",
		"data: &a x\ncluster: *a":    "data: YAML anchors and tags are not",
		"data: !!str x":              "data: YAML anchors and tags are not",
		"data: a\x00b":               "n.yaml:1:8: control character 0x00",
		"id: n1\ndata: a\xffb":       "n.yaml:2:8: byte 0xff is not UTF-8",
		strings.Repeat("#", 4<<20+1): "larger than 4 MiB",
		"data: " + strings.Repeat("[", 99) + strings.Repeat("]", 99): "want a list of scalars",
	} {
		_, err := settledWith(t, []string{"RAFTD_CONFIG=" + write(t, "n.yaml", text)})
		require.ErrorContains(t, err, says, text)
	}
	_, err := settledWith(t, []string{"RAFTD_HEARTBEAT=often", "RAFTD_INSECURE=perhaps"})
	require.ErrorContains(t, err, "RAFTD_HEARTBEAT=often: want a time such as 150ms or 2s")
	require.ErrorContains(t, err, "RAFTD_INSECURE=perhaps: must be true or false")
	_, err = settledWith(t, []string{"RAFTD_CONFIG=" + write(t, "n.yaml", "")})
	require.NoError(t, err, "an empty file says nothing")
}

// A file is read as editors save it: with a byte-order mark, in UTF-16, with the line ends of Windows.
func TestSettingsAsEditorsSaveThem(t *testing.T) {
	const text = "id: n1\r\ndata: /bücher\r\nmetrics:\r\nsnapshot-every: 1_000\r\n"
	for what, saved := range map[string]string{
		"UTF-8": text, "with a mark": "\ufeff" + text,
		"UTF-16LE": utf16Of(binary.LittleEndian, text), "UTF-16BE": utf16Of(binary.BigEndian, text),
	} {
		cmd, err := settledWith(t, []string{"RAFTD_CONFIG=" + write(t, "n.yaml", saved)})
		require.NoError(t, err, what)
		require.Equal(t, "/bücher", cmd.Flags().Lookup("data").Value.String(), what)
		require.Equal(t, "1000", cmd.Flags().Lookup("snapshot-every").Value.String(), what)
	}
}

func utf16Of(order binary.AppendByteOrder, text string) string {
	var b []byte
	for _, c := range utf16.Encode([]rune("\ufeff" + text)) {
		b = order.AppendUint16(b, c)
	}
	return string(b)
}

// No variable and no flag means something else than it says either.
func TestWhatAShellWouldHaveMade(t *testing.T) {
	t.Setenv("HOME", "/home/somebody")
	_, err := settledWith(t, []string{"RAFTD_DATA=~/x"})
	require.ErrorContains(t, err, "RAFTD_DATA=~/x: ~ is only expanded by a shell")
	for what, says := range map[string]string{
		"~":   "--data ~: ~ is only expanded by a shell: write /home/somebody",
		"~/x": "--data ~/x: ~ is only expanded by a shell: write /home/somebody/x",
		"~other/x": "--data ~other/x: ~other is only expanded by a shell: write the full path, " +
			"or ./~other/x for a literal name",
		"$HOME/x": "--data $HOME/x: $HOME is only expanded by a shell: write the full path, or ./$HOME/x for a literal name",
	} {
		for _, command := range []string{"serve", "recover"} {
			got := raftd(t, command, "--data="+what)
			require.Equal(t, exitUsage, got.code)
			require.Contains(t, got.err, says)
		}
	}
	got := raftd(t, "serve", "--max-requests", "0100")
	require.Equal(t, exitUsage, got.code)
	require.Contains(t, got.err, "--max-requests 0100: want a whole number without a leading 0")
}

// Whatever a file holds, reading it ends with settings or with an error that says where.
func FuzzSettings(f *testing.F) {
	for _, text := range []string{"id: n1", "peers: {n1: a, n2: b}", "a: &a [*a]", "---\n---", "\xff\xfea\x00", "? [a]\n: b", "<<: {id: n1}"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		path := filepath.Join(t.TempDir(), "n.yaml")
		require.NoError(t, os.WriteFile(path, []byte(text), 0o600))
		_, err := settledWith(t, []string{"RAFTD_CONFIG=" + path})
		if err != nil {
			require.Contains(t, err.Error(), "n.yaml")
		}
	})
}

// Every flag of every command that takes settings has a variable of its own.
func TestVariables(t *testing.T) {
	names := allSettings(newRoot(streams{}))
	require.Contains(t, names, "election-timeout")
	require.Contains(t, names, "endpoints")
	require.Equal(t, "RAFTD_ELECTION_TIMEOUT", variable("election-timeout"))
	for _, n := range names {
		require.Equal(t, n, strings.ToLower(n))
		require.NotContains(t, n, "_")
	}
}
