package clihelp

import "io"

// Output is a writer that keeps its first error, so that a command whose results were lost fails, and says so once.
type Output struct {
	To  io.Writer
	Err error
}

func (o *Output) Write(p []byte) (int, error) {
	if o.Err != nil {
		return 0, o.Err
	}
	n, err := o.To.Write(p)
	o.Err = err
	return n, err
}
