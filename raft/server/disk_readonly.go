package server

import (
	"io/fs"
	"os"
	"path/filepath"

	"raftsim/raft/wal"
)

// readOnlyDisk is a [wal.FS] and [wal.Noter] that never writes or syncs, so it works on read-only media.
type readOnlyDisk struct {
	dir  string
	note []byte
}

func (d readOnlyDisk) List() (names []string, err error) {
	entries, err := os.ReadDir(d.dir)
	for _, e := range entries {
		names = append(names, e.Name())
	}
	return names, err
}

func (d readOnlyDisk) ReadFile(name string) ([]byte, error) {
	data, err := os.ReadFile(filepath.Join(d.dir, name))
	if err != nil {
		return nil, err
	}
	return data[:wal.Written(name, data)], nil
}

func (d readOnlyDisk) Noted() ([]byte, error) { return d.note, nil }

func (readOnlyDisk) Create(string) (wal.File, error) { return nil, fs.ErrPermission }
func (readOnlyDisk) Open(string) (wal.File, error)   { return nil, fs.ErrPermission }
func (readOnlyDisk) Remove(string) error             { return fs.ErrPermission }
func (readOnlyDisk) Rename(_, _ string) error        { return fs.ErrPermission }
func (readOnlyDisk) SyncDir(wal.SyncTicket)          {}
func (readOnlyDisk) Note([]byte)                     {}
