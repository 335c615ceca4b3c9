package main_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/engine/verdict"
	"raftsim/internal/model/capability"
	"raftsim/internal/util/tier"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
	"raftsim/scenarios/subject/server"
)

// openProtobuf opens the server with protobuf over HTTP. Its .proto file lacks the text omitted.
func openProtobuf(t *testing.T, lines, omitted string, flags ...string) *subject.Subject {
	t.Helper()
	file := buildServer(t)
	text, err := os.ReadFile(file)
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(file, append(text, lines...), 0o600))
	proto, err := os.ReadFile("testdata/peers.proto")
	require.NoError(t, err)
	described := strings.Replace(string(proto), omitted, "", 1)
	require.NoError(t, os.WriteFile(filepath.Join(filepath.Dir(file), "peers.proto"), []byte(described), 0o600))
	under, err := server.Open(file, append([]string{"-protobuf=application/x-protobuf"}, flags...)...)
	require.NoError(t, err)
	return under
}

func TestProtobufDoesNotDependOnURLs(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	for name, c := range map[string]struct{ flag, lines string }{
		"pre-votes reuse a message":  {"-quirk=prevote", ""},
		"heartbeats reuse a message": {"-paths=heartbeat=/heartbeat", ""},
		"content type of a form":     {"-protobuf=application/x-www-form-urlencoded", ""},
		"wire.fields names the URL":  {"-paths=append=/push", "wire: {fields: {append_entries: push}}\n"},
		"no URL is a hint":           {"-paths=vote=/r1,append=/r2,snapshot=/r3", ""},
	} {
		t.Run(name, func(t *testing.T) {
			under := openProtobuf(t, c.lines, "", c.flag)
			require.True(t, under.Capabilities().Has(capability.WireElections|capability.WireLogs|capability.WireCommits))
			r := runRule(t, under, "snapshots", 1)
			require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
			require.Positive(t, r.SnapshotsSent)
		})
	}
}

func TestMissingImportIsNamed(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	file := buildServer(t)
	const proto = `syntax = "proto3"; import "absent.proto"; message VoteRequest { int64 term = 1; }`
	require.NoError(t, os.WriteFile(filepath.Join(filepath.Dir(file), "peers.proto"), []byte(proto), 0o600))
	r := runRule(t, withFlags(t, file, "-protobuf=application/x-protobuf").Subject, "late-votes", 1)
	require.Contains(t, r.Rules[0].Reason, "absent.proto")
}

func TestProtobufSnapshotAtAnotherURL(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	flags := []string{"-paths=snapshot=/send_snapshot", "-bug=snapshot-drops-suffix"}
	require.Equal(t, "entry-deleted", requireCaught(t, openProtobuf(t, "", "", flags...), "snapshots").Code)

	r := runRule(t, openProtobuf(t, "", "map<string, string> data = 5;", flags...), "snapshots", 1)
	i := slices.IndexFunc(r.Unchecked, func(u verdict.Unchecked) bool { return u.Check == verdict.MessagesCheck })
	require.GreaterOrEqual(t, i, 0, r.Line())
	require.True(t, r.Unchecked[i].Expected)
	require.Contains(t, r.Unchecked[i].Reason, "/send_snapshot")
}
