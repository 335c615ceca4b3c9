package lab

import (
	"regexp"
	"strings"
)

// Progress describes a build in progress.
type Progress struct {
	// Count numbers the packages that this build compiles, from 1.
	Count int
	// Library reports whether the package is outside the solution's module, so that later builds will reuse it.
	Library bool
}

// packageLine matches the lines that -v adds to the output of go build.
var packageLine = regexp.MustCompile(`^[\w./~+-]+\n$`)

// buildOutput separates the output of go build -v into progress and messages.
type buildOutput struct {
	module string
	report func(Progress)

	count             int
	messages, partial string
}

func (o *buildOutput) Write(p []byte) (int, error) {
	text := o.partial + string(p)
	o.partial = ""
	for line := range strings.Lines(text) {
		switch path, whole := strings.CutSuffix(line, "\n"); {
		case !whole:
			o.partial = line
		case packageLine.MatchString(line):
			o.count++
			o.report(Progress{Count: o.count, Library: !strings.HasPrefix(path+"/", o.module+"/")})
		default:
			o.messages += line
		}
	}
	return len(p), nil
}

func (o *buildOutput) String() string { return o.messages + o.partial }
