// Package yamlfile parses the YAML files that people write: scenarios, server files, compose files, known failures and
// raftd's settings. It gives them one size limit, the same encodings and the same syntax errors. What the nodes mean is
// up to each format.
package yamlfile

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"

	"raftsim/internal/util/textfile"

	"go.yaml.in/yaml/v4"
)

// MaxSize is the size limit of a file, in bytes. The YAML library limits nesting to 10,000 levels.
const MaxSize = 4 << 20

// Format describes one kind of file.
type Format struct {
	// Name is the noun for such a file in messages, such as "scenario".
	Name string
	// Stream allows further documents after the first. They are not read.
	Stream bool
	// Refuses, if set, selects characters that YAML allows but this format does not.
	Refuses func(rune) bool
	// Spaces says where a no-break space is an error although the file is valid YAML.
	Spaces Spaces
}

// File is a parsed file.
type File struct {
	// Root is the value of the first document, or nil if the file has only comments and blank lines.
	Root *yaml.Node
	// Text is the file in UTF-8, without a byte-order mark. Lines are its lines, without their line breaks.
	Text  []byte
	Lines []string
}

// Error is a problem that keeps a file from being parsed.
type Error struct {
	// Line and Column are one-based, and Column counts characters.
	Line, Column int
	// What describes the problem and its fix in one line.
	What string
	// Syntax marks an error that the YAML parser found, and for which this package has no fix to offer.
	Syntax bool
}

// Error returns "line:column: what". The caller adds the file's name.
func (e *Error) Error() string { return fmt.Sprintf("%d:%d: %s", e.Line, e.Column, e.What) }

// ReadAll reads the text of a file for [Format.Parse]. It stops as soon as the text is too large to be parsed.
func ReadAll(r io.Reader) ([]byte, error) { return io.ReadAll(io.LimitReader(r, MaxSize+1)) }

// Parse parses text in UTF-8, or in UTF-16 with a byte-order mark. It never panics. After an error the file has no
// Root, but has the Lines to which the error refers.
func (f Format) Parse(src []byte) (File, *Error) {
	if len(src) > MaxSize {
		return File{}, &Error{Line: 1, Column: 1, What: fmt.Sprintf(
			"the file is larger than %d MiB; expected a %s in YAML", MaxSize>>20, f.Name)}
	}
	file := File{Text: textfile.Decode(src)}
	file.Lines = strings.Split(strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(string(file.Text)), "\n")
	if err := f.checkCharacters(file.Lines); err != nil {
		return file, err
	}
	documents, err := f.load(file.Text)
	if err != nil {
		return file, f.explain(file, err)
	}
	if len(documents) > 1 {
		what := fmt.Sprintf("a second document starts here; a %s is one YAML document", f.Name)
		return file, &Error{Line: documents[1].Line, Column: documents[1].Column, What: what}
	}
	if len(documents) == 0 || len(documents[0].Content) == 0 {
		return file, nil
	}
	root := documents[0].Content[0]
	if err := f.Spaces.check(root, file.Lines); err != nil {
		return file, err
	}
	file.Root = root
	return file, nil
}

// load returns the first document, and the second if the format allows only one.
func (f Format) load(text []byte) ([]*yaml.Node, error) {
	loader, err := yaml.NewLoader(bytes.NewReader(text))
	if err != nil {
		return nil, err
	}
	wanted := 2
	if f.Stream {
		wanted = 1
	}
	var documents []*yaml.Node
	for range wanted {
		document, err := next(loader)
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return nil, err
		}
		documents = append(documents, document)
	}
	return documents, nil
}

// next reads one document. The library panics on some malformed input.
func next(loader *yaml.Loader) (document *yaml.Node, err error) {
	defer func() {
		if cause := recover(); cause != nil {
			err = fmt.Errorf("the parser failed: %v", cause)
		}
	}()
	document = &yaml.Node{}
	return document, loader.Load(document)
}
