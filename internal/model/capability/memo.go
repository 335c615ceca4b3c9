package capability

// Memo keeps what runs have shown of a subject from one command to the next, until the subject or its files change.
// It may forget at any time, so it can save work but must not decide a verdict.
type Memo interface {
	Load(name string) (value []byte, found bool)
	Store(name string, value []byte) error
}
