// Package mutation implements mutation testing of raftsim's checks. It builds cores with one deliberate bug each, and
// runs scenarios against them. A surviving mutant reveals a gap in the checks.
//
// # Usage
//
// A [Mutant] is a small patch file. A [Checkout] finds and builds it, and a [Hunter] tests it:
//
//	c, err := mutation.Open(".")
//	m, err := c.Find("quorum-third")
//	worlds, err := mutation.Worlds()
//	score, err := (&mutation.Hunter{Checkout: c, Worlds: worlds, Hunts: 10}).Hunt(ctx, m)
//
// # File format
//
// NAME.mutant gives a description, the bug's source and the property that should catch it, followed by a patch without
// line numbers:
//
//	about: A third of the voters counts as a majority.
//	source: Raft paper §5.2
//	property: election-safety
//
//	--- raft/quorum/majority.go
//	-func Majority(n int) int { return n/2 + 1 }
//	+func Majority(n int) int { return n/3 + 1 }
//
// Header values continue on indented lines, and # starts a comment. Patch lines start with a space (context), a minus
// (removed) or a plus (added); an empty line is context. The context and removed lines must match the file exactly
// once, or if the file lacks them, the rest of its package. @@ starts another edit in the same file, and --- starts
// another file.
//
// # Builds
//
// A mutant is caught if a run fails with it and passes with the unmutated core. Mutants are applied with go build
// -overlay, so the source tree is untouched and the core contains no bug switches. If a package's export data is
// unchanged, only that package is recompiled. Builds are stored in the user's cache directory under a hash of their
// inputs, and need Go and a checkout.
package mutation
