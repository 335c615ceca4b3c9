package main

import (
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/spf13/pflag"
)

// path is the value of a flag that names a file or a folder. It refuses what only a shell replaces, such as ~/x: otherwise --data=~/x, which a
// shell leaves alone, would make a folder named ~.
type path struct{ to *string }

// pathVar defines such a flag.
func pathVar(fl *pflag.FlagSet, to *string, name, value, usage string) {
	*to = value
	fl.Var(path{to}, name, usage)
}

func (p path) String() string {
	if p.to == nil {
		return ""
	}
	return *p.to
}

func (p path) Type() string { return "string" }

func (p path) Set(text string) error {
	first, rest, _ := strings.Cut(text, "/")
	switch {
	case first == "~":
		home, err := os.UserHomeDir()
		if err != nil {
			home = "/home/me"
		}
		return errors.New("~ is only expanded by a shell: write " + strings.TrimSuffix(home+"/"+rest, "/"))
	case strings.HasPrefix(first, "~") || strings.HasPrefix(first, "$"):
		return fmt.Errorf("%s is only expanded by a shell: write the full path, or ./%s for a literal name", first, text)
	}
	*p.to = text
	return nil
}
