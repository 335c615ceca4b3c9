// Package edn reads EDN (github.com/edn-format/edn), the format of Jepsen's histories, and JSON. It reads one form at
// a time, so a long history is never held in memory as one tree.
//
// Tags are dropped: #jepsen.history.Op{…} is a map. Numbers and characters keep their source text, except that whole
// numbers lose their fraction and exponent.
package edn

import (
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Kind is the type of a form.
type Kind uint8

// The kinds of forms. Lists and vectors are both a Sequence, because Clojure treats them as equal.
const (
	Nil Kind = iota
	Bool
	Number
	String
	Character
	Keyword
	Symbol
	Sequence
	Set
	Map
)

// Value is a form. Text holds a scalar: a string's content, a keyword's name without the colon, or the source text.
// Items holds the elements of a collection; in a map, keys and values alternate.
type Value struct {
	Kind Kind
	// Float reports whether a number was written with a fraction or an exponent.
	Float bool
	Text  string
	Items []Value
}

// Get looks up the map entry whose key is a keyword, string or symbol with the given name.
func (v *Value) Get(name string) (Value, bool) {
	if v.Kind == Map {
		for i := 0; i+1 < len(v.Items); i += 2 {
			if k := &v.Items[i]; k.Text == name && (k.Kind == Keyword || k.Kind == String || k.Kind == Symbol) {
				return v.Items[i+1], true
			}
		}
	}
	return Value{}, false
}

// Clone returns a deep copy, which does not keep the source text in memory.
func (v *Value) Clone() Value {
	c := Value{Kind: v.Kind, Float: v.Float, Text: strings.Clone(v.Text), Items: slices.Clone(v.Items)}
	for i := range c.Items {
		c.Items[i] = c.Items[i].Clone()
	}
	return c
}

// Equal reports whether two forms are the same, with their elements in the same order.
func (v *Value) Equal(w *Value) bool {
	if v.Kind != w.Kind || v.Float != w.Float || v.Text != w.Text || len(v.Items) != len(w.Items) {
		return false
	}
	for i := range v.Items {
		if !v.Items[i].Equal(&w.Items[i]) {
			return false
		}
	}
	return true
}

// mostDepth is how deep forms may be nested.
const mostDepth = 100

// Reader reads a stream of forms.
type Reader struct {
	text string
	at   int
	line int
	// formLine is the first line of the form that Next returned last.
	formLine int
	// inside is the closing bracket of the sequence around everything, once its elements are read one by one.
	inside byte
	// open holds the elements of the collections that are being read, and closed those of the finished ones.
	open, closed []Value
}

// NewReader returns a reader of text, which must be UTF-8.
func NewReader(text string) *Reader { return &Reader{text: text, line: 1} }

// Line is the line on which the next form begins, or the reader stopped, counted from 1.
func (r *Reader) Line() int {
	r.blank()
	return r.line
}

// Next returns the next form, or io.EOF. A top-level sequence of collections is returned element by element. The next
// call reuses the form's Items.
func (r *Reader) Next() (Value, error) {
	for {
		if err := r.skip(0); err != nil {
			return Value{}, err
		}
		if r.at == len(r.text) {
			if r.inside != 0 {
				return Value{}, fmt.Errorf("the history is missing its closing %q", r.inside)
			}
			return Value{}, io.EOF
		}
		c := r.text[r.at]
		switch {
		case r.inside != 0 && c == r.inside:
			r.at++
			r.inside = 0
			continue
		case r.inside == 0 && (c == '[' || c == '(') && r.nests():
			r.at++
			r.inside = closing(c)
			continue
		}
		r.formLine, r.closed = r.line, r.closed[:0]
		return r.form(0)
	}
}

// Form returns the next form whole, even if it is a top-level sequence.
func (r *Reader) Form() (Value, error) {
	if err := r.skip(0); err != nil {
		return Value{}, err
	}
	return r.form(0)
}

// Rest returns the text that has not been read.
func (r *Reader) Rest() string { return r.text[r.at:] }

// nests says whether the sequence that begins here is empty, or one of collections.
func (r *Reader) nests() bool {
	ahead := Reader{text: r.text, at: r.at + 1}
	if ahead.skip(0) != nil || ahead.at == len(ahead.text) {
		return false
	}
	switch ahead.text[ahead.at] {
	case '{', '[', '(', '#', ']', ')':
		return true
	}
	return false
}

func closing(c byte) byte {
	switch c {
	case '(':
		return ')'
	case '[':
		return ']'
	}
	return '}'
}

// blank skips blanks, commas and comments.
func (r *Reader) blank() {
	for r.at < len(r.text) {
		switch r.text[r.at] {
		case '\n':
			r.line++
		case ' ', '\t', '\r', '\f', ',':
		case noBreak[0]:
			if !r.noBreak() {
				return
			}
			r.at++
		case ';':
			for r.at < len(r.text) && r.text[r.at] != '\n' {
				r.at++
			}
			continue
		default:
			return
		}
		r.at++
	}
}

// skip skips what says nothing: blanks, and forms discarded by #_.
func (r *Reader) skip(depth int) error {
	if depth > mostDepth {
		return fmt.Errorf("forms are nested more than %d deep", mostDepth)
	}
	for {
		r.blank()
		if r.at+1 >= len(r.text) || r.text[r.at] != '#' || r.text[r.at+1] != '_' {
			return nil
		}
		r.at += 2
		if err := r.skip(depth + 1); err != nil {
			return err
		}
		if _, err := r.form(depth + 1); err != nil {
			return err
		}
	}
}

var errUnfinished = errors.New("unexpected end of input")

func (r *Reader) form(depth int) (Value, error) {
	if depth > mostDepth {
		return Value{}, fmt.Errorf("forms are nested more than %d deep", mostDepth)
	}
	if r.at == len(r.text) {
		return Value{}, errUnfinished
	}
	switch c := r.text[r.at]; c {
	case '[', '(':
		r.at++
		return r.items(Sequence, closing(c), depth)
	case '{':
		r.at++
		return r.items(Map, '}', depth)
	case ']', ')', '}':
		return Value{}, fmt.Errorf("unmatched %q", c)
	case '"':
		return r.str()
	case '\\':
		return r.character()
	case '#':
		return r.dispatch(depth)
	case ':':
		r.at++
		name := r.token()
		if name == "" {
			return Value{}, errors.New("a colon without a name")
		}
		return Value{Kind: Keyword, Text: name}, checkVisible(name)
	}
	return r.word()
}

// dispatch reads a form that begins with #: a set, a tagged form, or a number without digits such as ##Inf. Clojure
// also prints regular expressions and vars, which become symbols with their source text.
func (r *Reader) dispatch(depth int) (Value, error) {
	r.at++
	if r.at == len(r.text) {
		return Value{}, errUnfinished
	}
	switch r.text[r.at] {
	case '{':
		r.at++
		return r.items(Set, '}', depth)
	case '#':
		r.at++
		return Value{Kind: Number, Text: r.token()}, nil
	case '\'':
		name := "#" + r.token()
		return Value{Kind: Symbol, Text: name}, checkVisible(name)
	case '"':
		return r.regexp()
	}
	if r.token() == "" {
		return Value{}, errors.New("a # without a tag")
	}
	if err := r.skip(depth + 1); err != nil {
		return Value{}, err
	}
	return r.form(depth + 1)
}

// regexp reads a regular expression from its opening quote. A backslash protects any character.
func (r *Reader) regexp() (Value, error) {
	for i := r.at + 1; i < len(r.text); i++ {
		switch r.text[i] {
		case '\\':
			i++
		case '"':
			text := r.text[r.at-1 : i+1]
			r.at, r.line = i+1, r.line+strings.Count(text, "\n")
			return Value{Kind: Symbol, Text: text}, nil
		}
	}
	return Value{}, errors.New("a regular expression has no closing quote")
}

// items reads up to a closing bracket.
func (r *Reader) items(kind Kind, end byte, depth int) (Value, error) {
	first := len(r.open)
	for {
		if err := r.skip(depth + 1); err != nil {
			return Value{}, err
		}
		if r.at == len(r.text) {
			return Value{}, errUnfinished
		}
		if r.text[r.at] == end {
			break
		}
		item, err := r.form(depth + 1)
		if err != nil {
			return Value{}, err
		}
		r.open = append(r.open, item)
		if kind == Map && (len(r.open)-first)%2 != 0 {
			r.colon()
		}
	}
	r.at++
	items := r.open[first:]
	r.open = r.open[:first]
	switch {
	case kind == Map && len(items)%2 != 0:
		return Value{}, errors.New("a map has a key without a value")
	case len(items) == 0:
		items = nil
	case depth > 0: // the next element would overwrite them
		r.closed = append(r.closed, items...)
		items = slices.Clip(r.closed[len(r.closed)-len(items):])
	}
	return Value{Kind: kind, Items: items}, nil
}

// colon skips the colon that follows a name in JSON: one that touches the name, or stands between blanks. In EDN one begins a keyword.
func (r *Reader) colon() {
	if r.text[r.at-1] != '"' || r.at == len(r.text) {
		return
	}
	if r.text[r.at] == ':' {
		r.at++
		return
	}
	r.blank()
	if rest := r.text[r.at:]; len(rest) > 1 && rest[0] == ':' && (rest[1] == ' ' || rest[1] == '\t' || rest[1] == '\r' || rest[1] == '\n') {
		r.at++
	}
}

// token reads up to what ends a word.
func (r *Reader) token() string {
	rest := r.text[r.at:]
	for i := range len(rest) {
		if c := rest[i]; endsToken[c] && (c != noBreak[0] || strings.HasPrefix(rest[i:], noBreak)) {
			r.at += i
			return rest[:i]
		}
	}
	r.at = len(r.text)
	return rest
}

// endsToken has the first bytes of the delimiters.
var endsToken = func() (table [256]bool) {
	for _, c := range []byte(" \t\r\n\f,;\"()[]{}\\" + noBreak[:1]) {
		table[c] = true
	}
	return table
}()

// noBreak is the space that pages in a browser have, and what is copied from them.
const noBreak = "\u00a0"

func (r *Reader) noBreak() bool { return strings.HasPrefix(r.text[r.at:], noBreak) }

// word reads a number or a symbol.
func (r *Reader) word() (Value, error) {
	text := r.token()
	if isDigits(text) {
		return Value{Kind: Number, Text: text}, nil
	}
	if err := checkVisible(text); err != nil {
		return Value{}, err
	}
	switch text {
	case "":
		return Value{}, fmt.Errorf("unexpected character %q", r.text[r.at])
	case "nil", "null":
		return Value{}, nil
	case "true", "false":
		return Value{Kind: Bool, Text: text}, nil
	}
	digits := text
	if digits[0] == '-' || digits[0] == '+' {
		digits = digits[1:]
	}
	if digits == "" || digits[0] < '0' || digits[0] > '9' {
		return Value{Kind: Symbol, Text: text}, nil
	}
	if digits[len(digits)-1] == 'N' { // of any size, which says nothing of its value
		text = text[:len(text)-1]
	}
	return Value{Kind: Number, Text: Whole(text), Float: strings.ContainsAny(text, ".eE")}, nil
}

func isDigits(text string) bool {
	for i := range len(text) {
		if text[i] < '0' || text[i] > '9' {
			return false
		}
	}
	return text != ""
}

// checkVisible rejects a token with a control or format character, which would differ from a token that looks the same.
func checkVisible(token string) error {
	for i, c := range token {
		if ' ' <= c && c <= '~' {
			continue
		}
		if c == utf8.RuneError && token[i] < 0xa0 { // an 8-bit control character, which is not UTF-8
			c = rune(token[i])
		}
		if unicode.In(c, unicode.Cc, unicode.Cf) {
			return fmt.Errorf("%q contains the invisible character %U; remove it", token, c)
		}
	}
	return nil
}

// Whole rewrites a whole number such as 1.0 or 1e3 as an integer, and returns any other text unchanged.
func Whole(text string) string {
	if isDigits(text) || strings.IndexAny(text, ".eE") < 1 {
		return text
	}
	const exact = 1 << 53 // up to here a float64 is the number that was written
	if f, err := strconv.ParseFloat(text, 64); err == nil && f == math.Trunc(f) && math.Abs(f) < exact {
		return strconv.FormatInt(int64(f), 10)
	}
	return text
}

func (r *Reader) character() (Value, error) {
	r.at++
	_, n := utf8.DecodeRuneInString(r.text[r.at:])
	if n == 0 {
		return Value{}, errUnfinished
	}
	from := r.at
	r.at += n
	r.token()
	return Value{Kind: Character, Text: r.text[from:r.at]}, nil
}

func (r *Reader) str() (Value, error) {
	r.at++
	from := r.at
	for i := from; i < len(r.text); i++ {
		switch r.text[i] {
		case '\n':
			r.line++
		case '\\':
			return r.escaped(from, i)
		case '"':
			r.at = i + 1
			return Value{Kind: String, Text: r.text[from:i]}, nil
		}
	}
	return Value{}, errors.New("a string has no closing quote")
}

// escaped reads a string that began at from and has its first backslash at i.
func (r *Reader) escaped(from, i int) (Value, error) {
	out := []byte(r.text[from:i])
	for i < len(r.text) {
		c := r.text[i]
		i++
		switch c {
		case '"':
			r.at = i
			return Value{Kind: String, Text: string(out)}, nil
		case '\n':
			r.line++
		case '\\':
			var err error
			if out, i, err = r.escape(out, i); err != nil {
				return Value{}, err
			}
			continue
		}
		out = append(out, c)
	}
	return Value{}, errors.New("a string has no closing quote")
}

// escape adds what the escape whose letter is at i stands for.
func (r *Reader) escape(out []byte, i int) ([]byte, int, error) {
	if i == len(r.text) {
		return nil, 0, errors.New("a string has no closing quote")
	}
	const letters, meant = `tnrbf"\/`, "\t\n\r\b\f\"\\/"
	for n := range len(letters) {
		if letters[n] == r.text[i] {
			return append(out, meant[n]), i + 1, nil
		}
	}
	first, ok := r.unit(i)
	if !ok {
		return nil, 0, fmt.Errorf(`invalid escape \%c`, r.text[i])
	}
	i += 5
	if first < 0xd800 || first > 0xdfff {
		return utf8.AppendRune(out, first), i, nil
	}
	if i+1 < len(r.text) && r.text[i] == '\\' {
		if second, ok := r.unit(i + 1); ok && first < 0xdc00 && second >= 0xdc00 && second <= 0xdfff {
			return utf8.AppendRune(out, 0x10000+(first-0xd800)<<10+(second-0xdc00)), i + 6, nil
		}
	}
	return nil, 0, fmt.Errorf(`\u%x is an unpaired surrogate`, first)
}

// unit reads the u and the four digits of an escape such as \u00e4.
func (r *Reader) unit(i int) (rune, bool) {
	if i+5 > len(r.text) || r.text[i] != 'u' {
		return 0, false
	}
	v, err := strconv.ParseUint(r.text[i+1:i+5], 16, 16)
	return rune(v), err == nil
}

// Append appends the form as EDN, with elements in source order and separated by one space.
func (v *Value) Append(out []byte) []byte {
	brackets := ""
	switch v.Kind {
	case Nil:
		return append(out, "nil"...)
	case String:
		return strconv.AppendQuote(out, v.Text)
	case Keyword:
		return append(append(out, ':'), v.Text...)
	case Character:
		return append(append(out, '\\'), v.Text...)
	case Sequence:
		brackets = "[]"
	case Map:
		brackets = "{}"
	case Set:
		out = append(out, '#')
		brackets = "{}"
	default:
		return append(out, v.Text...)
	}
	out = append(out, brackets[0])
	for i := range v.Items {
		if i > 0 {
			out = append(out, ' ')
		}
		out = v.Items[i].Append(out)
	}
	return append(out, brackets[1])
}
