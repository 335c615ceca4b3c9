package correct

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"testing"
	"time"

	"raftsim/scenarios/subject"
)

type audited struct {
	store
	log *os.File
}

func (m *audited) Apply(c command) int {
	must(fmt.Fprintln(m.log, c.Key, c.Add))
	return m.store.Apply(c)
}

func (m *audited) Close() error { return m.log.Close() }

// sharedFile writes to a file that the process opens once. A server would call the machine's Close only at exit.
func sharedFile(t *testing.T) *subject.Subject {
	log := must(os.Create(filepath.Join(t.TempDir(), "audit")))
	t.Cleanup(func() {
		err := log.Close()
		if err != nil {
			t.Errorf("close the shared file: %v", err)
		}
	})
	return storeSubject(func() machine { return &audited{log: log} })
}

// onDisk keeps its whole state in a file, with eight bytes for each of the four keys.
type onDisk struct{ file *os.File }

const fileSize = 4 * 8

func newOnDisk(file *os.File) machine {
	check(file.Truncate(fileSize))
	return &onDisk{file}
}

func (m *onDisk) Apply(c command) int {
	slot, offset := make([]byte, 8), int64(c.Key[0]-'a')*8
	must(m.file.ReadAt(slot, offset))
	count := binary.BigEndian.Uint64(slot) + uint64(c.Add)
	must(m.file.WriteAt(binary.BigEndian.AppendUint64(nil, count), offset))
	return int(count)
}

func (m *onDisk) Snapshot() ([]byte, error) { return os.ReadFile(m.file.Name()) }

func (m *onDisk) Restore(data []byte) error {
	_, err := m.file.WriteAt(data, 0)
	return err
}

func (m *onDisk) Close() error { return errors.Join(m.file.Close(), os.Remove(m.file.Name())) }

func tempDirectory(t *testing.T) *subject.Subject {
	return storeSubject(func() machine { return newOnDisk(must(os.Create(filepath.Join(t.TempDir(), "state")))) })
}

// timestampedFiles names each file after its creation time. It retries a collision, so the clock must advance.
func timestampedFiles(t *testing.T) *subject.Subject {
	dir := t.TempDir()
	return storeSubject(func() machine {
		for {
			name := filepath.Join(dir, fmt.Sprintf("state-%d", time.Now().UnixNano()))
			file, err := os.OpenFile(name, os.O_RDWR|os.O_CREATE|os.O_EXCL, 0o600)
			if !errors.Is(err, fs.ErrExist) {
				return newOnDisk(must(file, err))
			}
		}
	})
}

// listening accepts TCP health checks, so its goroutine waits for I/O.
type listening struct {
	store
	listener net.Listener
}

func (m *listening) serve() {
	for {
		conn, err := m.listener.Accept()
		if errors.Is(err, net.ErrClosed) {
			return
		}
		check(must(conn, err).Close())
	}
}

func (m *listening) Close() error { return m.listener.Close() }

func loopbackListener(*testing.T) *subject.Subject {
	return storeSubject(func() machine {
		m := &listening{listener: must(net.Listen("tcp", "127.0.0.1:0"))}
		go m.serve()
		return m
	})
}
