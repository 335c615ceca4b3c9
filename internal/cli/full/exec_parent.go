package full

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"

	"raftsim/internal/util/cmdline"
)

// parentCommand is the go test command that has started exec. It shows the inputs that a test binary does not record.
type parentCommand struct {
	// args ends before -args.
	args []string
	dir  string
}

// readParentCommand returns the command of the parent process, or the zero value where /proc does not show it.
func readParentCommand() parentCommand {
	line, err := os.ReadFile(fmt.Sprintf("/proc/%d/cmdline", os.Getppid()))
	if err != nil {
		return parentCommand{}
	}
	dir, err := os.Readlink(fmt.Sprintf("/proc/%d/cwd", os.Getppid()))
	if err != nil {
		return parentCommand{}
	}
	args := strings.Split(string(line), "\x00")
	if end := slices.IndexFunc(args, func(arg string) bool { return arg == "-args" || arg == "--args" }); end >= 0 {
		args = args[:end]
	}
	return parentCommand{args, dir}
}

// sources returns the Go files of dir that the command names.
func (c parentCommand) sources(dir string) (files []string) {
	for _, arg := range c.args {
		if name := filepath.Base(arg); filepath.Ext(name) == ".go" && isFile(filepath.Join(dir, name)) {
			files = append(files, name)
		}
	}
	return files
}

// unrecordedFlags returns the command's flags that change the binary but are not in its build information, written for
// a go command that runs in dir. With -trimpath, -ldflags is one of them.
func (c parentCommand) unrecordedFlags(build *debug.BuildInfo, dir string) (flags []string) {
	names := []string{"-covermode", "-coverpkg", "-ldflags", "-mod", "-modfile", "-overlay", "-toolexec"}
	for i, arg := range c.args {
		name, value, hasValue := strings.Cut(arg, "=")
		if strings.HasPrefix(name, "--") {
			name = name[1:]
		}
		recorded := slices.ContainsFunc(build.Settings, func(s debug.BuildSetting) bool { return s.Key == name })
		if !slices.Contains(names, name) || recorded {
			continue
		}
		if !hasValue && i+1 < len(c.args) {
			value = c.args[i+1]
		}
		switch name {
		case "-coverpkg":
			patterns := strings.Split(value, ",")
			for j, pattern := range patterns {
				patterns[j] = c.movePattern(pattern, dir)
			}
			value = strings.Join(patterns, ",")
		case "-modfile", "-overlay":
			if !filepath.IsAbs(value) {
				value = filepath.Join(c.dir, value)
			}
		}
		flags = append(flags, name+"="+cmdline.Quote(value))
	}
	return flags
}

// movePattern returns the package pattern that matches in dir what pattern matches in the command's directory.
func (c parentCommand) movePattern(pattern, dir string) string {
	if first, _, _ := strings.Cut(pattern, "/"); first != "." && first != ".." {
		return pattern
	}
	moved, err := filepath.Rel(dir, filepath.Join(c.dir, pattern))
	if err != nil {
		return pattern
	}
	if first, _, _ := strings.Cut(moved, "/"); first != "." && first != ".." {
		return "./" + moved
	}
	return moved
}
