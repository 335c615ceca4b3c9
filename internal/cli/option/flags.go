// Package option declares the kinds of flags that the commands share: optional values, seeds and files.
package option

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"
)

// Optional is a flag's value that may not have been given, and at most once.
type Optional[T any] struct {
	Value T
	Given bool
	// text is what was given. The same again is no second value: for completion, flags are read twice.
	text string
	Read func(string) (T, error)
	Kind string
}

// String is empty, so that help shows no default.
func (o *Optional[T]) String() string { return "" }

// Text returns the value as it was given.
func (o *Optional[T]) Text() string { return o.text }

// Type is what help and completion call the value.
func (o *Optional[T]) Type() string { return o.Kind }

func (o *Optional[T]) Set(text string) error {
	if o.Given && text != o.text {
		return errors.New("given twice")
	}
	v, err := o.Read(text)
	if err != nil {
		return err
	}
	o.Value, o.Given, o.text = v, true, text
	return nil
}

// AddOptional gives a command a flag whose value is of some kind, as help calls it, and no file.
func AddOptional[T any](cmd *cobra.Command, o *Optional[T], name, kind string, read func(string) (T, error),
	usage string) {
	o.Kind, o.Read = kind, read
	cmd.Flags().Var(o, name, usage)
	_ = cmd.RegisterFlagCompletionFunc(name, cobra.NoFileCompletions)
}

// ReadTime reads a virtual time.
func ReadTime(text string) (time.Duration, error) {
	t, err := time.ParseDuration(text)
	switch {
	case err != nil && isNumber(text):
		return 0, fmt.Errorf("missing unit; write %ss", text)
	case err != nil:
		return 0, errors.New("want a time such as 3.2s or 150ms")
	case t < 0:
		return 0, errors.New("must not be negative")
	}
	return t, nil
}

func isNumber(text string) bool {
	return strings.Trim(text, "0123456789.") == "" && strings.Trim(text, ".") != ""
}

// ReadEvent reads the id of an event.
func ReadEvent(text string) (uint64, error) {
	id, err := strconv.ParseUint(strings.TrimPrefix(text, "#"), 10, 64)
	if err != nil || id == 0 {
		return 0, errors.New("want an event number, starting at 1")
	}
	return id, nil
}

// ReadCount reads a whole number from 1 to most.
func ReadCount(most int) func(string) (int, error) {
	return func(text string) (int, error) {
		n, err := strconv.Atoi(text)
		if err != nil || n < 1 || n > most {
			return 0, fmt.Errorf("want a whole number from 1 to %d", most)
		}
		return n, nil
	}
}

// NeedsArgument refuses a command line without an argument, with a message.
func NeedsArgument(message string) cobra.PositionalArgs {
	return func(_ *cobra.Command, args []string) error {
		if len(args) == 0 {
			return errors.New(message)
		}
		return nil
	}
}

// OneArgument refuses several arguments, and none if one is required. The error adds their number to the message.
func OneArgument(required bool, message string) cobra.PositionalArgs {
	return func(_ *cobra.Command, args []string) error {
		if len(args) > 1 || required && len(args) == 0 {
			return fmt.Errorf("%s, not %d", message, len(args))
		}
		return nil
	}
}
