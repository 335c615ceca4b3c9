package worker

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

const echo Role[string, string] = "RAFTSIM_TEST_ECHO"

func TestMain(m *testing.M) {
	if echo.Wanted() {
		fmt.Print("a banner without a newline")
		captured := os.Stdout
		echo.Serve(func(request string) (string, error) {
			switch request {
			case "exit":
				os.Exit(0)
			case "hang":
				time.Sleep(time.Minute)
			case "panic":
				panic("boom")
			case "log":
				_, err := captured.WriteString("\"a log line\"\n")
				return request, err
			}
			return request, nil
		})
	}
	os.Exit(m.Run())
}

func newEcho(t *testing.T) *Client[string, string] {
	c := echo.Client(func() *exec.Cmd { return Self() })
	t.Cleanup(c.Close)
	return c
}

func TestWorkerIsRestartedAfterItEnds(t *testing.T) {
	c := newEcho(t)
	for request, want := range map[string]string{"exit": "exit status 0", "panic": "exit status 2\npanic: boom"} {
		_, err := c.Call(request)
		require.ErrorAs(t, err, new(*ExitError))
		require.ErrorContains(t, err, want)

		large := strings.Repeat("x\n", 100_000)
		reply, err := c.Call(large)
		require.NoError(t, err)
		require.Equal(t, large, reply)
	}
}

func TestLoggingToStdoutIsNotAReply(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("only os.Stdout is redirected")
	}
	reply, err := newEcho(t).Call("log")
	require.NoError(t, err)
	require.Equal(t, "log", reply)
}

func TestProgramThatDoesNotServe(t *testing.T) {
	const other Role[string, string] = "RAFTSIM_TEST_OTHER"
	_, err := other.Client(func() *exec.Cmd { return Self("-test.list=^$") }).Call("")
	require.ErrorIs(t, err, ErrNotServing)
	require.NotErrorAs(t, err, new(*ExitError), "the subject must not be blamed")
}

func TestCrashFilter(t *testing.T) {
	var forwarded bytes.Buffer
	f := crashFilter{to: &forwarded}
	for _, part := range []string{
		"SIGNED off\nfatal err", "or: stack overflow\n\ngoroutine 7 [running]:\nmain.f()\n", "\ngoroutine 1 [select]:\n",
	} {
		_, err := f.Write([]byte(part))
		require.NoError(t, err)
	}
	require.Equal(t, "SIGNED off\n", forwarded.String())
	require.Equal(t, "fatal error: stack overflow\n\ngoroutine 7 [running]:\nmain.f()", f.report())
}

func TestBusyWorkerEndsWithItsInput(t *testing.T) {
	t.Parallel()
	c := newEcho(t)
	require.NoError(t, c.start())
	_, err := fmt.Fprintln(c.stdin, `"hang"`)
	require.NoError(t, err)
	require.Equal(t, "exit status 1", c.stop().Status, "a worker that finishes its request exits with 0")
}
