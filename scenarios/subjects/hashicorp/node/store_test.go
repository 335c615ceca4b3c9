package main

import (
	"os"
	"path/filepath"
	"reflect"
	"testing"

	"github.com/hashicorp/raft"
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestTornBootstrapLeavesNothing(t *testing.T) {
	path := filepath.Join(t.TempDir(), "log")
	s, err := openStore(path)
	check(t, err)
	check(t, bootstrap(settings{NodeID: "n1"}.raftConfig(), s, nil, []string{"n1"}))
	check(t, s.file.Close())
	data, err := os.ReadFile(path)
	check(t, err)
	for size := range len(data) + 1 {
		check(t, os.WriteFile(path, data[:size], 0o666))
		s, err := openStore(path)
		check(t, err)
		check(t, s.file.Close())
		if torn := size < len(data); s.empty() != torn || (len(s.entries) == 0) != torn {
			t.Fatalf("%d of %d bytes left values %v and entries %v", size, len(data), s.values, s.entries)
		}
	}
}

func FuzzCodec(f *testing.F) {
	f.Add(encode(&raft.AppendEntriesRequest{Term: 2, Entries: []*raft.Log{{Index: 1, Term: 2, Data: []byte("x")}}}))
	f.Fuzz(func(t *testing.T, data []byte) {
		var first, second raft.AppendEntriesRequest
		if _, err := decode(data, &first); err != nil {
			return
		}
		_, err := decode(encode(&first), &second)
		check(t, err)
		if !reflect.DeepEqual(first, second) {
			t.Fatalf("%+v became %+v", first, second)
		}
	})
}
