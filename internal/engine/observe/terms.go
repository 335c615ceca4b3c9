package observe

import "raftsim/internal/model/capability"

// TermsUnknown reports whether the nodes show their roles without terms. The terms of the run then only number its
// leaders, and must not be printed.
func (w *Watch) TermsUnknown() bool {
	c := w.Subject.Capabilities()
	return c.Has(capability.Roles) && !c.Has(capability.Terms) && !w.wireShows()
}
