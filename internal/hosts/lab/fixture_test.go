package lab

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"text/template"

	"github.com/stretchr/testify/require"
)

// layout is the interface of one year of the course. Split has the packages raft1, raftapi and tester1.
type layout struct {
	Prefix, Save                          string
	Oldest, Snapshots, Conditional, Split bool
}

var layouts = map[string]layout{
	"gopath":   {Save: "SaveRaftState", Oldest: true},
	"relative": {Prefix: "../", Save: "SaveRaftState"},
	"6.824":    {Prefix: "6.824/", Save: "SaveStateAndSnapshot", Snapshots: true, Conditional: true},
	"6.5840":   {Prefix: "6.5840/", Save: "Save", Snapshots: true},
	"raft1":    {Prefix: "6.5840/", Save: "Save", Snapshots: true, Split: true},
}

// The stand-ins for the course's files do not compile, so a build shows that they were replaced.
const (
	persisterStandIn = "\ntype Persister struct{}\nfunc MakePersister() { undefined() }\n"
	testerStandIn    = `package raft
import ("testing"; "time")
const interval = 150 * time.Millisecond
func borrowed() time.Duration { return interval }
func run(*testing.T) { undefined() }
`
	clusterStandIn = `package raft
import ("testing"; "%slabrpc")
type testCluster struct { t *testing.T; net *labrpc.Network; rafts []*Raft }
func (c *testCluster) restart(int) { run(c.t) }
`
	apiStandIn = `package raftapi
type Raft interface { Start(any) (int, int, bool); GetState() (int, bool) }
type ApplyMsg struct {
	CommandValid, SnapshotValid bool; Command any; CommandIndex, SnapshotTerm, SnapshotIndex int; Snapshot []byte
}
`
)

var replaced = regexp.MustCompile(`(?m)^(func (\(n \*node\) )?(post|commitTo|restoreSnapshot|save|load))\(`)

// write returns a repository with testraft in the layout. edits are pairs of old and new text for the adapter.
func (l layout) write(t *testing.T, edits ...string) string {
	t.Helper()
	files := map[string]string{"labrpc/labrpc.go": "package labrpc\nvar _ = undefined\n"}
	dir := "raft/"
	if l.Split {
		dir = "raft1/"
		files["raftapi/raftapi.go"], files["tester1/persister.go"] = apiStandIn, "package tester"+persisterStandIn
		files["tester1/annotation.go"] = "package tester\nfunc Annotate(string) { undefined() }\n"
		files[dir+"server.go"] = "package raft\ntype rfsrv undefined\n"
	} else {
		files[dir+"persister.go"] = "package raft" + persisterStandIn
	}
	files[dir+"config.go"] = testerStandIn
	files[dir+"cluster.go"] = fmt.Sprintf(clusterStandIn, l.Prefix)
	files[dir+"debug.go"] = "package raft\nfunc dump(c *testCluster) { c.restart(len(c.rafts)) }\n"
	if strings.HasPrefix(l.Prefix, "6.") {
		files["go.mod"] = "module " + strings.TrimSuffix(l.Prefix, "/") + "\n\ngo 1.21\n"
	}
	const language = "//go:build go1.26\n\n"
	sources, err := parseDir("../../campaign/mutation/testraft")
	require.NoError(t, err)
	for _, f := range sources {
		text := strings.Replace(f.text, "\npackage main", "\npackage raft", 1)
		if rest, ok := strings.CutPrefix(text, "package main"); ok {
			text = "package raft" + rest
		}
		files[dir+filepath.Base(f.path)] = language + replaced.ReplaceAllString(text, "${1}Replaced(")
	}
	var adapter strings.Builder
	require.NoError(t, template.Must(template.ParseFiles("testdata/adapter.go.tmpl")).Execute(&adapter, l))
	for edit := range slices.Chunk(edits, 2) {
		require.Contains(t, adapter.String(), edit[0])
	}
	files[dir+"adapter.go"] = language + strings.NewReplacer(edits...).Replace(adapter.String())

	root := t.TempDir()
	for name, text := range files {
		path := filepath.Join(root, "src", name)
		require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o755))
		require.NoError(t, os.WriteFile(path, []byte(text), 0o644))
	}
	return root
}

// Edits that leave a part of the lab undone.
var (
	withoutReplication = []string{"r.appendCommand(command{Value: value.(string)})", ""}
	withoutPersistence = []string{"persister.SaveRaftState(state)", "_ = state // persister.SaveRaftState(state)"}
)
