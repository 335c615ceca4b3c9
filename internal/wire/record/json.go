package record

import (
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"strings"
)

// ErrTooComplex is the error for a value beyond [MaxDepth] or [MaxValues].
var ErrTooComplex = errors.New("a message is nested too deeply or has too many fields")

// ParseJSON decodes one JSON value. Objects keep the order of their fields.
func ParseJSON(data []byte) (Value, error) {
	if !json.Valid(data) {
		return Value{}, fmt.Errorf("invalid JSON: %.60q", data)
	}
	p := jsonParser{rest: string(data)}
	return p.value(0)
}

// Number converts a decimal number. Fractions become [Text]; 2.0 is the integer 2, because some encoders print all
// numbers that way.
func Number(text string) Value {
	if whole, fraction, found := strings.Cut(text, "."); found && strings.Trim(fraction, "0") == "" {
		text = whole
	}
	if n, err := strconv.ParseInt(text, 10, 64); err == nil {
		return Integer(n)
	}
	if n, err := strconv.ParseUint(text, 10, 64); err == nil {
		return Integer(int64(n))
	}
	return String(text)
}

// jsonParser walks text that is known to be valid JSON. It is several times faster than json.Decoder's tokens.
type jsonParser struct {
	rest   string
	values int
}

// next skips white space and separators, and returns the first byte of the next token.
func (p *jsonParser) next() byte {
	for p.rest[0] <= ' ' || p.rest[0] == ',' || p.rest[0] == ':' {
		p.rest = p.rest[1:]
	}
	return p.rest[0]
}

func (p *jsonParser) value(depth int) (Value, error) {
	if p.values++; depth > MaxDepth || p.values > MaxValues {
		return Value{}, ErrTooComplex
	}
	switch p.next() {
	case '{':
		return p.fields(Object, '}', depth)
	case '[':
		return p.fields(List, ']', depth)
	case '"':
		text, err := p.text()
		return String(text), err
	}
	end := strings.IndexAny(p.rest, ",]} \t\r\n")
	if end < 0 {
		end = len(p.rest)
	}
	token := p.rest[:end]
	p.rest = p.rest[end:]
	switch token {
	case "null":
		return Value{}, nil
	case "true", "false":
		return Boolean(token == "true"), nil
	}
	return Number(token), nil
}

func (p *jsonParser) fields(kind Kind, closer byte, depth int) (Value, error) {
	v := Value{Kind: kind}
	p.rest = p.rest[1:]
	for p.next() != closer {
		var f Field
		var err error
		if kind == Object {
			if f.Name, err = p.text(); err != nil {
				return Value{}, err
			}
		}
		if f.Value, err = p.value(depth + 1); err != nil {
			return Value{}, err
		}
		v.Fields = append(v.Fields, f)
	}
	p.rest = p.rest[1:]
	return v, nil
}

func (p *jsonParser) text() (string, error) {
	end, escaped := 1, false
	for ; p.rest[end] != '"'; end++ {
		if p.rest[end] == '\\' {
			escaped = true
			end++
		}
	}
	quoted := p.rest[:end+1]
	p.rest = p.rest[end+1:]
	if !escaped {
		return quoted[1:end], nil
	}
	var text string
	err := json.Unmarshal([]byte(quoted), &text)
	return text, err
}
