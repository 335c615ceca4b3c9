package formats

import (
	"fmt"
	"io"
	"runtime"
	"runtime/metrics"
)

// guard keeps a history from taking more memory than there is.
type guard struct {
	in io.Reader
	// memory is how many bytes this process may have in use; 0 is no bound.
	memory uint64
	// read is how much was read, and next at how much the memory is looked at again.
	read, next uint64
}

// every is how many bytes are read between two looks.
const every = 16 << 20

func (g *guard) Read(p []byte) (int, error) {
	n, err := g.in.Read(p)
	if g.read += uint64(n); g.read >= g.next {
		g.next = g.read + every
		if full := g.check(); full != nil {
			return n, full
		}
	}
	return n, err
}

// check returns an error once more is in use than may be.
func (g *guard) check() error {
	if g.memory == 0 || inUse() <= g.memory {
		return nil
	}
	if runtime.GC(); inUse() <= g.memory {
		return nil
	}
	return fmt.Errorf("the history does not fit in memory: its first %d MiB need %d MiB; "+
		"split it by key and check each part",
		g.read>>20, inUse()>>20)
}

// inUse is how many bytes are taken by what was not found to be garbage yet.
func inUse() uint64 {
	s := []metrics.Sample{{Name: "/memory/classes/heap/objects:bytes"}}
	metrics.Read(s)
	return s[0].Value.Uint64()
}
