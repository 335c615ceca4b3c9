package exception

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

const (
	pythonTrace = `Traceback (most recent call last):
  File "/usr/lib/python3.11/threading.py", line 975, in run
    self._target(*self._args, **self._kwargs)
  File "/app/kv.py", line 9, in apply
    data[key]
    ~~~~^^^^^
KeyError: 'k2'
`
	jvmTrace = `java.lang.RuntimeException: cannot apply
	at kv.Raft.run(Raft.java:30)
Caused by: java.lang.IndexOutOfBoundsException: Index 1
	at java.base/java.util.ArrayList.get(ArrayList.java:427)
	at kv.Raft.lambda$apply$0(Raft.java:12)
	... 1 more
`
	nodeTrace = `/app/kv.js:4
  return log[i].term
                ^
TypeError: Cannot read properties of undefined (reading 'term')
    at Array.map (<anonymous>)
    at Raft.termAt [as at] (/app/kv.js:4:17)
    at file:///app/main.mjs:8:3
    at listOnTimeout (node:internal/timers:569:17)
Node.js v18.19.0`
)

func TestOwnFramesStartWithTheInnermost(t *testing.T) {
	require.Equal(t, []Frame{{"apply", "/app/kv.py", 9, "data[key]"}}, Parse(pythonTrace).Own())
	require.Equal(t, "java.lang.IndexOutOfBoundsException: Index 1 (Raft.java:12)", Parse(jvmTrace).String())
	require.Equal(t, []Frame{{"Raft.termAt [as at]", "/app/kv.js", 4, ""}, {"<anonymous>", "/app/main.mjs", 8, ""}},
		Parse(nodeTrace).Own())
	require.False(t, Parse(pythonTrace).OfConnection())
	require.True(t, Parse(strings.Replace(pythonTrace, "KeyError", "BrokenPipeError", 1)).OfConnection())
	require.Nil(t, Parse("Error: no leader\n  at term 3"))
}

func TestOnlyUncaughtExceptionsAreFound(t *testing.T) {
	const thread, keyError = "Exception in thread Thread-1:\n", "KeyError: 'k2' (kv.py:9)"
	other := strings.Replace(pythonTrace, "KeyError", "ValueError", 1)
	for _, c := range [][2]string{
		{thread + pythonTrace, keyError},
		{thread + pythonTrace + other, keyError},
		{thread + other + strings.TrimPrefix(pythonTrace, pythonHeader+"\n"), keyError},
		{thread + strings.Replace(pythonTrace, "KeyError", "^^^^\nself.run()\nKeyError", 1), keyError},
		{thread + other + "During handling of the above exception, another exception occurred:\n" + pythonTrace, keyError},
		{"ERROR:asyncio:Task exception was never retrieved\nfuture: <Task finished>\n" + pythonTrace, keyError},
		{strings.Replace(pythonTrace, "in run", "in <module>", 1), keyError},
		{`Exception in thread "raft" ` + jvmTrace, "java.lang.IndexOutOfBoundsException: Index 1 (Raft.java:12)"},
		{pythonTrace, ""}, {jvmTrace, ""}, {thread, ""},
	} {
		var scanner Scanner
		var traces []*Trace
		for line := range strings.SplitSeq("started\n"+c[0]+"term 3", "\n") {
			if trace := scanner.Add(line); trace != nil {
				traces = append(traces, trace)
			}
		}
		found := ""
		for _, trace := range traces {
			if e := Parse(trace.Uncaught()); e != nil {
				found += e.String()
			}
		}
		require.Equal(t, c[1], found, c[0])
	}
}

func TestWrongInputIsNotBlamedOnTheCode(t *testing.T) {
	for name, want := range map[string]bool{
		"NameError": true, "UnboundLocalError": true, "ReferenceError": true, "java.lang.IllegalMonitorStateException": true,
		"TypeError": false, "AttributeError": false,
		"java.lang.NullPointerException": false, "java.lang.ClassCastException": false,
	} {
		require.Equal(t, want, (&Exception{Message: name + ": x"}).OfCode(), name)
	}
}
