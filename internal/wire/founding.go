package wire

// Founding recognizes the entries that only record a cluster's initial configuration. Many implementations begin
// their log with one, and some repeat it in each term. It applies only under [Dialect].AllVoteFirst, because the first
// entry of another cluster may add a voter.
type Founding struct {
	digest uint64
	known  bool
}

// Restates reports whether a configuration entry is the first of the log, or a copy of that one.
func (f *Founding) Restates(e *Entry, index int64) bool {
	if index == 1 {
		f.digest, f.known = e.Digest, e.Has.All(HasDigest)
		return true
	}
	return f.known && e.Has.All(HasDigest) && e.Digest == f.digest
}
