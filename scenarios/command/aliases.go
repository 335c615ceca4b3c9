// Package command is the whole raftsim command. For an adapter, [raftsim/scenarios/cli] compiles faster.
// For details, run `go doc raftsim/internal/cli/full`.
package command

import (
	impl "raftsim/internal/cli/full"
	subject "raftsim/scenarios/subject"
)

func Main(under ...*subject.Subject) { impl.Main(under...) }
