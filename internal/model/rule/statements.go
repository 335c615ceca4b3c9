package rule

import "slices"

// SharesStatement reports whether one failure can be a breach of either of two rules, which are given by name.
func SharesStatement(a, b string) bool {
	other := Named(b).Statements
	return slices.ContainsFunc(Named(a).Statements, func(s string) bool { return slices.Contains(other, s) })
}
