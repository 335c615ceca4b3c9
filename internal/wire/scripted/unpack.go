package scripted

import (
	"fmt"
	"strings"

	"go.starlark.net/starlark"

	"raftsim/internal/wire/framing"
)

// unpack reads a tuple of values. The format is that of Python's struct module, with an explicit byte order.
func (r *reader) unpack(t *starlark.Thread, name string, args arguments) (starlark.Value, error) {
	format, err := textArgument(name, args)
	if err != nil {
		return nil, err
	}
	if format == "" || format[0] != '<' && format[0] != '>' {
		return nil, badFormat(format)
	}
	if err := budgetOf(t).scan(len(format) * valueSize); err != nil {
		return nil, err
	}
	values := make(starlark.Tuple, 0, min(len(format)-1, 16))
	for rest := format[1:]; rest != ""; rest = rest[1:] {
		count, digits := leadingCount(rest)
		if rest = rest[digits:]; rest == "" {
			return nil, badFormat(format)
		}
		var v starlark.Value
		switch code := strings.IndexByte("BbHhIiQq", rest[0]); {
		case code >= 0:
			values, err = r.integers(t, values, count, integer{1 << (code / 2), code%2 == 1, format[0] == '<'})
		case rest[0] == 's':
			v, err = r.takeString(t, count, 0)
			values = append(values, v)
		case rest[0] == 'x':
			_, err = r.take(count)
		default:
			err = badFormat(format)
		}
		if err != nil {
			return nil, err
		}
	}
	return values, budgetOf(t).spend(strings.Count(format, "s") * valueSize)
}

// leadingCount returns the number at the start of s, or 1 if there is none, and the number of its digits.
func leadingCount(s string) (count, digits int) {
	for ; digits < len(s) && s[digits] >= '0' && s[digits] <= '9'; digits++ {
		count = min(count*10+int(s[digits]-'0'), framing.MaxMessage+1)
	}
	if digits == 0 {
		return 1, 0
	}
	return count, digits
}

func (r *reader) integers(t *starlark.Thread, to starlark.Tuple, count int, kind integer) (starlark.Tuple, error) {
	b, err := r.take(count * kind.size)
	if err == nil {
		err = budgetOf(t).spend(count * valueSize)
	}
	if err != nil {
		return nil, err
	}
	for ; len(b) > 0; b = b[kind.size:] {
		to = append(to, kind.decode(b[:kind.size]))
	}
	return to, nil
}

func badFormat(format string) error {
	return fmt.Errorf("unpack: the format %q must be < or >, then codes from BbHhIiQqsx with optional counts", format)
}
