package main

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"raftsim/internal/util/clihelp"
)

// prefix begins the names of the environment variables that are settings.
const prefix = "RAFTD_"

// variable is the environment variable that sets a flag.
func variable(flag string) string {
	return prefix + strings.ToUpper(strings.ReplaceAll(flag, "-", "_"))
}

// settled makes a command take its flags from the environment and from a file as well, before it runs.
func settled(s streams, cmd *cobra.Command) *cobra.Command {
	pathVar(cmd.Flags(), new(string), "config", "", "YAML file with settings, keyed by flag name")
	run := cmd.RunE
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if err := settle(cmd, s.env); err != nil {
			return usageError{err}
		}
		return run(cmd, args)
	}
	return cmd
}

// settle gives values to the flags that the command line did not set: what the environment says, otherwise the file.
func settle(cmd *cobra.Command, env []string) error {
	variables := make(map[string]string)
	for _, e := range env {
		if name, value, ok := strings.Cut(e, "="); ok && strings.HasPrefix(name, prefix) {
			variables[name] = value
		}
	}
	var errs []error
	given := make(map[string]bool)
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		if given[f.Name] = f.Changed; f.Changed {
			return
		}
		if v, ok := variables[variable(f.Name)]; ok {
			given[f.Name] = true
			if err := cmd.Flags().Set(f.Name, v); err != nil {
				errs = append(errs, fmt.Errorf("%s=%s: %w", variable(f.Name), quoted(v), wrong(f, err)))
			}
		}
	})
	if config := cmd.Flags().Lookup("config").Value.String(); config != "" {
		errs = append(errs, readSettings(cmd, config, given)...)
	}
	return errors.Join(errs...)
}

// wrong is what is wrong with a flag's value, without the flag, which was not given as one.
func wrong(f *pflag.Flag, err error) error {
	var value *pflag.InvalidValueError
	if errors.As(err, &value) {
		err = errors.Unwrap(value)
	}
	return clihelp.InvalidValue(f, err)
}

// allSettings are the names that a file may hold: those of all commands, so that one file does for nodes and clients.
func allSettings(root *cobra.Command) []string {
	var names []string
	var visit func(*cobra.Command)
	visit = func(cmd *cobra.Command) {
		if cmd.Flags().Lookup("config") != nil {
			cmd.Flags().VisitAll(func(f *pflag.Flag) {
				if f.Name != "config" && f.Name != "help" {
					names = append(names, f.Name)
				}
			})
		}
		for _, sub := range cmd.Commands() {
			visit(sub)
		}
	}
	visit(root)
	slices.Sort(names)
	return slices.Compact(names)
}

// suggestion is a name that begins alike.
func suggestion(name string, known []string) string {
	name = strings.ReplaceAll(name, "_", "-")
	for _, k := range known {
		if k == name || strings.HasPrefix(k, name) || name != "" && strings.HasPrefix(name, k) {
			return "; did you mean " + k + "?"
		}
	}
	return "; see raftd serve --help"
}
