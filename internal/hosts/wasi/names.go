package wasi

import (
	"bytes"
	"debug/gosym"
	"fmt"
	"path"
	"strconv"
	"strings"
)

// The go tool strips the names of functions from the tests that it runs. Go's runtime has them all the same, for the traces of panics: in a table in
// the program's memory.

// goTable is how that table begins: its version, and the sizes of an instruction and a pointer.
var goTable = []byte{0xf1, 0xff, 0xff, 0xff, 0, 0, 1, 8}

// firstFunction is the number that Go gives the first function of a program.
const firstFunction = 0x1000

// named puts names in the place of numbers such as $17, where the program is Go's. Imports are how many functions it has from outside.
func (i *instance) named(functions []string, imports int) []string {
	var table *gosym.Table
	for k, f := range functions {
		text, nameless := strings.CutPrefix(f, "$")
		index, err := strconv.Atoi(text)
		if !nameless || err != nil || index < imports {
			continue
		}
		if table == nil {
			if table = i.table(); table == nil {
				break
			}
		}
		if name := nameIn(table, uint64(index-imports)); name != "" {
			functions[k] = name
		}
	}
	return functions
}

func (i *instance) table() *gosym.Table {
	all := i.at(0, i.memory.Size())
	begin := bytes.Index(all, goTable)
	if begin < 0 {
		return nil
	}
	t, err := gosym.NewTable(nil, gosym.NewLineTable(all[begin:], 0))
	if err != nil || len(t.Funcs) == 0 {
		return nil
	}
	return t
}

// nameIn is the name of a function and where it begins, "" if the table has none. The program may have damaged the table.
func nameIn(t *gosym.Table, function uint64) (name string) {
	defer func() {
		if recover() != nil {
			name = ""
		}
	}()
	entry := function + firstFunction
	if t.Funcs[0].Entry == 0 { // earlier versions of Go have addresses there, whose upper bits are the number
		entry = function << 16
	}
	file, line, f := t.PCToLine(entry)
	if f == nil {
		return ""
	}
	return fmt.Sprintf("%s (%s:%d)", f.Name, path.Base(file), line)
}
