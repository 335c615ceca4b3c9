package reference

import (
	"reflect"
	"slices"
	"strings"
)

// Section selects the struct types whose keys form one table.
type Section struct {
	Name, Title string
	// Prefix precedes every key, as in "client.".
	Prefix string
	Types  []reflect.Type
}

// Keys describes a file format whose struct fields have the tags key and doc. A type that has no section is listed
// under the key that holds it, with dotted names, so a new key needs no change here.
func Keys(sections []Section) []Table {
	var listed []reflect.Type
	for _, s := range sections {
		listed = append(listed, s.Types...)
	}
	var tables []Table
	for _, s := range sections {
		table := Table{Name: s.Name, Title: s.Title, Header: []string{"key", "meaning"}}
		for _, t := range s.Types {
			table.Rows = append(table.Rows, keyRows(t, s.Prefix, listed)...)
		}
		tables = append(tables, table)
	}
	return tables
}

// keyRows lists the keys of t and of the types within it, except for those in listed.
func keyRows(t reflect.Type, prefix string, listed []reflect.Type) (rows [][]string) {
	for f := range t.Fields() {
		key, required := strings.CutSuffix(f.Tag.Get("key"), ",required")
		if key == "" && !f.Anonymous {
			continue
		}
		within := prefix
		if key != "" {
			meaning := f.Tag.Get("doc")
			if required {
				meaning += " Required."
			}
			rows = append(rows, []string{prefix + key, meaning})
			within += key + "."
		}
		inner := elementOf(f.Type)
		if inner.Kind() == reflect.Struct && !slices.Contains(listed, inner) {
			rows = append(rows, keyRows(inner, within, append(slices.Clip(listed), inner))...)
		}
	}
	return rows
}

func elementOf(t reflect.Type) reflect.Type {
	for t.Kind() == reflect.Pointer || t.Kind() == reflect.Slice || t.Kind() == reflect.Map {
		t = t.Elem()
	}
	return t
}
