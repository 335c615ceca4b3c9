package server

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path"
	"slices"
	"strings"
)

// checkLineEndings returns an error for a shell script with CRLF line endings. A shell takes the CR for part of the
// last word, so comparisons fail and redirections go to other files, mostly without an error. name is the path to
// show, and file the real one.
func checkLineEndings(name, file string) error {
	f, err := os.Open(file)
	if err != nil {
		return err
	}
	text, err := io.ReadAll(io.LimitReader(f, maxHelperSize))
	if err := errors.Join(err, f.Close()); err != nil {
		return err
	}
	before, _, found := bytes.Cut(text, []byte("\r\n"))
	if !found || !isShellScript(name, text) {
		return nil
	}
	line := 1 + bytes.Count(before, []byte("\n"))
	return fmt.Errorf("%s:%d ends in CRLF, which a shell takes for part of the command; save the file with LF", name, line)
}

// isShellScript reports whether a shell runs a file, according to its #! line or else its extension.
func isShellScript(name string, text []byte) bool {
	isShell := func(word string) bool {
		return slices.Contains([]string{"sh", "bash", "dash", "ash", "ksh", "zsh"}, path.Base(word))
	}
	first, _, _ := bytes.Cut(text, []byte("\n"))
	if interpreter, ok := strings.CutPrefix(string(first), "#!"); ok {
		return slices.ContainsFunc(strings.Fields(interpreter), isShell)
	}
	return isShell(strings.TrimPrefix(path.Ext(name), "."))
}
