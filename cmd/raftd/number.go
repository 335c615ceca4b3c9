package main

import (
	"errors"
	"regexp"
	"strconv"

	"github.com/spf13/pflag"
)

// number is the value of a flag that is a whole number. Unlike the library's it does not take 0100 for 64.
type number[T int | uint64] struct {
	to   *T
	name string
}

// numberVar defines such a flag.
func numberVar[T int | uint64](fl *pflag.FlagSet, to *T, name string, value T, usage string) {
	*to = value
	kind := "int"
	if _, ok := any(value).(uint64); ok {
		kind = "uint"
	}
	fl.Var(&number[T]{to, kind}, name, usage)
}

var octal = regexp.MustCompile(`^[-+]?0[0-9_]`)

func (n *number[T]) String() string {
	if n.to == nil {
		return "0"
	}
	return strconv.FormatInt(int64(*n.to), 10)
}

func (n *number[T]) Type() string { return n.name }

func (n *number[T]) Set(text string) error {
	if octal.MatchString(text) {
		return errors.New("want a whole number without a leading 0")
	}
	if n.name == "int" {
		v, err := strconv.ParseInt(text, 0, strconv.IntSize)
		if err != nil {
			return errNoNumber
		}
		*n.to = T(v)
		return nil
	}
	v, err := strconv.ParseUint(text, 0, 64)
	if err != nil {
		return errNoNumber
	}
	*n.to = T(v)
	return nil
}

var errNoNumber = errors.New("want a whole number")
