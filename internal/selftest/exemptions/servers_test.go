package exemptions_test

import (
	"os"
	"path"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/hosts/native/nativetest"
	"raftsim/internal/hosts/server/project"
	"raftsim/scenarios/subject"
)

// These exemptions concern processes, their files and their operators, so their subjects are native servers.

const (
	failedSync = `seeds: 1
duration: 3s
cluster: {nodes: 1}
clients: {count: 2, rate: 10/s}
timeline: [{during: 1s..2s, disk: {fail: sync}, on: n1}]`
	manyWrites = `seeds: 1
duration: 3s
cluster: {nodes: 1}
clients: {count: 2, rate: 20/s, mix: {put: 100%}}`
	compared = `seeds: 1
duration: 4s
clients: {count: 2, rate: 8/s, mix: {put: 100%}}
expect: [{replicas: identical}]
`
	removal = `seeds: 1
duration: 6s
cluster: {nodes: 4}
clients: {count: 1, rate: 2/s}
expect: [{members: [n1, n2, n3]}]
timeline:
  - {at: 2s, remove: n4}
`
)

var serverPairs = []pair{{
	name: "exit-after-disk-fault", correct: setup{"store", failedSync},
	denied: setup{"store concealed-disk-error", manyWrites}, falseAlarm: "no-panic/",
	twins: []twin{{bug: "nil", fails: "no-panic/"}},
}, {
	name: "hung-after-disk-fault", correct: setup{"store hang-after-panic", failedSync},
	denied: setup{"store hang-after-concealed-disk-error", manyWrites}, falseAlarm: "(progress|no-panic)/",
	twins: []twin{{bug: "hang", fails: "progress/"}},
}, {
	name: "damaged-files",
	correct: setup{"journal",
		compared + `timeline: [{at: 2s, disk: {rot: "log-*"}, on: n3}, {during: 2s..2500ms, stop: n3}]`},
	denied:     setup{"journal concealed-corruption", compared + "timeline: [{during: 3s..3500ms, stop: n3}]"},
	falseAlarm: "no-panic/",
	twins: []twin{
		{bug: "no-checksum", fails: "replicas-identical/"},
		{bug: "no-digest", exposedIn: setup{scenario: compared}, fails: "replicas-identical/no-digest"},
	},
}, {
	name:    "replica-not-compared",
	correct: setup{"journal", compared + "timeline: [{at: 500ms, partition: [n3, rest]}]"},
	denied:  setup{"journal concealed-partition", compared}, falseAlarm: "replicas-identical/",
	twins: []twin{
		{bug: "diverge", fails: "replicas-identical/different-digest"},
		{bug: "no-digest", exposedIn: setup{scenario: compared}, fails: "replicas-identical/no-digest"},
	},
}, {
	name: "members-as-answered", correct: setup{"testraft", removal},
	notAGuard: "it names the source of the members, which are compared with the expectation as usual",
	twins: []twin{
		{bug: "quorum-size-fixed", exposedIn: setup{scenario: removal + "  - {at: 5s, crash: n3}"}, fails: "progress/"},
	},
}}

const httpServer = `name: server
election_timeout: 100ms..200ms
wire: none
log: {leader: 'leader of term (?P<term>\d+)'}
client:
  http:
    write: {url: "http://{ip}:7000/{key}?set={value}"}
    read: {url: "http://{ip}:7000/{key}", missing: 404}
`

func openStore(t *testing.T, bugs []string) *subject.Subject {
	return openServer(t, "../../hosts/server/testdata/store", httpServer+`command: [./store, "-name={name}"]`, bugs)
}

func openJournal(t *testing.T, bugs []string) *subject.Subject {
	return openServer(t, "../../hosts/server/testdata/journal", httpServer+`command: [./journal, "-name={name}"]
rot: ["log-*"]
digest: [{url: "http://{ip}:7000/digest", capture: '(?P<index>\d+) (?P<hash>\w+)'}]`, bugs)
}

func openTestRaft(t *testing.T, bugs []string) *subject.Subject {
	const dir = "../testraft"
	text, err := os.ReadFile(dir + "/members.yaml")
	require.NoError(t, err)
	return openServer(t, dir, string(text), bugs)
}

// openServer builds a program beside its server file. Only the last of the bugs takes effect.
func openServer(t *testing.T, pkg, text string, bugs []string) *subject.Subject {
	nativetest.Require(t)
	dir := t.TempDir()
	nativetest.Build(t, filepath.Join(dir, path.Base(pkg)), pkg)
	file := filepath.Join(dir, "server.yaml")
	require.NoError(t, os.WriteFile(file, []byte(text), 0o600))
	var flags []string
	for _, bug := range bugs {
		flags = append(flags, "-bug="+bug)
	}
	s, err := project.Open(file, flags...)
	require.NoError(t, err)
	return s
}
