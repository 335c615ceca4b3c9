// Package reference builds the reference tables from the declarations that they describe. `raftsim docs` prints them,
// and `go generate` writes them into the manual.
package reference

import (
	"regexp"
	"slices"
	"strings"
	"unicode"

	"raftsim/internal/util/phrase"
)

// Topic is a group of tables that `raftsim docs NAME` prints.
type Topic struct {
	Name, About string
	Tables      []Table
}

// Table is a list of definitions. The first cell of a row is the term that it defines.
type Table struct {
	// Name identifies the table in the manual's <!-- generated: NAME --> marks.
	Name string
	// Title introduces the table in a terminal.
	Title  string
	Header []string
	// Rows may have several lines in their second cell.
	Rows [][]string
	// Sections gives each row a heading in Markdown, followed by the first line of its cell and a list of the others.
	Sections bool
}

// Terms returns the terms that a row defines. Its first cell separates several by commas.
func Terms(row []string) []string { return strings.Split(row[0], ", ") }

// Markdown returns the table without its title.
func (t Table) Markdown() string {
	if t.Sections {
		return t.sections()
	}
	var b strings.Builder
	b.WriteString("| " + strings.Join(t.Header, " | ") + " |\n|" + strings.Repeat("---|", len(t.Header)) + "\n")
	for _, rows := range siblings(t.Rows) {
		var terms []string
		for _, row := range rows {
			terms = append(terms, Terms(row)...)
		}
		b.WriteString("| `" + strings.Join(terms, "`, `") + "` |")
		for _, cell := range rows[0][1:] {
			b.WriteString(" " + markdownEscapes.Replace(cell) + " |")
		}
		b.WriteString("\n")
	}
	return b.String()
}

func (t Table) sections() string {
	var sections []string
	for _, row := range t.Rows {
		first, list, _ := strings.Cut(markdownEscapes.Replace(row[1]), "\n")
		sections = append(sections, "### "+row[0]+"\n\n"+first+"\n\n"+wrapLines("", "", list))
	}
	return strings.Join(sections, "\n")
}

// siblings groups the rows that differ only in the second part of a longer key, as client.http.read and
// client.grpc.read do.
func siblings(rows [][]string) (groups [][][]string) {
	for _, row := range rows {
		key := strings.SplitN(row[0], ".", 3)
		i := slices.IndexFunc(groups, func(group [][]string) bool {
			other := strings.SplitN(group[0][0], ".", 3)
			return len(key) == 3 && len(other) == 3 && key[0] == other[0] && key[2] == other[2] &&
				slices.Equal(row[1:], group[0][1:])
		})
		if i < 0 {
			i, groups = len(groups), append(groups, nil)
		}
		groups[i] = append(groups[i], row)
	}
	return groups
}

var markdownEscapes = strings.NewReplacer("|", `\|`, "*", `\*`, "<", "&lt;")

const (
	lineWidth = 100
	// maxTermWidth is the width above which a term gets a line of its own.
	maxTermWidth = 34
)

// Text returns the table for a terminal. Cells after the second are labelled with their header.
func (t Table) Text() string {
	width := 0
	for _, row := range t.Rows {
		if len(row[0]) <= maxTermWidth {
			width = max(width, len(row[0]))
		}
	}
	indent := strings.Repeat(" ", width+4)
	var b strings.Builder
	b.WriteString(wrap("", "", t.Title))
	for _, row := range t.Rows {
		first := "  " + row[0]
		if len(row[0]) > width {
			b.WriteString(first + "\n")
			first = ""
		}
		b.WriteString(wrapLines(first+indent[len(first):], indent, row[1]))
		for i := 2; i < len(row); i++ {
			if row[i] != "" {
				b.WriteString(wrap(indent, indent, t.Header[i]+": "+row[i]))
			}
		}
	}
	return b.String()
}

// Find returns the rows that define a word, alone or as the start or end of a dotted key.
func (t Table) Find(word string) Table {
	found := t
	found.Rows = nil
	for _, row := range t.Rows {
		if slices.Contains(Terms(row), word) || strings.HasSuffix(row[0], "."+word) ||
			strings.HasPrefix(row[0], word+".") {
			found.Rows = append(found.Rows, row)
		}
	}
	return found
}

// Search returns the rows that have all of the words, in any case.
func (t Table) Search(words []string) Table {
	found := t
	found.Rows = slices.DeleteFunc(slices.Clone(t.Rows), func(row []string) bool {
		has := Words(strings.Join(row, " "))
		return slices.ContainsFunc(words, func(word string) bool { return !slices.Contains(has, word) })
	})
	return found
}

// Words splits a text into its runs of letters, in lower case.
func Words(text string) []string {
	return strings.FieldsFunc(strings.ToLower(text), func(c rune) bool { return !unicode.IsLetter(c) })
}

var listNumber = regexp.MustCompile(`^\d+\. `)

// wrapLines is like [wrap], but keeps the line breaks of text, and aligns a numbered item after its number.
func wrapLines(first, indent, text string) string {
	var b strings.Builder
	for line := range strings.SplitSeq(text, "\n") {
		number := listNumber.FindString(line)
		b.WriteString(wrap(first+number, indent+strings.Repeat(" ", len(number)), line[len(number):]))
		first = indent
	}
	return b.String()
}

// wrap breaks text into lines. The first line starts with first, and the others with indent, which is as wide.
func wrap(first, indent, text string) string {
	lines := phrase.BreakLine(strings.Join(strings.Fields(text), " "), lineWidth-len(indent))
	return strings.TrimRight(first+strings.Join(lines, "\n"+indent), " ") + "\n"
}
