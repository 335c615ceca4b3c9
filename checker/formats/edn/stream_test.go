package edn

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// transcript lists the forms that next returns, with their lines, and then its error.
func transcript(next func() (Value, int, error)) (lines []string) {
	for {
		form, line, err := next()
		if err != nil {
			return append(lines, err.Error())
		}
		lines = append(lines, fmt.Sprintf("%d: %s", line, form.Append(nil)))
	}
}

func TestStreamIsIndependentOfItsWindows(t *testing.T) {
	for _, text := range []string{
		"[{:a 12345, :b [1 \"x\\u00e4\\ud83d\\ude00\n\"]}\n #_{:c 1} #tag{\"d\" : 1.50}] ; end",
		"12345\u00a0:word \\newline [#_ 1 2 3] #\"a\\\"b\" ##Inf",
		"({:a 1}\n{:b",
		"{:a 1}\n\n{:b 2}}",
		"{:long \"" + strings.Repeat("x", 3*window) + "\"} {}",
	} {
		for cut := range min(len(text), 80) {
			padded := strings.Repeat(" ", window-cut) + text
			r := NewReader(padded)
			want := transcript(func() (Value, int, error) {
				form, err := r.Next()
				if err != nil && !errors.Is(err, io.EOF) {
					err = fmt.Errorf("line %d: %w", r.Line(), err)
				}
				return form, r.formLine, err
			})
			require.Equal(t, want, transcript(NewStream(strings.NewReader(padded)).Next), "cut after %d bytes", cut)
		}
	}
}
