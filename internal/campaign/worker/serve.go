package worker

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"time"
)

// Wanted reports whether this process was started as a worker in this role.
func (r Role[Request, Reply]) Wanted() bool { return os.Getenv(string(r)) != "" }

// Serve replies to the parent's requests and then exits the process. An error from handle ends the worker.
func (r Role[Request, Reply]) Serve(handle func(Request) (Reply, error)) {
	if err := r.serve(handle); err != nil {
		fmt.Fprintln(os.Stderr, "raftsim worker:", err)
		os.Exit(1)
	}
	os.Exit(0)
}

func (r Role[Request, Reply]) serve(handle func(Request) (Reply, error)) error {
	if err := os.Unsetenv(string(r)); err != nil { // programs that the subject starts are not workers
		return err
	}
	out, err := takeStdout()
	if err != nil {
		return err
	}
	if _, err := io.WriteString(out, greeting); err != nil {
		return err
	}
	return Answer(untilOrphaned(os.Stdin), out, handle)
}

// untilOrphaned passes on the requests, and ends the process soon after their end, even in the middle of one. A parent
// that is killed closes them too.
func untilOrphaned(requests io.Reader) io.Reader {
	const grace = time.Second // an idle worker exits by itself
	r, w := io.Pipe()
	go func() {
		_, err := io.Copy(w, requests)
		w.CloseWithError(err)
		time.Sleep(grace)
		os.Exit(1)
	}()
	return r
}

// Answer replies to every request that it reads from in.
func Answer[Request, Reply any](in io.Reader, out io.Writer, handle func(Request) (Reply, error)) error {
	requests, replies := json.NewDecoder(in), json.NewEncoder(out)
	for {
		var request Request
		if err := requests.Decode(&request); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		reply, err := handle(request)
		if err != nil {
			return err
		}
		if err := replies.Encode(reply); err != nil {
			return err
		}
	}
}
