package clihelp

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"raftsim/internal/util/printable"
	"raftsim/internal/util/spelling"
)

// UsageError is an error in the command line.
type UsageError struct{ error }

func (e UsageError) Unwrap() error { return e.error }

// Usagef formats a [UsageError].
func Usagef(format string, args ...any) error { return UsageError{fmt.Errorf(format, args...)} }

// ExactArgs requires one argument for each name.
func ExactArgs(names ...string) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		switch {
		case len(args) == len(names):
			return nil
		case len(names) == 0:
			return Usagef("%s takes no arguments, but got %q", cmd.CommandPath(), args[0])
		}
		return Usagef("%s takes %d argument(s), %s, but got %d",
			cmd.CommandPath(), len(names), strings.Join(names, " "), len(args))
	}
}

// flagError adds suggestions to pflag's errors.
func flagError(cmd *cobra.Command, err error) error {
	var value *pflag.InvalidValueError
	var unknown *pflag.NotExistError
	var missing *pflag.ValueRequiredError
	switch {
	case errors.As(err, &value):
		f := value.GetFlag()
		err = fmt.Errorf("--%s %s: %w", f.Name, Quoted(value.GetValue()), InvalidValue(f, errors.Unwrap(value)))
	case errors.As(err, &unknown):
		name := "--" + unknown.GetSpecifiedName()
		if short := unknown.GetSpecifiedShortnames(); short != "" {
			name = "-" + short[:1]
		}
		err = errors.New(UnknownFlag(cmd, name))
		if strings.HasSuffix(err.Error(), "?") {
			return UsageError{err}
		}
	case errors.As(err, &missing):
		err = fmt.Errorf("--%s requires a value", missing.GetFlag().Name)
	}
	return Usagef("%w; see %s --help", err, cmd.CommandPath())
}

// InvalidValue replaces pflag's error for a duration with one that has examples.
func InvalidValue(f *pflag.Flag, err error) error {
	if f.Value.Type() == "duration" {
		return errors.New("want a time such as 150ms or 2s")
	}
	return err
}

// UnknownFlag returns the message for a flag, given with its dashes, that cmd does not have.
func UnknownFlag(cmd *cobra.Command, dashed string) string {
	text := "unknown flag " + dashed
	if near := spelling.Nearest(strings.TrimLeft(dashed, "-"), FlagNames(cmd)); near != "" {
		text += "; did you mean --" + near + "?"
	}
	return text
}

// FlagNames returns the names of a command's visible flags.
func FlagNames(cmd *cobra.Command) (names []string) {
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		if !f.Hidden {
			names = append(names, f.Name)
		}
	})
	return names
}

// Quoted quotes a value if it is empty, or has surrounding spaces or control characters.
func Quoted(value string) string {
	invisible := value == "" || strings.Trim(value, " ") != value
	if invisible || strings.ContainsAny(value, "\n\t") || printable.Text(value) != value {
		return strconv.Quote(value)
	}
	return value
}
