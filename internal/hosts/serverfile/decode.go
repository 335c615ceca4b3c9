package serverfile

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"time"

	"go.yaml.in/yaml/v4"

	"raftsim/internal/model/script"
	"raftsim/internal/util/yamlfile"
)

// MaxSize is the size limit of a server file, in bytes.
const MaxSize = yamlfile.MaxSize

// maxBesideSize is the size limit of a file that a server file refers to, in bytes.
const maxBesideSize = 64 << 10

// maxPrograms bounds a file's hosts, services and processes together, because validation compares them in pairs.
const maxPrograms = 1000

// maxSettings bounds a file's variables and generated files together, because every start of a host handles its own.
const maxSettings = 10_000

// maxErrors bounds the errors that are shown. Printing one takes a pass over its line, which may be the whole file.
const maxErrors = 100

var fileFormat = yamlfile.Format{Name: "server file", Spaces: yamlfile.NotAsSeparator}

// Parse reads and validates a server file. The error is a [script.Errors] whose positions refer to path.
func Parse(path string, src []byte) (*File, error) {
	return ParseDerived(path, src, func(*yaml.Node) {})
}

// ParseDerived is like [Parse] for text that was generated from another file. relocate may change the positions in the
// document to those in that file.
func ParseDerived(path string, src []byte, relocate func(root *yaml.Node)) (*File, error) {
	d := &decoder{path: path}
	f := &File{}
	if root := d.document(src); root != nil {
		relocate(root)
		joinRepeated(root)
		f.Variables = d.substituteVariables(root)
		d.decode(root, reflect.ValueOf(f).Elem(), "the server file")
	}
	if len(d.errs) == 0 {
		d.validate(f)
	}
	if len(d.errs) > 0 {
		slices.SortStableFunc(d.errs, func(a, b *script.Error) int { return cmp.Compare(a.Line, b.Line) })
		if more := len(d.errs) - maxErrors; more > 0 {
			d.errs = d.errs[:maxErrors]
			d.errorf(script.Position{}, "%d more errors are not shown", more)
		}
		return nil, d.errs
	}
	return f, nil
}

// decoder fills in a File and collects all errors.
type decoder struct {
	path  string
	lines []string
	errs  script.Errors
	// programs counts the hosts, services and processes so far.
	programs int
	// settings counts the variables and generated files so far.
	settings int
	// extending is set if the keys are added to a value that may be shared, and that has its required keys already.
	extending bool
}

func (d *decoder) errorf(at script.Position, format string, args ...any) {
	e := &script.Error{File: d.path, Line: at.Line, Column: at.Column, What: fmt.Sprintf(format, args...)}
	if at.Line >= 1 && at.Line <= len(d.lines) {
		e.Text = d.lines[at.Line-1]
	}
	d.errs = append(d.errs, e)
}

func position(n *yaml.Node) script.Position { return script.Position{Line: n.Line, Column: n.Column} }

// document returns the root of the only YAML document, or nil after reporting an error.
func (d *decoder) document(src []byte) *yaml.Node {
	file, err := fileFormat.Parse(src)
	d.lines = file.Lines
	switch {
	case err != nil && err.Syntax:
		d.errorf(script.Position{Line: err.Line, Column: err.Column}, "%s (text with a {placeholder} needs quotes)", err.What)
	case err != nil:
		d.errorf(script.Position{Line: err.Line, Column: err.Column}, "%s", err.What)
	case file.Root == nil:
		d.errorf(script.Position{}, "the file is empty; a server file needs name and command")
	}
	return file.Root
}

// readBeside reads a file whose path is relative to the server file.
func (d *decoder) readBeside(name string) ([]byte, error) {
	if !filepath.IsAbs(name) {
		name = filepath.Join(filepath.Dir(d.path), name)
	}
	info, err := os.Stat(name)
	if err != nil {
		return nil, err
	}
	if !info.Mode().IsRegular() || info.Size() > maxBesideSize {
		return nil, fmt.Errorf("%s is not a regular file of at most %d KiB", name, maxBesideSize>>10)
	}
	return os.ReadFile(name)
}

// decode stores the node in v. Errors call the value by name.
func (d *decoder) decode(n *yaml.Node, v reflect.Value, name string) {
	switch {
	case n.Kind == yaml.AliasNode || n.Style&yaml.TaggedStyle != 0:
		d.errorf(position(n), "%s: aliases and tags are not supported; write the value out", name)
	case n.Tag == "!!null":
		d.errorf(position(n), "%s has no value", name)
	case v.Kind() == reflect.Pointer:
		fresh := reflect.New(v.Type().Elem())
		if !v.IsNil() && d.extending {
			fresh.Elem().Set(v.Elem())
		}
		v.Set(fresh)
		d.decode(n, v.Elem(), name)
	case v.Type() == reflect.TypeFor[JSON]() && n.Kind == yaml.MappingNode:
		v.Set(reflect.ValueOf(JSON{Template{position(n), d.toJSON(n, name)}}))
	case v.Type() == reflect.TypeFor[Wire]() && n.Kind == yaml.ScalarNode:
		if n.Value != "none" {
			d.errorf(position(n), "%s must be none, or a mapping with keys such as proto and fields", name)
		}
		v.Set(reflect.ValueOf(Wire{Position: position(n), None: true}))
	case v.Type() == reflect.TypeFor[Client]() && n.Kind == yaml.ScalarNode:
		if n.Value != "none" {
			d.errorf(position(n), "%s must be none, or a mapping with a key such as http", name)
		}
		v.Set(reflect.ValueOf(Client{None: true}))
	case v.Type() == reflect.TypeFor[Field]() && n.Kind == yaml.ScalarNode:
		v.Set(reflect.ValueOf(Field{Position: position(n), Name: Text{position(n), n.Value}}))
	case v.Type() == reflect.TypeFor[Knob]() && n.Kind != yaml.MappingNode:
		v.Set(reflect.ValueOf(Knob{Position: position(n)}))
		d.decodeList(n, v.FieldByName("Values"), name)
	case v.Type() == reflect.TypeFor[Paths]() && n.Kind == yaml.ScalarNode:
		v.Set(reflect.ValueOf(Paths{{position(n), n.Value}}))
	case v.Type() == reflect.TypeFor[Addresses]() && n.Kind == yaml.ScalarNode:
		v.Set(reflect.ValueOf(Addresses{{position(n), n.Value}}))
	case scalarTypes(v.Type()) != nil:
		if err := decodeScalar(n, v.Addr().Interface()); err != nil {
			d.errorf(position(n), "%s: %v", name, err)
		}
	case v.Type() == reflect.TypeFor[[]Generated]():
		d.countSettings(n, len(n.Content))
		d.decodeList(n, v, name)
	case v.Kind() == reflect.Slice:
		d.decodeList(n, v, name)
	case n.Kind != yaml.MappingNode:
		d.errorf(position(n), "%s must be a mapping of keys to values", name)
	case v.Kind() == reflect.Map:
		v.Set(reflect.MakeMap(v.Type()))
		valid := validKey
		if name == "env" {
			valid = validVariable
			d.countSettings(n, len(n.Content)/2)
		}
		d.eachValidPair(n, valid, func(key, value *yaml.Node) {
			element := reflect.New(v.Type().Elem()).Elem()
			if t := element.Type(); t == reflect.TypeFor[*Host]() || t == reflect.TypeFor[*Program]() {
				d.countProgram(key)
			}
			d.decode(value, element, key.Value)
			v.SetMapIndex(reflect.ValueOf(key.Value), element)
		})
	default:
		d.decodeStruct(n, v, name)
	}
}

func (d *decoder) countProgram(key *yaml.Node) {
	d.programs++
	if d.programs == maxPrograms+1 {
		d.errorf(position(key),
			"the file has more than %d hosts, services and processes; keep those that the nodes need", maxPrograms)
	}
}

func (d *decoder) countSettings(n *yaml.Node, count int) {
	before := d.settings
	d.settings += count
	if before <= maxSettings && d.settings > maxSettings {
		d.errorf(position(n),
			"the file has more than %d variables and generated files; keep those that the nodes need", maxSettings)
	}
}

// toJSON returns the JSON text of a value.
func (d *decoder) toJSON(n *yaml.Node, name string) string {
	var parts []string
	switch {
	case n.Kind == yaml.MappingNode:
		d.eachPair(n, func(key, value *yaml.Node) {
			parts = append(parts, `"`+key.Value+`":`+d.toJSON(value, key.Value))
		})
		return "{" + strings.Join(parts, ",") + "}"
	case n.Kind == yaml.SequenceNode:
		for _, item := range n.Content {
			parts = append(parts, d.toJSON(item, name))
		}
		return "[" + strings.Join(parts, ",") + "]"
	case n.Kind != yaml.ScalarNode || n.Tag == "!!null":
		d.errorf(position(n), `%s needs a value; a placeholder needs quotes, as in "{key}"`, name)
	case n.Tag != "!!str" && json.Valid([]byte(n.Value)):
		return n.Value
	}
	text, err := json.Marshal(n.Value)
	if err != nil {
		d.errorf(position(n), "%s: %v", name, err)
	}
	return string(text)
}

func (d *decoder) decodeList(n *yaml.Node, v reflect.Value, name string) {
	if n.Kind != yaml.SequenceNode || len(n.Content) == 0 {
		d.errorf(position(n), "%s must be a list with at least one element, such as [a, b]", name)
		return
	}
	added := reflect.MakeSlice(v.Type(), len(n.Content), len(n.Content))
	for i, item := range n.Content {
		d.decode(item, added.Index(i), name)
	}
	v.Set(reflect.AppendSlice(v.Slice3(0, v.Len(), v.Len()), added))
}

var (
	validKey = regexp.MustCompile(`^[\w.-]+$`)
	// validVariable allows names such as Logging:Level and peers[0].
	validVariable = regexp.MustCompile(`^[^=\s\x00]+$`)
)

// eachPair visits the entries of a mapping and returns their keys.
func (d *decoder) eachPair(n *yaml.Node, visit func(key, value *yaml.Node)) map[string]bool {
	return d.eachValidPair(n, validKey, visit)
}

func (d *decoder) eachValidPair(n *yaml.Node, valid *regexp.Regexp, visit func(key, value *yaml.Node)) map[string]bool {
	seen := map[string]bool{}
	for pair := range slices.Chunk(n.Content, 2) {
		switch key := pair[0]; {
		case key.Kind != yaml.ScalarNode || !valid.MatchString(key.Value):
			d.errorf(position(key), "a key consists of letters, digits, dots, dashes and underscores")
		case seen[key.Value]:
			d.errorf(position(key), "%s is given twice", key.Value)
		default:
			seen[key.Value] = true
			visit(key, pair[1])
		}
	}
	return seen
}

func (d *decoder) decodeStruct(n *yaml.Node, v reflect.Value, name string) {
	extends := d.extending && !v.IsZero()
	if at := v.FieldByName("Position"); at.IsValid() && !extends {
		at.Set(reflect.ValueOf(position(n)))
	}
	fields := fieldsOf(v.Type())
	var keys []string
	for _, f := range fields {
		keys = append(keys, f.key)
	}
	misspelled := false
	given := d.eachPair(n, func(key, value *yaml.Node) {
		if i := slices.Index(keys, key.Value); i >= 0 {
			// A guessed request may come with these keys, but those of the file take precedence.
			kept := slices.Contains([]string{"address", "ok", "value", "missing"}, key.Value)
			if field := v.FieldByIndex(fields[i].Index); field.IsZero() || !kept {
				d.decode(value, field, key.Value)
			}
			return
		}
		misspelled = true
		d.errorf(position(key), "unknown key %q in %s; %s", key.Value, name, suggest(key.Value, keys))
	})
	toBeGuessed := name == "read" && !given["method"] && !given["request"] && !given["args"]
	for _, f := range fields {
		if f.required && !given[f.key] && !misspelled && !extends && !toBeGuessed {
			d.errorf(position(n), "%s is missing in %s", f.key, name)
		}
	}
}

func suggest(word string, known []string) string {
	if near := script.Nearest(word, known); near != "" {
		return fmt.Sprintf("did you mean %q?", near)
	}
	return "expected one of " + strings.Join(known, ", ")
}

// field is a struct field that has a key in the file.
type field struct {
	reflect.StructField
	key      string
	required bool
}

func fieldsOf(t reflect.Type) []field {
	var fields []field
	for _, f := range reflect.VisibleFields(t) {
		if key, required := strings.CutSuffix(f.Tag.Get("key"), ",required"); key != "" {
			fields = append(fields, field{f, key, required})
		}
	}
	return fields
}

// scalarTypes returns the JSON types that t accepts, or nil if t is not written as a scalar.
func scalarTypes(t reflect.Type) []string {
	switch reflect.Zero(t).Interface().(type) {
	case Text, Template:
		return []string{"string", "number", "boolean"}
	case Pattern, Range, Restart, Date, time.Duration, script.PPM:
		return []string{"string"}
	case JSON:
		return []string{"object", "string"}
	case int:
		return []string{"integer"}
	case Match, Signal:
		return []string{"string", "integer"}
	case bool:
		return []string{"boolean"}
	}
	return nil
}

func decodeScalar(n *yaml.Node, target any) (err error) {
	if n.Kind != yaml.ScalarNode {
		return errors.New(`expected a single value; text that starts with a brace needs quotes, as in "{name}"`)
	}
	switch target := target.(type) {
	case *Text:
		*target = Text{position(n), n.Value}
	case *Template:
		*target = Template{position(n), n.Value}
	case *JSON:
		target.Template = Template{position(n), n.Value}
	case *int:
		if *target = number(n.Value); *target < 1 {
			return errors.New("expected a positive integer")
		}
	case *Pattern:
		target.Position = position(n)
		target.Regexp, err = compile(n.Value)
	case *Match:
		if target.Code = number(n.Value); target.Code == 0 && n.Value != "0" {
			target.Pattern, err = compile(n.Value)
		}
	case *Date:
		*target, err = parseDate(n.Value)
	case *Restart:
		*target, err = parseRestart(n.Value)
	case *Signal:
		*target, err = ParseSignal(n.Value)
	case *Range:
		*target, err = parseRange(n.Value)
	case *script.PPM:
		*target, err = script.ParsePercent(n.Value)
	case *time.Duration:
		if *target, err = time.ParseDuration(n.Value); err != nil || *target < 0 || *target > 10*time.Minute {
			return errors.New("expected a duration of at most 10m, such as 5s")
		}
	case *bool:
		if n.Tag != "!!bool" {
			return errors.New("expected true or false")
		}
		err = n.Decode(target)
	}
	return err
}

func compile(pattern string) (*regexp.Regexp, error) {
	if pattern == "" {
		return nil, errors.New("an empty pattern matches everything; write '^$' to match empty text")
	}
	return regexp.Compile(pattern)
}

func parseDate(text string) (Date, error) {
	// These are the forms of a YAML timestamp. One without a zone is in UTC.
	layouts := []string{"2006-1-2"}
	for _, separator := range []string{"T", "t", " "} {
		for _, zone := range []string{"", "Z07:00", " Z07:00", "Z07", " Z07"} {
			layouts = append(layouts, "2006-1-2"+separator+"15:04:05"+zone)
		}
	}
	for _, layout := range layouts {
		if t, err := time.Parse(layout, text); err == nil && t.Year() >= 2000 && t.Year() < 2100 {
			return Date{t}, nil
		}
	}
	return Date{}, errors.New("expected a date from 2000 to 2099, such as 2026-06-01 or 2026-06-01T12:00:00Z")
}

func parseRange(text string) (Range, error) {
	from, to, _ := strings.Cut(text, "..")
	low, errLow := time.ParseDuration(from)
	high, errHigh := time.ParseDuration(to)
	if errLow != nil || errHigh != nil || low < time.Millisecond || high <= low || high > time.Minute {
		return Range{}, errors.New("expected an increasing range between 1ms and 1m, such as 1s..2s")
	}
	return Range{low, high}, nil
}
