package fileop

// Errno names an error of a system call.
type Errno string

// The errors that faults give.
const (
	EIO    Errno = "EIO"
	EMFILE Errno = "EMFILE"
	ENOMEM Errno = "ENOMEM"
	ENOSPC Errno = "ENOSPC"
	EROFS  Errno = "EROFS"
)

// Space says whether an operation needs free space.
type Space uint8

const (
	// NeedsNone is for an operation that cannot fail for lack of space.
	NeedsNone Space = iota
	// NeedsBlocks is for one that may have to allocate on ext4.
	NeedsBlocks
	// FitsInPlace is for one that its manual page allows to lack space, although ext4 has already allocated its block.
	FitsInPlace
)

// Failure is one way in which a kind of operation can fail.
type Failure struct {
	Kind    Kind
	Outcome Outcome
	Errno   Errno
	// Caveat is set if ext4 would not fail the operation so. It completes a sentence about the error. For ENOSPC, it
	// applies only to [FitsInPlace].
	Caveat string
}

// Failures returns the table of injected errors. Of the rows with one kind and outcome, the first that fits applies.
//
// Each error is in its call's manual page, with two exceptions from ext4's source. ext4_dx_readdir returns ENOMEM.
// After an abort of the journal, ext4_journal_check_start and ext4_sync_file return EROFS for open files too.
func Failures() []Failure {
	const inBlock = "which a full ext4 returns only if the write reaches a new 4 KiB block"
	return []Failure{
		{Create, Fail, ENOSPC, ""},
		{Create, ReadOnly, EROFS, ""},
		{Open, Fail, EMFILE, ""},
		{Open, ReadOnly, EROFS, ""},
		{List, Fail, ENOMEM, ""},
		{Read, Fail, EIO, ""},
		{Write, Fail, ENOSPC, inBlock},
		{Write, Fail, EIO, ""},
		{Write, Short, ENOSPC, inBlock},
		{Write, Short, EIO, ""},
		{Write, ReadOnly, EROFS, ""},
		{Truncate, Fail, ENOSPC, ""},
		{Truncate, Fail, EIO, ""},
		{Truncate, ReadOnly, EROFS, ""},
		{Sync, Fail, EIO, ""},
		{Sync, NoSpace, ENOSPC, "which fsync(2) describes for NFS and other file systems that allocate after the write"},
		{Sync, ReadOnly, EROFS, ""},
		{Rename, Fail, ENOSPC, "which rename(2) allows, although a full ext4 can still replace an existing name"},
		{Rename, ReadOnly, EROFS, ""},
		{Remove, Fail, EIO, ""},
		{Remove, ReadOnly, EROFS, ""},
		{Close, Fail, EIO, "which close(2) describes for file systems that report errors late, such as NFS"},
	}
}

// Failure returns the row for an outcome, and reports whether the operation can have that outcome.
func (op Op) Failure(outcome Outcome) (Failure, bool) {
	for _, f := range Failures() {
		switch {
		case f.Kind != op.Kind || f.Outcome != outcome:
		case f.Errno == ENOSPC && op.Space == NeedsNone:
		case f.Errno == EROFS && op.Kind == Open && !op.Writable:
		case f.Errno == ENOSPC && op.Space == NeedsBlocks:
			f.Caveat = ""
			return f, true
		default:
			return f, true
		}
	}
	return Failure{}, false
}

// Can reports whether the table has an outcome for the operation.
func (op Op) Can(outcome Outcome) bool {
	_, ok := op.Failure(outcome)
	return ok
}
