package lab

import (
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/capability"
)

func TestFindFromEveryLevel(t *testing.T) {
	for name, l := range layouts {
		root := l.write(t)
		stray := []byte("package raft\nfunc Make(peers, me, persister int, applyCh chan int) {}")
		require.NoError(t, os.WriteFile(filepath.Join(root, "src/raft.go"), stray, 0o644))
		first, err := Find(root)
		require.NoError(t, err, name)
		require.Equal(t, !l.Snapshots, first.lacks(capability.PartSnapshots), name)
		require.False(t, first.lacks(capability.PartReplication) || first.lacks(capability.PartPersistence), name)
		require.Contains(t, first.Files(), filepath.Join(first.Dir, "adapter.go"))
		require.NotContains(t, first.Files(), filepath.Join(first.Dir, "config.go"))
		for _, dir := range []string{filepath.Join(root, "src"), first.Dir} {
			s, err := Find(dir)
			require.NoError(t, err, name)
			require.Equal(t, first.Files(), s.Files())
		}
	}
}

func TestFindNamesWhatIsMissing(t *testing.T) {
	l := layouts["6.5840"]
	without := func(name string) string {
		root := l.write(t)
		require.NoError(t, os.RemoveAll(filepath.Join(root, "src", name)))
		return root
	}
	skeleton := append([]string{"defer r.lock()(); *p = r.onVote(q)", ""}, withoutReplication...)
	twice := l.write(t)
	require.NoError(t, os.CopyFS(filepath.Join(twice, "old"), os.DirFS(l.write(t))))
	for want, dir := range map[string]string{
		"want the directory":                    "lab.go",
		"has the lab's func Make":               t.TempDir(),
		"directories: old/src/raft, src/raft":   twice,
		`imports "6.5840/labrpc", which is not`: without("labrpc"),
		"has the course's persister.go":         without("raft/persister.go"),
		"does not import labrpc":                l.write(t, `"6.5840/labrpc"`, ""),
		"methods Start(command) and GetState()": l.write(t, "GetState", "State"),
		"has an empty RequestVote":              l.write(t, skeleton...),
		"does not compile":                      l.write(t, "type Raft struct{ *node }", "func unclosed() {"),
	} {
		_, err := Find(dir)
		require.ErrorContains(t, err, want)
	}
}

func TestMissingParts(t *testing.T) {
	for part, dir := range map[capability.Part]string{
		capability.PartReplication: layouts["raft1"].write(t, withoutReplication...),
		capability.PartPersistence: layouts["raft1"].write(t, "persister.Save(", "// persister.Save("),
		capability.PartSnapshots: layouts["raft1"].write(t, "Snapshot(index int, data []byte) {",
			"Snapshot(index int, data []byte) {}\nfunc (r *other) Snapshot(index int, data []byte) {"),
	} {
		s, err := Find(dir)
		require.NoError(t, err)
		require.Len(t, s.missing, 1)
		require.Equal(t, part, s.missing[0].part)
	}
}

func FuzzAdaptKeepsSyntaxAndLines(f *testing.F) {
	for _, body := range []string{
		"for {}", "outer: for a &&\nb {\nfor ; c; {continue outer}}", "for /*\n*/ a {}", "for i := 0; ; {}",
		"for func() bool { for {} }() {}", "for ;\n; {}",
	} {
		f.Add(body)
	}
	f.Fuzz(func(t *testing.T, body string) {
		text := "package p\nfunc f() {\n" + body + "\n}\n"
		syntax, err := parser.ParseFile(token.NewFileSet(), "", text, 0)
		if err != nil {
			return
		}
		adapted := new(Solution).adapt(&file{File: syntax, text: text})
		_, err = parser.ParseFile(token.NewFileSet(), "", adapted, 0)
		require.NoError(t, err, adapted)
		require.Equal(t, strings.Count(text, "\n"), strings.Count(adapted, "\n"))
	})
}
