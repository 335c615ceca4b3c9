package child

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"raftsim/internal/campaign/worker"
	"raftsim/internal/engine/application/direct"
	"raftsim/internal/model/statemachine"
)

// An entry describes how another process reaches a subject.
type entry struct {
	call string
	args []string
}

// A child repeats the test's changes of its environment and directory, so it starts with the original ones. If the
// directory is unknown, it inherits the current one.
var (
	initialEnvironment  = os.Environ()
	initialDirectory, _ = os.Getwd()
)

const (
	// Limits count polls instead of elapsed time, which would include a suspension of the job.
	pollInterval = 100 * time.Millisecond
	// setUpPolls bounds the user's code before and after the call of raftsim, which may wait for the parent's locks.
	setUpPolls = 300
)

const (
	setUpRemedy   = "let the set-up run beside another process; " + Variable + " is set in the child"
	sharingRemedy = "in this test, let the machine wait only for timers, and for channels and goroutines of its own"
)

func (e entry) attach(spec *statemachine.Spec) {
	if Active() {
		e.serve(spec)
	} else {
		direct.SetLauncher(spec, e.launch)
	}
}

// launch implements [direct.Launcher].
func (e entry) launch(q direct.Request, canceled func() bool) (direct.Reply, direct.Limit) {
	r, err := e.ask(q, canceled)
	if err != nil {
		r.Lost = direct.Limit{
			Reason: "cannot start a child process: " + err.Error(), Remedy: "check the temporary directory",
		}
	}
	return r.Reply, r.Lost
}

func (e entry) ask(q direct.Request, canceled func() bool) (reply, error) {
	dir, err := os.MkdirTemp("", "rs") // a short name leaves room for the paths of Unix sockets
	if err != nil {
		return reply{}, err
	}
	defer func() { _ = os.RemoveAll(dir) }() // a file that remains does not invalidate the reply
	cmd, err := e.start(dir, q)
	if err != nil {
		return reply{}, err
	}
	exit := await(cmd, dir, canceled)
	killGroup(cmd.Process.Pid)
	r, err := read[reply](dir, replyFile)
	lost := func(what, remedy string) (reply, error) {
		return reply{Lost: direct.Limit{Reason: what + ": " + lastWords(dir, exit), Remedy: remedy}}, nil
	}
	switch {
	case exists(dir, requestFile):
		return lost("the child process did not reach this test", setUpRemedy)
	case err != nil:
		return lost("the child process died", sharingRemedy)
	case exit != nil && q.Task == direct.TryClose:
		return lost("the rest of the test fails in the child process that has tried it", "")
	}
	return r, nil
}

func (e entry) start(dir string, q direct.Request) (*exec.Cmd, error) {
	dir, err := filepath.Abs(dir)
	temporary := filepath.Join(dir, temporaryDirectory)
	if err == nil {
		err = errors.Join(os.Mkdir(temporary, 0o700), write(dir, requestFile, request{e.call, q}))
	}
	if err != nil {
		return nil, err
	}
	output, err := os.Create(filepath.Join(dir, outputFile))
	if err != nil {
		return nil, err
	}
	defer func() { _ = output.Close() }() // only the child writes to it
	cmd := worker.Self(e.args...)
	cmd.Dir, cmd.Stdout, cmd.Stderr = initialDirectory, output, output
	cmd.Env = append(slices.Clone(initialEnvironment), Variable+"="+dir)
	cmd.Env = append(cmd.Env, "GORACE="+os.Getenv("GORACE")+" atexit_sleep_ms=0") // or else each exit takes a second
	for _, name := range []string{"TMPDIR", "GOTMPDIR", "TMP", "TEMP"} {
		cmd.Env = append(cmd.Env, name+"="+temporary)
	}
	isolate(cmd)
	return cmd, cmd.Start()
}

// await waits for a child to exit. While it answers, it watches itself.
func await(cmd *exec.Cmd, dir string, canceled func() bool) error {
	exited := make(chan error, 1)
	go func() { exited <- cmd.Wait() }()
	poll := time.NewTicker(pollInterval)
	defer poll.Stop()
	for polls := 0; polls < setUpPolls && !canceled(); polls++ {
		select {
		case err := <-exited:
			return err
		case <-poll.C:
		}
		if !exists(dir, requestFile) && !exists(dir, replyFile) {
			polls = 0
		}
	}
	_ = cmd.Process.Kill() // it may have just exited
	return fmt.Errorf("it took more than %v (%v)", setUpPolls*pollInterval, <-exited)
}

var (
	crash       = regexp.MustCompile(`(?m)^(fatal error|panic): .*`)
	testSummary = regexp.MustCompile(`(?m)^(PASS|FAIL|coverage: .*)$`)
)

// lastWords returns the message with which a child has ended.
func lastWords(dir string, exit error) string {
	status := "exit status 0"
	if exit != nil {
		status = exit.Error()
	}
	output, err := os.ReadFile(filepath.Join(dir, outputFile))
	if line := crash.Find(output); line != nil {
		return statemachine.Abridge(string(line))
	}
	text := strings.TrimSpace(testSummary.ReplaceAllString(string(output), ""))
	if err != nil || text == "" {
		return status
	}
	last := strings.TrimSpace(text[strings.LastIndexByte(text, '\n')+1:])
	return fmt.Sprintf("%s, after %q", status, statemachine.Abridge(last))
}
