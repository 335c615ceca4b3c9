package signature

import (
	"runtime/debug"
	"testing"

	"github.com/stretchr/testify/require"
)

// Messages in one row have the same cause; messages in different rows do not.
func TestNormalize(t *testing.T) {
	rows := [][]string{
		{"n1 and n3 both lead term 7", "n12 and n2 both lead term 130"},
		{"n1 was elected twice in term 7"},
		{"1 of the 3 voters [n1 n2 n3]", "2 of the 5 voters [n1 n2 n3 n4 n5]"},
		{"n1, n2 and n3 stalled for 1m2.5s", "n4 stalled for 150ms"},
		{`key "k1": 1 operation`, `key "k22": 15 operations`},
		{"address 0xc000123abc", "address 0x0"},
		{"member 8e9e05c52164694d left", "member ffeeddccbbaa9988 left", "member 3 left"},
		{"index out of range [5] with length 3", "index out of range [0] with length 0"},
		{"index out of range [-1]"},
		{"exit status 2"},
		{"exit status 7"},
		{"error code 11"},
		{"error code 13"},
		{"panicked at src/main.rs:12:5"},
		{"panicked at src/main.rs:98:5"},
		{`unexpected "MsgSnap"`},
		{`unexpected "MsgApp"`},
		{`failed: "disk full at 5"`},
		{`failed: "bad checksum at 5"`},
	}
	seen := map[string]bool{}
	for _, row := range rows {
		want := Normalize(row[0])
		require.False(t, seen[want], "%q merges with another cause", row[0])
		seen[want] = true
		for _, message := range row {
			require.Equal(t, want, Normalize(message), message)
		}
	}
}

func stackOf(f func()) (stack string) {
	defer func() {
		_ = recover()
		stack = string(debug.Stack())
	}()
	f()
	return ""
}

func assertf(ok bool) {
	if !ok {
		panic("assertion failed")
	}
}

func commit(index int) {
	assertf(index > 0)
	assertf(index < 10)
}

func onAppend(index int)    { commit(index) }
func onHeartbeat(index int) { commit(index) }

func TestSiteOfGoPanic(t *testing.T) {
	site := func(f func(int), index int) string { return Site(stackOf(func() { f(index) }), false) }
	low := site(onAppend, 0)
	const place = ` \(signature_test.go:\d+\)`
	require.Regexp(t, `^signature.commit`+place+` from signature.onAppend`+place+`$`, low)
	require.Equal(t, low, site(onAppend, -5))
	require.NotEqual(t, low, site(onAppend, 10), "another assertion in the same function")
	require.NotEqual(t, low, site(onHeartbeat, 0), "another caller")
}

func TestSiteOfOtherLanguages(t *testing.T) {
	require.Equal(t, "vote (raft.py:40) from main (node.py:9)", Site(`Traceback (most recent call last):
  File "/srv/node.py", line 9, in main
    vote()
  File "/srv/raft.py", line 40, in vote
KeyError: 3`, false))
	require.Equal(t, "panic! (log.rs:12)", Site("thread 'main' panicked at src/log.rs:12:5:\nboom", false))
	require.Empty(t, Site("segmentation fault", true))
}

func TestShortStackOmitsTheHarnessOfALab(t *testing.T) {
	const header, harness = "goroutine 7 [running]:\n", "reflect.Value.call(...)\n\treflect/value.go:586\n" +
		"6.5840/labrpc.Handle(...)\n\t6.5840/labrpc/raftsim_rpc_gen.go:160\n"
	const handler = "6.5840/kvraft.(*KVServer).Get(...)\n\t6.5840/kvraft/server.go:9\n"
	require.Equal(t, "kvraft.(*KVServer).Get  6.5840/kvraft/server.go:9\n", ShortStack(header+handler+harness))
	require.Contains(t, ShortStack(header+harness), "labrpc.Handle", "a stack is never empty")
}

func TestSiteIgnoresGoroutineLabels(t *testing.T) {
	const frames = "\nmain.restore()\n\t/src/main.go:15 +0x1\n\ngoroutine 1 [sleep]:\nmain.main()\n\t/src/main.go:9 +0x1\n"
	for _, header := range []string{
		"[running]:", "[running] {node: n1}:", `[running, locked to thread] {a: "}", b: "[x]"}:`,
	} {
		require.Equal(t, "main.restore (main.go:15)", Site("panic: boom\n\ngoroutine 7 "+header+frames, false), header)
	}
}
