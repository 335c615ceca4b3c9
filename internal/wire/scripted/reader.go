package scripted

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"slices"

	"go.starlark.net/starlark"

	"raftsim/internal/wire/framing"
)

// errIncomplete abandons a call of decode whose stream has too few bytes so far.
var errIncomplete = errors.New("waiting")

// reader reads bytes in order. They are returned as Starlark strings, which may hold any bytes.
type reader struct {
	data []byte
	at   int
	// open means that more bytes may arrive. needs is then the length at which the latest read could succeed.
	open  bool
	needs int
}

func (*reader) String() string        { return "<reader>" }
func (*reader) Type() string          { return "reader" }
func (*reader) Freeze()               {}
func (*reader) Truth() starlark.Bool  { return true }
func (*reader) Hash() (uint32, error) { return 0, errors.New("unhashable type: reader") }
func (*reader) AttrNames() []string   { return slices.Sorted(maps.Keys(readerMethods)) }

type arguments = starlark.Tuple

func (r *reader) Attr(name string) (starlark.Value, error) {
	if method := readerMethods[name]; method != nil {
		return method.BindReceiver(r), nil
	}
	return nil, nil
}

var readerMethods = newReaderMethods()

func newReaderMethods() map[string]*starlark.Builtin {
	all := map[string]*starlark.Builtin{}
	add := func(name string, f func(*reader, *starlark.Thread, string, arguments) (starlark.Value, error)) {
		all[name] = starlark.NewBuiltin(name,
			func(t *starlark.Thread, b *starlark.Builtin, args arguments, keywords []starlark.Tuple) (starlark.Value, error) {
				if len(keywords) > 0 {
					return nil, fmt.Errorf("%s takes no keyword arguments", name)
				}
				return f(b.Receiver().(*reader), t, name, args)
			})
	}
	add("read", (*reader).read)
	add("until", (*reader).until)
	add("json", (*reader).json)
	add("unpack", (*reader).unpack)
	add("remaining", (*reader).remaining)
	add("uvarint", (*reader).varint)
	add("varint", (*reader).varint)
	add("u8", integer{size: 1}.read)
	add("i8", integer{size: 1, signed: true}.read)
	for _, size := range []int{2, 4, 8} {
		add(fmt.Sprintf("u%dbe", 8*size), integer{size: size}.read)
		add(fmt.Sprintf("i%dbe", 8*size), integer{size: size, signed: true}.read)
		add(fmt.Sprintf("u%dle", 8*size), integer{size: size, littleEndian: true}.read)
		add(fmt.Sprintf("i%dle", 8*size), integer{size: size, signed: true, littleEndian: true}.read)
	}
	return all
}

// builtin returns a function without keyword arguments.
func builtin(name string, f func(*starlark.Thread, string, arguments) (starlark.Value, error)) *starlark.Builtin {
	return starlark.NewBuiltin(name,
		func(t *starlark.Thread, _ *starlark.Builtin, args arguments, keywords []starlark.Tuple) (starlark.Value, error) {
			if len(keywords) > 0 {
				return nil, fmt.Errorf("%s takes no keyword arguments", name)
			}
			return f(t, name, args)
		})
}

func (r *reader) take(n int) ([]byte, error) {
	left := len(r.data) - r.at
	switch {
	case n < 0 || n > framing.MaxMessage:
		return nil, fmt.Errorf("cannot read %d bytes; the limit is %d MiB, so is the length decoded correctly?",
			n, framing.MaxMessage>>20)
	case n <= left:
		r.at += n
		return r.data[r.at-n : r.at], nil
	case r.open:
		r.needs = r.at + n
		return nil, errIncomplete
	}
	return nil, fmt.Errorf("cannot read %d bytes at offset %d: the reader has only %d left", n, r.at, left)
}

func (r *reader) takeString(t *starlark.Thread, n, drop int) (starlark.Value, error) {
	b, err := r.take(n)
	if err != nil {
		return nil, err
	}
	return starlark.String(b[:n-drop]), budgetOf(t).spend(n)
}

func (r *reader) read(t *starlark.Thread, name string, args arguments) (starlark.Value, error) {
	var n int
	if err := starlark.UnpackPositionalArgs(name, args, nil, 1, &n); err != nil {
		return nil, err
	}
	return r.takeString(t, n, 0)
}

func (r *reader) until(t *starlark.Thread, name string, args arguments) (starlark.Value, error) {
	delimiter, err := textArgument(name, args)
	if err != nil {
		return nil, err
	}
	i := bytes.Index(r.data[r.at:], []byte(delimiter))
	if i < 0 && !r.open {
		return nil, fmt.Errorf("the reader has no %q after offset %d", delimiter, r.at)
	} else if i < 0 {
		i = len(r.data) - r.at + 1 - len(delimiter)
	}
	return r.takeString(t, i+len(delimiter), len(delimiter))
}

// json reads one JSON value, and the white space before it.
func (r *reader) json(t *starlark.Thread, name string, args arguments) (starlark.Value, error) {
	if err := starlark.UnpackPositionalArgs(name, args, nil, 0); err != nil {
		return nil, err
	}
	rest := r.data[r.at:]
	n, err := framing.JSONLength(rest, r.open)
	switch {
	case err != nil:
		return nil, fmt.Errorf("%s: %w", name, err)
	case n == 0 && !r.open:
		return nil, fmt.Errorf("the reader has no complete JSON value after offset %d", r.at)
	case n == 0:
		n = len(rest) + 1
	}
	data, err := r.take(n)
	if err == nil {
		err = budgetOf(t).spend(n)
	}
	if err != nil {
		return nil, err
	}
	return parseJSON(budgetOf(t), data)
}

func (r *reader) remaining(_ *starlark.Thread, name string, args arguments) (starlark.Value, error) {
	if r.open {
		return nil, errors.New("a stream has no known end; read a message's bytes, and pass them to reader()")
	}
	return starlark.MakeInt(len(r.data) - r.at), starlark.UnpackPositionalArgs(name, args, nil, 0)
}

func (r *reader) varint(_ *starlark.Thread, name string, args arguments) (starlark.Value, error) {
	n, size := binary.Uvarint(r.data[r.at:])
	if size < 0 {
		return nil, fmt.Errorf("the varint at offset %d has more than 64 bits", r.at)
	} else if size == 0 {
		size = len(r.data) - r.at + 1
	}
	if _, err := r.take(size); err != nil {
		return nil, err
	}
	value := starlark.MakeUint64(n)
	if name == "varint" { // zigzag
		value = starlark.MakeInt64(int64(n>>1) ^ -int64(n&1))
	}
	return value, starlark.UnpackPositionalArgs(name, args, nil, 0)
}

// integer is a type of fixed size, in bytes.
type integer struct {
	size                 int
	signed, littleEndian bool
}

func (kind integer) read(r *reader, _ *starlark.Thread, name string, args arguments) (starlark.Value, error) {
	b, err := r.take(kind.size)
	if err != nil {
		return nil, err
	}
	return kind.decode(b), starlark.UnpackPositionalArgs(name, args, nil, 0)
}

func (kind integer) decode(b []byte) starlark.Value {
	var padded [8]byte // big-endian, with the number in its high bytes
	copy(padded[:], b)
	if kind.littleEndian {
		slices.Reverse(padded[:len(b)])
	}
	n, unused := binary.BigEndian.Uint64(padded[:]), 64-8*len(b)
	if kind.signed {
		return starlark.MakeInt64(int64(n) >> unused)
	}
	return starlark.MakeUint64(n >> unused)
}
