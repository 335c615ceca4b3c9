package explain

import (
	"slices"

	"raftsim/internal/explain/narrative"
	"raftsim/internal/model/library"
)

// addLibrary attributes a failure to a known bug of the subject's Raft library, or else says in that library's terms
// how an application keeps the broken rule.
func (p *Replay) addLibrary(x *narrative.Explanation, v *narrative.Violation) {
	if x.LibraryBug = library.Describe(&v.Fields); x.LibraryBug != nil {
		return
	}
	statements := x.Diagnosis.Statements
	if len(statements) == 0 && len(v.Contradicting) > 0 {
		statements = []string{library.Unexplained}
	}
	advice := p.o.Subject.Capabilities().Library.AdviceFor(statements...)
	x.Advice = slices.Concat(library.Resemblance(&v.Fields), advice, x.Advice)
}
