package native

import (
	"regexp"
	"slices"
)

// releasedFatalLine is frozen, because known-failure files quote the line that it selects.
var releasedFatalLine = regexp.MustCompile(`^(panic: |fatal error: |flag provided but not defined|` +
	`invalid value .* for flag|Error: unknown flag|thread '.* panicked at|Exception in thread "main")`)

// ReleasedError returns the message of earlier releases, which named the first fatal line or else the last line.
func (e *ExitError) ReleasedError() string {
	lines, quoted := e.Output.lines, &Tail{}
	if i := slices.IndexFunc(lines, releasedFatalLine.MatchString); i >= 0 {
		quoted.Add(lines[i])
	} else if len(lines) > 0 {
		quoted.Add(lines[len(lines)-1])
	}
	return e.quoting(quoted)
}
