package main

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"syscall"
)

// These bugs of -storage show only if a file operation fails, or if a later change survives an earlier one.
var (
	writeErrorIgnored  = storages.add("write-error-ignored", "a failed append to the journal counts as a success")
	shortWriteIgnored  = storages.add("short-write-ignored", "an append that has stored any bytes counts as a success")
	syncErrorIgnored   = storages.add("sync-error-ignored", "a failed sync of the journal counts as a success")
	syncRetried        = storages.add("sync-retried", "a failed sync of the journal is repeated without the write")
	renameErrorIgnored = storages.add("rename-error-ignored", "a failed rename counts as a success")
	readErrorIgnored   = storages.add("read-error-ignored", "a journal that cannot be read counts as empty")
	openErrorIgnored   = storages.add("open-error-ignored", "a term's file that cannot be opened means a first start")
	noSpaceRetried     = storages.add("no-space-retried", "a sync of the journal is repeated if it lacks space")
	readOnlyTolerated  = storages.add("read-only-tolerated", "a node goes on in memory if its journal is read-only")

	termPointer    = storages.add("term-pointer", "no bug: terms are appended to a file that points to the latest")
	pointerOneSync = storages.add("pointer-one-sync", "with term-pointer, one sync covers a record and its pointer")
	renamesOneSync = storages.add("renames-one-sync", "a bug under POSIX only: one sync covers a compaction's renames")
)

// meansFirstStart reports whether an error from loading a file is taken for the absence of that file.
func meansFirstStart(err error) bool {
	failed, ok := errors.AsType[*os.PathError](err)
	return errors.Is(err, os.ErrNotExist) ||
		ok && openErrorIgnored.on && failed.Op == "open" && filepath.Base(failed.Path) == termFile
}

func writeAndSync(f *os.File, data []byte) error {
	count, err := f.Write(data)
	if errors.Is(err, syscall.EROFS) && readOnlyTolerated.on {
		return nil
	}
	if err != nil && !writeErrorIgnored.on && (count == 0 || !shortWriteIgnored.on) {
		return err
	}
	err = f.Sync()
	if err != nil && syncRetried.on || errors.Is(err, syscall.ENOSPC) && noSpaceRetried.on {
		return f.Sync()
	}
	if syncErrorIgnored.on || errors.Is(err, syscall.EROFS) && readOnlyTolerated.on {
		return nil
	}
	return err
}

// With term-pointer, a file starts with the offsets at which its latest record starts and ends.
const pointerSize, firstRecord = 8, 4096

func appendPointed(path string, data []byte) (err error) {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, f.Close()) }()
	info, err := f.Stat()
	if err != nil {
		return err
	}
	start := max(info.Size(), firstRecord)
	_, err = f.WriteAt(data, start)
	if err == nil && !pointerOneSync.on {
		err = f.Sync()
	}
	if err != nil {
		return err
	}
	pointer := binary.BigEndian.AppendUint32(nil, uint32(start))
	return writeAndSync(f, binary.BigEndian.AppendUint32(pointer, uint32(start)+uint32(len(data))))
}

// decodePointed leaves value unchanged if the file has no pointer yet.
func decodePointed(data []byte, value any) error {
	if len(data) < pointerSize || binary.BigEndian.Uint32(data) == 0 {
		return nil
	}
	start, end := binary.BigEndian.Uint32(data), binary.BigEndian.Uint32(data[4:])
	if start > end || int(end) > len(data) {
		return fmt.Errorf("the record at offset %d is missing", start)
	}
	return json.Unmarshal(data[start:end], value)
}
