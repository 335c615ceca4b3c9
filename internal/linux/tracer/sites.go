//go:build linux && (amd64 || arm64)

package tracer

import (
	"debug/elf"
	"io"
	"os"
	"path/filepath"
	"sync"

	"golang.org/x/sys/unix"
)

// fileSites describes the places in a program or library that the tracer patches.
type fileSites struct {
	archSites
	// name is the file's base name.
	name string
	isGo bool
	// goAnchor is the link address of the function goAnchorFunction, or 0 if Go's runtime was not recognized.
	goAnchor uint64
	// lines is read only for observed processes.
	lines   fileLines
	selects fileSelects
}

// goText returns the start of a Go program's code, which holds the runtime, or nil for another file.
func goText(image *elf.File) (text []byte, section *elf.Section) {
	section = image.Section(".text")
	if section == nil || image.Section(".go.buildinfo") == nil {
		return nil, nil
	}
	text = make([]byte, min(section.Size, 1<<20))
	if _, err := io.ReadFull(section.Open(), text); err != nil {
		return nil, nil
	}
	return text, section
}

func readSegment(segment *elf.Prog) []byte {
	data, err := io.ReadAll(segment.Open())
	if err != nil {
		return nil
	}
	return data
}

type fileVersion struct {
	device, inode uint64
	size          int64
	changed       unix.Timespec
}

// versionOf identifies a file's contents. lasting is false for a file in memory, which is never seen again.
func versionOf(file *os.File) (version fileVersion, lasting bool, err error) {
	var stat unix.Stat_t
	err = os.NewSyscallError("fstat", unix.Fstat(int(file.Fd()), &stat))
	return fileVersion{stat.Dev, stat.Ino, stat.Size, stat.Ctim}, stat.Nlink > 0, err
}

// siteCache maps a fileVersion to the result of findSites, for all simulations.
var siteCache sync.Map

func sitesOf(file *os.File) (*fileSites, error) {
	version, lasting, err := versionOf(file)
	if err != nil {
		return &fileSites{}, err
	}
	if sites, ok := siteCache.Load(version); ok {
		return sites.(*fileSites), nil
	}
	sites := findSites(file)
	sites.name = filepath.Base(file.Name())
	if lasting {
		siteCache.Store(version, sites)
	}
	return sites, nil
}

func (t *Thread) sitesOf(file *os.File) *fileSites {
	sites, err := sitesOf(file)
	t.check("examining a program", err)
	return sites
}

// trapSites patches a private mapping of size bytes, which starts at an offset of the file.
func (t *Thread) trapSites(file *os.File, sites *fileSites, addr, offset, size uint64) {
	m := codeMapping{addr, offset, size, sites}
	t.redirects.noteCode(m)
	t.patches.forget(addr, size)
	t.patchMapping(&m)
	t.watchPython(file, m)
}

// trapProgram patches the program, which the real kernel has mapped.
func (t *Thread) trapProgram(file *os.File, sites *fileSites, image *elf.File, entry uint64) {
	for _, segment := range image.Progs {
		if segment.Type == elf.PT_LOAD && segment.Flags&elf.PF_X != 0 {
			t.trapSites(file, sites, segment.Vaddr+entry-image.Entry, segment.Off, segment.Filesz)
		}
	}
}
