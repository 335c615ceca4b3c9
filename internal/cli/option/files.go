package option

import (
	"errors"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// Annotations of the flags that name a file.
const (
	readsFile  = "raftsim_reads_file"
	writesFile = "raftsim_writes_file"
)

// AddFile declares a flag that names a file or directory to be written. List it in outputFormats of package commands.
func AddFile(cmd *cobra.Command, o *Optional[string], name, usage string) {
	AddFileP(cmd, o, name, "", usage)
}

// AddFileP is [AddFile] with a one-letter shorthand.
func AddFileP(cmd *cobra.Command, o *Optional[string], name, letter, usage string) {
	addPath(cmd, o, writesFile, name, letter, usage)
}

// AddInputFile declares a flag that names a file to be read.
func AddInputFile(cmd *cobra.Command, o *Optional[string], name, usage string) {
	addPath(cmd, o, readsFile, name, "", usage)
}

func addPath(cmd *cobra.Command, o *Optional[string], access, name, letter, usage string) {
	o.Kind, o.Read = "file", func(text string) (string, error) {
		if text == "" {
			return "", errors.New("want a file name")
		}
		return text, nil
	}
	cmd.Flags().VarPF(o, name, letter, usage).Annotations = map[string][]string{access: nil}
}

// PathFlag is a flag of the command line that names a file.
type PathFlag struct{ Name, Path string }

// InputFlags returns the given flags that name a file to be read.
func InputFlags(cmd *cobra.Command) []PathFlag { return pathFlags(cmd, readsFile) }

// OutputFlags returns the given flags that name a file or directory to be written.
func OutputFlags(cmd *cobra.Command) []PathFlag { return pathFlags(cmd, writesFile) }

func pathFlags(cmd *cobra.Command, access string) (flags []PathFlag) {
	cmd.Flags().Visit(func(f *pflag.Flag) {
		if _, ok := f.Annotations[access]; ok {
			flags = append(flags, PathFlag{f.Name, f.Value.(*Optional[string]).Value})
		}
	})
	return flags
}
