// Package report forwards to raftsim/internal/explain/report.
//
// Deprecated: this package implements raftsim, and gets no new names. Use [raftsim/scenarios].
package report

import (
	io "io"
	recording "raftsim/internal/explain/recording"
	impl "raftsim/internal/explain/report"
)

type Chance = impl.Chance

type Command = impl.Command

type Page = impl.Page

func Write(w io.Writer, r *recording.Run, p *Page) error { return impl.Write(w, r, p) }
