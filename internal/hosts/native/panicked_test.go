package native

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/linux/kernel"
)

func TestAccidentalExits(t *testing.T) {
	failed, rust := kernel.Exit{Code: 1}, "thread 'main' panicked at src/wal.rs:9:5:\n"
	for _, test := range []struct {
		exit   kernel.Exit
		output string
		want   bool
	}{
		{failed, "panic: runtime error: invalid memory address or nil pointer dereference\ngoroutine 1", true},
		{failed, "panic: no space left\n\tpanic: runtime error: index out of range [0]", true},
		{failed, "fatal error: sync: unlock of unlocked mutex", true},
		{failed, rust + "called `Option::unwrap()` on a `None` value", true},
		{failed, "Traceback (most recent call last):\nAttributeError: 'NoneType' object has no attribute 'write'", true},
		{failed, "java.lang.NullPointerException: wal\n\tat raft.Log.append(Log.java:9)", true},
		{kernel.Exit{Signal: 11}, "", true},
		{kernel.Exit{Code: 139}, "", true},
		{kernel.Exit{Signal: 6}, "double free or corruption (out)", true},

		{failed, "panic: write wal: no space left on device\ngoroutine 1", false},
		{failed, rust + "called `Result::unwrap()` on an `Err` value: Os { code: 28 }", false},
		{failed, "KeyError: 'k1'\nTraceback (most recent call last):\nOSError: [Errno 28] No space left on device", false},
		{failed, "http: panic serving 10.0.0.1: runtime error: invalid memory address\nfsync failed, exiting", false},
		{kernel.Exit{Signal: 6}, "cannot sync the log", false},
	} {
		err := ExitError{Exit: test.exit, Output: &Tail{lines: strings.Split(test.output, "\n")}}
		require.Equal(t, test.want, err.Accidental(), test.output)
	}
}

func TestThreadAborts(t *testing.T) {
	const fullDisk = "OSError: [Errno 28] No space left on device"
	for log, want := range map[string]threadAborts{
		"http: panic serving 10.0.0.1:4: write state: no space left on device":       {seen: true},
		"http: panic serving 10.0.0.1:4: runtime error: index out of range":          {seen: true, accidental: true},
		"Exception in thread raft:\nTraceback (most recent call last):\n" + fullDisk: {seen: true},
		"Exception in thread raft:\nKeyError: 3":                                     {seen: true, accidental: true},
		"thread 'raft' panicked at src/log.rs:3:9:\nsync failed":                     {seen: true},
		"cannot save: " + fullDisk:                                                   {},
	} {
		var got threadAborts
		for line := range strings.SplitSeq(log, "\n") {
			got.add(line)
		}
		require.Equal(t, want, got, log)
	}
}
