package full

import "io"

// transcript records stdout and stderr in the order they were written. go test -json reads both from one pipe, and
// attributes output to tests by that order.
type transcript struct{ chunks []outputChunk }

type outputChunk struct {
	stderr bool
	data   []byte
}

type transcriptWriter struct {
	*transcript
	toStderr bool
}

func (t *transcript) stdout() io.Writer { return transcriptWriter{t, false} }
func (t *transcript) stderr() io.Writer { return transcriptWriter{t, true} }

func (w transcriptWriter) Write(p []byte) (int, error) {
	if n := len(w.chunks); n == 0 || w.chunks[n-1].stderr != w.toStderr {
		w.chunks = append(w.chunks, outputChunk{stderr: w.toStderr})
	}
	last := &w.chunks[len(w.chunks)-1]
	last.data = append(last.data, p...)
	return len(p), nil
}

func (t *transcript) replay(stdout, stderr io.Writer) error {
	for _, c := range t.chunks {
		to := stdout
		if c.stderr {
			to = stderr
		}
		if _, err := to.Write(c.data); err != nil {
			return err
		}
	}
	return nil
}

// bytes returns what was written to standard error, or else to standard output.
func (t *transcript) bytes(stderr bool) []byte {
	var all []byte
	for _, c := range t.chunks {
		if c.stderr == stderr {
			all = append(all, c.data...)
		}
	}
	return all
}
