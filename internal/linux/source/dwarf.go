package source

import (
	"cmp"
	"debug/dwarf"
	"debug/elf"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
)

// span is a range of addresses that belongs to a function, or to inlined code.
type span struct {
	start, end uint64
	entry      *dwarf.Entry
}

func findSpan(spans []span, address uint64) *span {
	i, _ := slices.BinarySearchFunc(spans, address+1, func(s span, after uint64) int {
		return cmp.Compare(s.start, after)
	})
	if i == 0 || address >= spans[i-1].end {
		return nil
	}
	return &spans[i-1]
}

// unitReader adds one compilation unit to a table.
type unitReader struct {
	unit *dwarf.Entry
	// units holds all units of the program, by offset.
	units     []*unitReader
	data      *dwarf.Data
	image     *elf.File
	table     *Table
	directory string
	files     []*dwarf.LineFile
	// known maps a file to its index in the table, or to -1 for a library's file.
	known map[*dwarf.LineFile]int32
	// base is the address to which the range lists of a split unit are relative, or 0.
	base uint64
}

// readDWARF reads the lines of an executable. name is its path, or "".
func (t *Table) readDWARF(image *elf.File, name string) error {
	debug := debugImage(image, name)
	if debug == nil {
		return whyNoDWARF(image)
	}
	data, err := debug.DWARF()
	if err != nil {
		return fmt.Errorf("%w: %w", errDamaged, err)
	}
	var units []*unitReader
	for entries := data.Reader(); ; entries.SkipChildren() {
		unit, err := entries.Next()
		if err != nil {
			return fmt.Errorf("%w: %w", errDamaged, err)
		}
		if unit == nil {
			break
		}
		r := &unitReader{unit: unit, data: data, image: image, table: t, known: map[*dwarf.LineFile]int32{}}
		r.directory, _ = unit.Val(dwarf.AttrCompDir).(string)
		units = append(units, r)
	}
	split := &splitReader{program: debug, path: name}
	for _, r := range units {
		if r.unit.Tag != dwarf.TagCompileUnit && r.unit.Tag != dwarf.TagSkeletonUnit {
			continue
		}
		r.units = units
		err := r.add(split)
		if errors.Is(err, ErrSplitDWARF) {
			return err
		} else if err != nil {
			return fmt.Errorf("%w: %w", errDamaged, err)
		}
	}
	return nil
}

func (r *unitReader) add(split *splitReader) error {
	sites, err := r.statements(r.unit)
	if err != nil || len(sites) == 0 {
		return err
	}
	if splitFileOf(r.unit) != "" {
		r = split.complete(r)
		if r == nil {
			return ErrSplitDWARF
		}
	}
	functions, inlined, err := r.spans(r.unit)
	if err != nil {
		return err
	}
	indexes := map[*dwarf.Entry]int32{}
	for _, site := range sites {
		function := findSpan(functions, site.Address)
		if function == nil {
			continue
		}
		index, ok := indexes[function.entry]
		if !ok {
			index = r.table.function(r.describe(function.entry))
			indexes[function.entry] = index
		}
		site.Function, site.Inlined = index, findSpan(inlined, site.Address) != nil
		r.table.Sites = append(r.table.Sites, site)
	}
	return nil
}

func (r *unitReader) fileIndex(file *dwarf.LineFile) int32 {
	if file == nil {
		return -1
	}
	index, ok := r.known[file]
	if !ok {
		name := path.Clean(file.Name)
		if !path.IsAbs(name) {
			name = path.Join(r.directory, name)
		}
		if index = -1; isOwn(name) {
			index = r.table.file(name)
		}
		r.known[file] = index
	}
	return index
}

// statements returns the starts of the statements in the user's files. Of several at one address, the last counts.
func (r *unitReader) statements(unit *dwarf.Entry) (sites []Site, err error) {
	lines, err := r.data.LineReader(unit)
	if err != nil || lines == nil {
		return nil, err
	}
	// The linker moves the rows of a function that it has discarded to address 0, from where they may reach into code.
	starts, discarded := true, false
	for {
		var row dwarf.LineEntry
		if err := lines.Next(&row); errors.Is(err, io.EOF) {
			r.files = lines.Files()
			return sites, nil
		} else if err != nil {
			return nil, err
		}
		if starts {
			discarded = !isCode(r.image, row.Address)
		}
		starts = row.EndSequence
		last := len(sites) - 1
		if row.EndSequence && last >= 0 && sites[last].Address == row.Address { // that row has no instructions
			sites = sites[:last]
		}
		if discarded || row.EndSequence || !row.IsStmt || row.Line <= 0 || r.fileIndex(row.File) < 0 {
			continue
		}
		if last >= 0 && sites[last].Address == row.Address {
			sites = sites[:last]
		}
		sites = append(sites, Site{Address: row.Address, File: r.fileIndex(row.File), Line: int32(row.Line)})
	}
}

// spans returns the sorted ranges of the unit's functions, and of the outermost calls that were inlined into them.
func (r *unitReader) spans(unit *dwarf.Entry) (functions, inlined []span, err error) {
	entries := r.data.Reader()
	entries.Seek(unit.Offset)
	for depth, first := 0, true; first || depth > 0; first = false {
		entry, err := entries.Next()
		if err != nil || entry == nil {
			return nil, nil, cmp.Or(err, io.ErrUnexpectedEOF)
		}
		list := &functions
		switch {
		case entry.Tag == 0:
			depth--
		case entry.Tag == dwarf.TagInlinedSubroutine:
			list = &inlined
			entries.SkipChildren()
		case entry.Children:
			depth++
		}
		if entry.Tag != dwarf.TagSubprogram && entry.Tag != dwarf.TagInlinedSubroutine {
			continue
		}
		ranges, err := r.ranges(entry)
		if err != nil {
			return nil, nil, err
		}
		for _, addresses := range ranges {
			if addresses[0] < addresses[1] && isCode(r.image, addresses[0]) {
				*list = append(*list, span{addresses[0], addresses[1], entry})
			}
		}
	}
	byStart := func(a, b span) int { return cmp.Compare(a.start, b.start) }
	slices.SortFunc(functions, byStart)
	slices.SortFunc(inlined, byStart)
	return functions, inlined, nil
}

// ranges returns the addresses of an entry. Package dwarf takes their base from the unit, and a split unit leaves it to
// its skeleton, so the entry is then passed as a unit with that base.
func (r *unitReader) ranges(entry *dwarf.Entry) ([][2]uint64, error) {
	if r.base != 0 {
		fields := slices.Concat([]dwarf.Field{{Attr: dwarf.AttrEntrypc, Val: r.base}}, entry.Field)
		entry = &dwarf.Entry{Offset: entry.Offset, Tag: dwarf.TagCompileUnit, Field: fields}
	}
	return r.data.Ranges(entry)
}

func (r *unitReader) describe(entry *dwarf.Entry) Function {
	name, _ := r.declaring(entry, dwarf.AttrName).Val(dwarf.AttrName).(string)
	line, _ := r.declaring(entry, dwarf.AttrDeclLine).Val(dwarf.AttrDeclLine).(int64)
	file := r.declaredFile(r.declaring(entry, dwarf.AttrDeclFile))
	return Function{Name: cmp.Or(name, "?"), File: file, Line: int32(line)}
}

// declaredFile returns the index of an entry's file, or -1. The entry's number refers to the files of its own unit,
// which after link-time optimization is not the unit with the code.
func (r *unitReader) declaredFile(entry *dwarf.Entry) int32 {
	after, _ := slices.BinarySearchFunc(r.units, entry.Offset, func(u *unitReader, offset dwarf.Offset) int {
		return cmp.Compare(u.unit.Offset, offset)
	})
	owner := r.units[max(after-1, 0)]
	if owner.files == nil {
		if lines, err := r.data.LineReader(owner.unit); err == nil && lines != nil {
			owner.files = lines.Files()
		}
	}
	number, ok := entry.Val(dwarf.AttrDeclFile).(int64)
	if !ok || uint64(number) >= uint64(len(owner.files)) {
		return -1
	}
	return owner.fileIndex(owner.files[number])
}

// declaring returns the entry that states an attribute of a function: its own, its declaration or its abstract
// instance. If none does, it returns one without the attribute.
func (r *unitReader) declaring(entry *dwarf.Entry, attribute dwarf.Attr) *dwarf.Entry {
	const maxReferences = 4
	for range maxReferences {
		if entry.Val(attribute) != nil {
			break
		}
		offset, ok := entry.Val(dwarf.AttrAbstractOrigin).(dwarf.Offset)
		if !ok {
			offset, ok = entry.Val(dwarf.AttrSpecification).(dwarf.Offset)
		}
		if !ok {
			break
		}
		entries := r.data.Reader()
		entries.Seek(offset)
		next, err := entries.Next()
		if err != nil || next == nil {
			break
		}
		entry = next
	}
	return entry
}
