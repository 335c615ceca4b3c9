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
	groupStandIn = `package tester
type number = int
type Tgid number
var MaxRaftState int
type Clnt undefined
type TesterClnt undefined
`
	clerkStandIn = `package kvtest
type IKVClerk interface { Get(string) (string, uint64, string); Put(string, string, uint64) string }
var _ = undefined
`
	apiStandIn = `package raftapi
type Raft interface { Start(any) (int, int, bool); GetState() (int, bool) }
type ApplyMsg struct {
	CommandValid, SnapshotValid bool; Command any; CommandIndex, SnapshotTerm, SnapshotIndex int; Snapshot []byte
}
`
)

var replaced = regexp.MustCompile(`(?m)^(func (\(n \*node\) )?(post|commitTo|restoreSnapshot|save|load))\(`)

func (l layout) raftDir() string {
	if l.Split {
		return "raft1"
	}
	return "raft"
}

// write returns a repository with testraft in the layout. edits are pairs of old and new text for the adapter.
func (l layout) write(t *testing.T, edits ...string) string {
	t.Helper()
	files := map[string]string{"labrpc/labrpc.go": "package labrpc\nvar _ = undefined\n"}
	dir := l.raftDir() + "/"
	if l.Split {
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
	sources, err := parseDir("../../selftest/testraft")
	require.NoError(t, err)
	for _, f := range sources {
		text := strings.Replace(f.text, "\npackage main", "\npackage raft", 1)
		if rest, ok := strings.CutPrefix(text, "package main"); ok {
			text = "package raft" + rest
		}
		files[dir+filepath.Base(f.path)] = language + replaced.ReplaceAllString(text, "${1}Replaced(")
	}
	files[dir+"adapter.go"] = language + l.expand(t, "adapter", edits)
	root := t.TempDir()
	writeFiles(t, root, files)
	return root
}

const language = "//go:build go1.26\n\n"

// writeService returns the directory of a key-value service in a new repository. edits apply to that service.
func (l layout) writeService(t *testing.T, edits ...string) string {
	t.Helper()
	return l.addService(t, l.write(t), edits...)
}

func (l layout) addService(t *testing.T, root string, edits ...string) string {
	t.Helper()
	dir, files := "kvraft", map[string]string{}
	if l.Split {
		dir = "kvraft1"
		files["tester1/group.go"], files["kvtest1/kvtest.go"] = groupStandIn, clerkStandIn
	}
	files[dir+"/config.go"] = strings.Replace(testerStandIn, "package raft", "package kvraft", 1)
	files[dir+"/service.go"] = language + l.expand(t, "service", edits)
	writeFiles(t, root, files)
	return filepath.Join(root, "src", dir)
}

// expand returns a template in testdata for the layout, with pairs of old and new text replaced.
func (l layout) expand(t *testing.T, name string, edits []string) string {
	t.Helper()
	var text strings.Builder
	require.NoError(t, template.Must(template.ParseFiles("testdata/"+name+".go.tmpl")).Execute(&text, l))
	for edit := range slices.Chunk(edits, 2) {
		require.Contains(t, text.String(), edit[0])
	}
	return strings.NewReplacer(edits...).Replace(text.String())
}

func writeFiles(t *testing.T, root string, files map[string]string) {
	t.Helper()
	for name, text := range files {
		path := filepath.Join(root, "src", name)
		require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o755))
		require.NoError(t, os.WriteFile(path, []byte(text), 0o644))
	}
}

// Edits that leave a part of the lab undone.
var (
	withoutReplication = []string{"r.appendCommand(command{Value: value.(string)})", ""}
	withoutPersistence = []string{"persister.SaveRaftState(state)", "_ = state // persister.SaveRaftState(state)"}
)
