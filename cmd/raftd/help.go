package main

import (
	"fmt"

	"github.com/spf13/cobra"

	"raftsim/internal/util/clihelp"
)

func usagef(format string, a ...any) error { return usageError{fmt.Errorf(format, a...)} }

func wantArgs(names ...string) cobra.PositionalArgs { return clihelp.ExactArgs(names...) }

func quoted(value string) string { return clihelp.Quoted(value) }
