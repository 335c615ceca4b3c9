package full

import (
	"os"
	"slices"
	"strings"

	"raftsim/internal/util/cmdline"
)

// envSelector, if set, lists the only variables that a program inherits. That is not the default, because a test that
// a variable enables would be skipped, and pass.
const envSelector = "RAFTSIM_ENV"

// guestEnv returns the variables that a program inherits, in order. Any variable can change a seed's run, so the
// default omits those of the terminal, and those for which omit returns true. omit may be nil.
func guestEnv(omit func(name string) bool) []string {
	list, selected := os.LookupEnv(envSelector)
	names := strings.Fields(strings.ReplaceAll(list, ",", " "))
	env := slices.DeleteFunc(os.Environ(), func(setting string) bool {
		name, _, _ := strings.Cut(setting, "=")
		if selected {
			return !slices.Contains(names, name)
		}
		return describesTerminal(name) || omit != nil && omit(name)
	})
	slices.Sort(env)
	return env
}

func describesTerminal(name string) bool {
	names := []string{"", "_", "PWD", "OLDPWD", "SHLVL", "TMPDIR", "TERM", "COLUMNS", "LINES", "WINDOWID"}
	return slices.Contains(names, name) || strings.HasPrefix(name, "SSH_") || strings.HasPrefix(name, "XDG_SESSION")
}

// describesUser reports whether a variable names the real user or host. A simulated host has its own.
func describesUser(name string) bool {
	names := []string{"HOME", "USER", "LOGNAME", "MAIL", "SHELL", "HOSTNAME", "XDG_RUNTIME_DIR"}
	return slices.Contains(names, name) || strings.HasPrefix(name, "SUDO_")
}

// envPrefix returns the assignment that a replay command needs to select the same variables.
func envPrefix() string {
	if list, selected := os.LookupEnv(envSelector); selected {
		return envSelector + "=" + cmdline.Quote(list) + " "
	}
	return ""
}
