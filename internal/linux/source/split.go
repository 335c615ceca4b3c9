package source

import (
	"bytes"
	"cmp"
	"debug/dwarf"
	"debug/elf"
	"encoding/binary"
	"maps"
	"os"
	"path/filepath"
	"strings"
)

// With split DWARF (DWARF 5 §7.3.2), a program keeps its lines, addresses and a skeleton of each unit. The functions
// are in one .dwo file per unit, or in one .dwp package (§7.3.5). Package dwarf knows neither, so this file gives it
// sections that start where a unit's indexes do. All supported architectures are little-endian.

// The attributes of GNU's extension to DWARF 4.
const gnuDwoName, gnuDwoID, gnuRangesBase, gnuAddrBase dwarf.Attr = 0x2130, 0x2131, 0x2132, 0x2133

// splitFileOf returns the .dwo file of a skeleton unit, and "" for any other unit.
func splitFileOf(unit *dwarf.Entry) string {
	standard, _ := unit.Val(dwarf.AttrDwoName).(string)
	gnu, _ := unit.Val(gnuDwoName).(string)
	return cmp.Or(standard, gnu)
}

// sections holds the readable DWARF sections of a file, by names such as "info".
type sections map[string][]byte

func sectionsOf(file *elf.File) sections {
	all := sections{}
	for _, s := range file.Sections {
		name, ok := strings.CutPrefix(strings.TrimSuffix(s.Name, ".dwo"), ".debug_")
		if !ok {
			continue
		}
		if data, err := s.Data(); err == nil {
			all[name] = append(all[name], data...) // each type unit may have a section of its own
		}
	}
	return all
}

// readSections returns nil unless the path is that of an ELF file.
func readSections(path string) sections {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return nil
	}
	data, err := os.ReadFile(path)
	if err != nil {
		return nil
	}
	file, err := elf.NewFile(bytes.NewReader(data))
	if err != nil {
		return nil
	}
	return sectionsOf(file)
}

// numberAt returns the number of up to 8 bytes at an offset. Bytes beyond the end are 0.
func numberAt(data []byte, offset uint64, size int) uint64 {
	var number [8]byte
	copy(number[:size], from(data, offset))
	return binary.LittleEndian.Uint64(number[:])
}

// unitID returns the hash that a skeleton shares with its split unit. In DWARF 5, it ends the unit's header.
func (s sections) unitID(unit *dwarf.Entry) uint64 {
	if id, ok := unit.Val(gnuDwoID).(int64); ok {
		return uint64(id)
	}
	return numberAt(s["info"], uint64(unit.Offset)-8, 8)
}

// unpack returns the parts of a package's sections that belong to a unit, or nil (§7.3.5.3).
func (s sections) unpack(id uint64) sections {
	const headerSize, maxColumns = 16, 8
	index := s["cu_index"]
	cell := func(table, i uint64) uint64 { return numberAt(index, table+4*i, 4) }
	columns, units, slots := cell(0, 1), cell(0, 2), min(cell(0, 3), uint64(len(index)))
	rows, offsets := headerSize+8*slots, headerSize+12*slots
	sizes := offsets + 4*columns*(units+1)
	names := map[uint64]string{1: "info", 3: "abbrev", 6: "str_offsets", 8: "rnglists"}
	for slot := range slots {
		row := cell(rows, slot)
		if row == 0 || numberAt(index, headerSize+8*slot, 8) != id {
			continue
		}
		unit := sections{"str": s["str"]}
		for column := range min(columns, maxColumns) {
			name := names[cell(offsets, column)]
			part := from(s[name], cell(offsets, row*columns+column))
			unit[name] = part[:min(uint64(len(part)), cell(sizes, (row-1)*columns+column))]
		}
		return unit
	}
	return nil
}

// standardForms returns abbreviations (§7.5.3) in which DWARF 5's forms for indexes replace GNU's equal ones. The new
// numbers are padded to two bytes, so that offsets stay valid.
func standardForms(abbreviations []byte) []byte {
	const gnuAddrIndex, gnuStrIndex, addrx, strx, implicitConst, padded = 0x1f01, 0x1f02, 0x1b, 0x1a, 0x21, 0x80
	data, at := bytes.Clone(abbreviations), 0
	next := func() uint64 {
		value, size := binary.Uvarint(data[at:])
		at = min(at+max(size, -size, 1), len(data))
		return value
	}
	for at < len(data) {
		if next() == 0 { // the end of a unit's table
			continue
		}
		next() // the tag
		next() // whether there are children
		for attribute, form := next(), next(); attribute != 0; attribute, form = next(), next() {
			switch form {
			case gnuAddrIndex:
				data[at-2], data[at-1] = addrx|padded, 0
			case gnuStrIndex:
				data[at-2], data[at-1] = strx|padded, 0
			case implicitConst:
				next()
			}
		}
	}
	return data
}

// afterHeader skips a section's initial length, which has 12 bytes in 64-bit DWARF, and the rest of its header.
func afterHeader(section []byte, rest uint64) []byte {
	if numberAt(section, 0, 4) == 0xffffffff {
		return from(section, 12+rest)
	}
	return from(section, 4+rest)
}

// splitReader finds the split units of a program, whose path may be "".
type splitReader struct {
	program *elf.File
	path    string
	// own and packaged are the sections of the program and of its package. They are read for the first skeleton.
	own, packaged sections
}

// complete returns a reader for the split unit of a skeleton whose lines have been read, or nil.
func (s *splitReader) complete(skeleton *unitReader) *unitReader {
	if s.own == nil {
		s.own, s.packaged = sectionsOf(s.program), readSections(s.path+".dwp")
	}
	found, name := s.open(skeleton, s.packaged.unpack(s.own.unitID(skeleton.unit))), splitFileOf(skeleton.unit)
	if !filepath.IsAbs(name) {
		name = filepath.Join(skeleton.directory, name)
	}
	for _, path := range []string{name, filepath.Join(filepath.Dir(s.path), filepath.Base(name))} {
		if found == nil {
			found = s.open(skeleton, readSections(path))
		}
	}
	return found
}

// open returns a reader for the unit that has a skeleton's ID, or nil if the sections have none.
func (s *splitReader) open(skeleton *unitReader, split sections) *unitReader {
	if split == nil {
		return nil
	}
	offset := func(attribute dwarf.Attr) uint64 {
		value, _ := skeleton.unit.Val(attribute).(int64)
		return uint64(value)
	}
	ranges := from(s.own["ranges"], offset(gnuRangesBase))
	data, err := dwarf.New(standardForms(split["abbrev"]), nil, nil, split["info"], nil, nil, ranges, split["str"])
	if err != nil {
		return nil
	}
	tables := maps.Clone(split)
	tables["addr"] = from(s.own["addr"], offset(dwarf.AttrAddrBase)+offset(gnuAddrBase))
	if skeleton.unit.Tag == dwarf.TagSkeletonUnit {
		tables["str_offsets"], tables["rnglists"] = afterHeader(split["str_offsets"], 4), afterHeader(split["rnglists"], 8)
	}
	for _, name := range []string{"addr", "str_offsets", "rnglists"} {
		if data.AddSection(".debug_"+name, tables[name]) != nil {
			return nil
		}
	}
	for entries := data.Reader(); ; entries.SkipChildren() {
		unit, err := entries.Next()
		if err != nil || unit == nil {
			return nil
		}
		if unit.Tag == dwarf.TagCompileUnit && split.unitID(unit) == s.own.unitID(skeleton.unit) {
			r := new(*skeleton)
			r.unit, r.data, r.units = unit, data, []*unitReader{r}
			r.base, _ = skeleton.unit.Val(dwarf.AttrLowpc).(uint64)
			return r
		}
	}
}
