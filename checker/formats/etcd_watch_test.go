package formats

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// readReport writes the operations of one client and the watches of another, and reads the report.
func readReport(t testing.TB, operations, watches string) (*History, error) {
	dir := t.TempDir()
	for name, text := range map[string]string{"client-1/operations.json": operations, "client-2/watch.json": watches} {
		require.NoError(t, os.MkdirAll(filepath.Join(dir, filepath.Dir(name)), 0o777))
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o666))
	}
	return ReadEtcdReport([]string{filepath.Join(dir, "client-1", "operations.json")}, 0)
}

func putEvent(key, value string, revision int, more ...string) string {
	return fmt.Sprintf(`{"Type":"put-operation","Key":%q,"Value":{"Value":%q},"Revision":%d%s}`,
		key, value, revision, strings.Join(more, ""))
}

func batch(events ...string) string { return `{"Events":[` + strings.Join(events, ",") + `]}` }

func progress(revision int) string {
	return fmt.Sprintf(`{"IsProgressNotify":true,"Revision":%d}`, revision)
}

func watchFrom(revision int, responses ...string) string {
	return fmt.Sprintf(`{"Request":{"Key":"k","WithPrefix":true,"Revision":%d},"Responses":[%s]}`+"\n",
		revision, strings.Join(responses, ","))
}

// watchedWrites creates revisions 2 to 6. Revision 4 changes two keys, and the write of revision 5 times out.
var watchedWrites = request(1, 1, 2, txn("", putStep("k1", "a")), did(2)) +
	request(1, 3, 4, txn("", putStep("other", "b")), did(3)) +
	request(1, 5, 6, txn("", putStep("k1", "c")+","+putStep("k2", "d")), `"Txn":{"Results":[{},{}]},"Revision":4`) +
	request(1, 7, 8, txn("", putStep("k3", "e")), `"Error":"timeout"`) +
	request(2, 9, 10, txn("", putStep("k1", "f")), did(6))

func TestEtcdWatches(t *testing.T) {
	a, c, d := putEvent("k1", "a", 2), putEvent("k1", "c", 4), putEvent("k2", "d", 4)
	e, f := putEvent("k3", "e", 5), putEvent("k1", "f", 6)
	const created, previous = `,"IsCreate":true`, `,"PrevValue":{"Value":{"Value":"a"},"ModRevision":2}`
	for _, test := range []struct{ name, watches, code string }{
		{"complete", watchFrom(2, batch(a), progress(3), batch(c, d, e), batch(f), progress(6)), ""},
		{"from the current revision", watchFrom(0, batch(c, d)), ""},
		{"from a future revision", watchFrom(9, progress(6)), ""},
		{"no response", watchFrom(2), ""},
		{"a timed-out write may be missing", watchFrom(4, batch(c, d, f)), ""},
		{"previous values", watchFrom(2, batch(putEvent("k1", "a", 2, created), putEvent("k1", "c", 4, previous),
			putEvent("k2", "d", 4, created))), ""},
		{"goes back", watchFrom(2, batch(a, c, d), batch(a)), "ordered"},
		{"duplicate", watchFrom(2, batch(a, a)), "unique"},
		{"split revision", watchFrom(4, batch(c), batch(d)), "atomic"},
		{"event behind a bookmark", watchFrom(2, progress(2), batch(a)), "bookmarkable"},
		{"bookmark behind an event", watchFrom(4, batch(c, d), progress(3)), "bookmarkable"},
		{"starts early", watchFrom(3, batch(a)), "resumable"},
		{"starts late", watchFrom(2, batch(c, d)), "reliable"},
		{"half of a revision", watchFrom(0, batch(c)), "reliable"},
		{"bookmark skips a write", watchFrom(0, progress(3), progress(4)), "reliable"},
		{"another watch saw the timed-out write", watchFrom(4, batch(c, d, f)) + watchFrom(5, batch(e)), "reliable"},
		{"wrong value", watchFrom(2, batch(putEvent("k1", "x", 2))), "wrong-event"},
		{"wrong key", watchFrom(3, batch(putEvent("k1", "b", 3))), "wrong-event"},
		{"uncovered key", watchFrom(3, batch(putEvent("other", "b", 3))), "wrong-event"},
		{"never written", watchFrom(5, batch(putEvent("k3", "x", 5))), "wrong-event"},
		{"wrong previous value", watchFrom(6, batch(putEvent("k1", "f", 6, previous))), "wrong-event"},
		{"wrong creation", watchFrom(6, batch(putEvent("k1", "f", 6, created))), "wrong-event"},
	} {
		t.Run(test.name, func(t *testing.T) {
			h, err := readReport(t, watchedWrites, test.watches)
			require.NoError(t, err)
			if test.code == "" {
				require.Nil(t, h.Watch)
				return
			}
			require.NotNil(t, h.Watch)
			require.Equal(t, test.code, h.Watch.Code, h.Watch.Detail)
			require.Contains(t, h.Watch.Detail, "watch.json:1)")
		})
	}
}

func TestMalformedWatchIsAnError(t *testing.T) {
	_, err := readReport(t, watchedWrites, watchFrom(2)+watchFrom(2, batch(`{"Type":"rename","Revision":2}`)))
	require.ErrorContains(t, err, `watch.json: line 2: event type "rename" is unknown`)
}

func FuzzEtcdWatches(f *testing.F) {
	f.Add(watchFrom(2, batch(putEvent("k1", "a", 2)), progress(3)))
	f.Fuzz(func(t *testing.T, text string) {
		ops, err := decodeEtcd[etcdOperation](strings.NewReader(watchedWrites), "")
		require.NoError(t, err)
		if watches, err := decodeEtcd[etcdWatch](strings.NewReader(text), ""); err == nil {
			v := newEtcdIndex(ops).checkWatches(watches)
			require.True(t, v == nil || v.Code != "")
		}
	})
}

func TestLocksAndRevisionsAreExplainedInTheirOwnTerms(t *testing.T) {
	event := func(process int, kind, f string) string {
		return fmt.Sprintf("{:process %d, :type :%s, :f :%s}\n", process, kind, f)
	}
	do := func(process int, f string) string { return event(process, "invoke", f) + event(process, "ok", f) }
	writes := request(1, 1, 2, txn("", putStep("a", "1")), did(2)) + request(1, 3, 4, txn("", putStep("b", "2")), did(3))
	for want, text := range map[string]string{
		"client 1 acquired the lock (line 4) while it was held":     do(0, "acquire") + do(1, "acquire"),
		"client 0 released the lock (line 2) while it was not held": do(0, "release"),
		"client 2's write created revision 2 (line 3), but the store was at revision 3": writes +
			request(2, 5, 6, txn("", putStep("c", "3")), did(2)),
		"client 2's response has revision 2 (line 3), but the store was at revision 3": writes +
			request(2, 5, 6, `"Type":"range","Range":{"Start":"a"}`, saw(2, found("a", "1", 2))),
	} {
		h, err := Read(strings.NewReader(text))
		require.NoError(t, err)
		out := h.Check(0)
		require.Equal(t, want, out.String())
	}
}
