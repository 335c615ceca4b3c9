package vfs

import (
	"cmp"
	"syscall"

	"raftsim/internal/linux/fileop"
)

// This file lets the drive's owner decide the outcome of each operation on a stored file.

// Intercepted reports whether operations on stored files may be given another outcome than success.
func (f *FS) Intercepted() bool { return f.drive != nil && f.drive.Decide != nil }

// Exhausted reports whether the next write to the file will fail.
func (n *Inode) Exhausted() bool { return n.exhausted }

// Ask returns the outcome of an operation, for a caller that executes it later through [FS.WithOutcome].
func (n *Inode) Ask(kind fileop.Kind, size int64) fileop.Outcome {
	return n.ask(fileop.Op{Kind: kind, Size: int(size)})
}

func (n *Inode) ask(op fileop.Op) fileop.Outcome {
	if !n.Stored() || n.Links == 0 || !n.fs.Intercepted() {
		return fileop.Succeed
	}
	op.Path = n.Path()
	return n.fs.ask(op)
}

func (f *FS) ask(op fileop.Op) fileop.Outcome {
	outcome := f.drive.Decide(op)
	if !outcome.Fails() {
		f.drive.Errors.LacksSpace[op.Kind] = false
	}
	return outcome
}

// WithOutcome executes an operation on a file's contents whose outcome is already known.
func (f *FS) WithOutcome(outcome fileop.Outcome, operation func()) {
	f.outcome, f.outcomeKnown = outcome, true
	defer func() { f.outcomeKnown = false }()
	operation()
}

func (f *FS) interruptFor(outcome fileop.Outcome) {
	if f.Interrupt != nil && (outcome == fileop.Yield || outcome == fileop.Stall) {
		f.Interrupt(outcome)
	}
}

func (n *Inode) decide(op fileop.Op) fileop.Outcome {
	outcome := n.fs.outcome
	if !n.fs.outcomeKnown {
		outcome = n.ask(op)
	}
	n.fs.interruptFor(outcome)
	return outcome
}

var errnos = map[fileop.Errno]syscall.Errno{
	fileop.EIO: syscall.EIO, fileop.EMFILE: syscall.EMFILE, fileop.ENOMEM: syscall.ENOMEM,
	fileop.ENOSPC: syscall.ENOSPC, fileop.EROFS: syscall.EROFS,
}

// inject returns the error for an outcome that fails, and records it. An outcome that the operation cannot have stands
// for its usual error.
func (f *FS) inject(op fileop.Op, outcome fileop.Outcome, path string) error {
	failure, ok := op.Failure(outcome)
	if !ok {
		failure, _ = op.Failure(fileop.Fail)
	}
	f.drive.Errors.Note(failure, path)
	return errnos[failure.Errno]
}

// admit returns the injected error of an operation on the inode, or nil.
func (n *Inode) admit(op fileop.Op) error {
	if outcome := n.decide(op); outcome.Fails() {
		return n.fs.inject(op, outcome, n.Path())
	}
	return nil
}

// admit returns the injected error of a change of the entry, or nil.
func (at Location) admit(kind fileop.Kind) error {
	f := at.Dir.fs
	if !at.Dir.Stored() || !f.Intercepted() {
		return nil
	}
	op := fileop.Op{Kind: kind, Path: at.path(), Space: fileop.NeedsBlocks}
	if at.Inode != nil {
		op.Space = fileop.FitsInPlace
	}
	outcome := f.ask(op)
	f.interruptFor(outcome)
	if outcome.Fails() {
		return f.inject(op, outcome, op.Path)
	}
	return nil
}

// admitWrite returns the part of a write that is to be stored.
func (n *Inode) admitWrite(p []byte, at int64) ([]byte, error) {
	op, outcome, size := fileop.Op{Kind: fileop.Write, Size: len(p)}, fileop.Fail, int64(len(p))
	if !n.exhausted {
		outcome = n.decide(op)
	}
	if !outcome.Fails() {
		return p, nil
	}
	op.Space = n.spaceFor(at, at+size)
	err, count := n.fs.inject(op, outcome, n.Path()), fileop.ShortCount(at, size, n.Size())
	n.exhausted = outcome == fileop.Short && count > 0
	if n.exhausted {
		return p[:count], nil
	}
	return nil, err
}

// spaceFor classifies a write of a range. It can lack space only if it extends the file or fills a hole, and never
// within the blocks of fallocate.
func (n *Inode) spaceFor(from, to int64) fileop.Space {
	space := fileop.NeedsNone
	for index := from / pageSize; index < pagesIn(to); index++ {
		switch {
		case n.reserved.Has(index):
		case !n.pages.Has(index):
			return fileop.NeedsBlocks
		case min(to, (index+1)*pageSize) > n.Size():
			space = fileop.FitsInPlace
		}
	}
	return space
}

// ReadForProgram is like [Inode.Read], for a system call. It can fail if it transfers data that the node has written.
func (n *Inode) ReadForProgram(p []byte, at int64) (int, error) {
	if size := min(int64(len(p)), n.Size()-at); size > 0 && !n.Real() {
		if err := n.admit(fileop.Op{Kind: fileop.Read, Size: int(size)}); err != nil {
			return 0, err
		}
	}
	return n.Read(p, at)
}

// fromImage reports whether the inode is an image's directory or unchanged file. A runtime opens thousands of those.
func (n *Inode) fromImage() bool { return n.Real() || n.origin != nil }

// AdmitOpen returns the injected error of a program's open of an existing inode, or nil.
func (n *Inode) AdmitOpen(writable bool) error {
	if n.fromImage() {
		return nil
	}
	return n.admit(fileop.Op{Kind: fileop.Open, Size: int(n.Size()), Writable: writable})
}

// AdmitListing is like [Inode.AdmitOpen], for the first read of a directory.
func (n *Inode) AdmitListing() error {
	if n.fromImage() {
		return nil
	}
	return n.admit(fileop.Op{Kind: fileop.List})
}

// CloseMayFail reports whether closing a writable descriptor of the file needs [Inode.AdmitClose].
func (n *Inode) CloseMayFail() bool { return n.Stored() && n.fs.drive.Errors.AsksAtClose }

// AdmitClose returns the injected error of such a close, or nil. The descriptor is released in either case.
func (n *Inode) AdmitClose() error {
	if !n.CloseMayFail() {
		return nil
	}
	return n.admit(fileop.Op{Kind: fileop.Close})
}

// noteSync keeps the error that was chosen for a sync until it ends.
func (f *FS) noteSync(ticket uint64, err error) {
	if err == nil {
		return
	}
	if f.syncErrors == nil {
		f.syncErrors = map[uint64]error{}
	}
	f.syncErrors[ticket] = err
}

// SyncError returns the error of a sync that the disk has reported as failed.
func (f *FS) SyncError(ticket uint64) error {
	defer delete(f.syncErrors, ticket)
	return cmp.Or(f.syncErrors[ticket], error(syscall.EIO))
}

// SyncError is [FS.SyncError] for the tree of the inode.
func (n *Inode) SyncError(ticket uint64) error { return n.fs.SyncError(ticket) }
