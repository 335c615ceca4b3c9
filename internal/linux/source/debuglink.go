package source

import (
	"bytes"
	"debug/elf"
	"hash/crc32"
	"io"
	"os"
	"path/filepath"
)

func hasDWARF(image *elf.File) bool {
	return image.Section(".debug_info") != nil || image.Section(".zdebug_info") != nil
}

// debugImage returns the file with an executable's DWARF data: itself, or the one that its .gnu_debuglink names. It
// returns nil if there is none. path is the executable's, or "".
//
// "Separate Debug Files" in gdb's manual defines the section, a padded name and a CRC-32, and the directories.
func debugImage(image *elf.File, path string) *elf.File {
	if hasDWARF(image) {
		return image
	}
	section := image.Section(".gnu_debuglink")
	if section == nil || path == "" {
		return nil
	}
	link, err := section.Data()
	name, rest, _ := bytes.Cut(link, []byte{0})
	if err != nil || len(rest) < 4 {
		return nil
	}
	checksum, dir := image.ByteOrder.Uint32(rest[len(rest)-4:]), filepath.Dir(path)
	for _, dir := range []string{dir, filepath.Join(dir, ".debug"), filepath.Join("/usr/lib/debug", dir)} {
		data, err := os.ReadFile(filepath.Join(dir, filepath.Base(string(name))))
		// The lines of another build would put traps inside instructions.
		if err != nil || crc32.ChecksumIEEE(data) != checksum {
			continue
		}
		if debug, err := elf.NewFile(bytes.NewReader(data)); err == nil && hasDWARF(debug) {
			return debug
		}
	}
	return nil
}

// CheckDebugInfo returns the reason why a debugger cannot show the variables of an executable, or nil. The reason is
// [ErrNoDebugInfo] or [ErrNoDebugFile].
func CheckDebugInfo(file io.ReaderAt, path string) error {
	image, err := elf.NewFile(file)
	switch {
	case err != nil:
		return ErrNoDebugInfo
	case debugImage(image, path) != nil:
		return nil
	}
	return whyNoDWARF(image)
}

func whyNoDWARF(image *elf.File) error {
	if image.Section(".gnu_debuglink") != nil {
		return ErrNoDebugFile
	}
	return ErrNoDebugInfo
}
