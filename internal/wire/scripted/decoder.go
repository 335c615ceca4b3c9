// Package scripted runs decoders that are written in Starlark. A decoder turns the bytes of a connection into records
// with named fields, which package mapping then treats like those of any other protocol.
//
// Starlark has no clock, randomness, files or network, and its dictionaries keep their order, so a decoder is
// deterministic. Its steps and memory are bounded; the bounds catch mistakes, and are no sandbox for hostile code.
package scripted

import (
	"embed"
	"errors"
	"fmt"
	"strings"

	"go.starlark.net/starlark"
	"go.starlark.net/syntax"

	"raftsim/internal/util/quietinit"
	"raftsim/internal/util/textfile"
	"raftsim/internal/wire/record"
)

func init() { quietinit.Done() }

// Decoder is a loaded file. It is immutable, so runs can share it.
type Decoder struct {
	file     string
	protocol record.Protocol
	decode   *starlark.Function
	// detect may be nil.
	detect   *starlark.Function
	prefixes []string
	// paired means that each reply follows its request on the same connection.
	paired bool
	// exact is [record.Record.Exact].
	exact   bool
	shipped bool
}

// Load compiles and initializes a decoder. Errors begin with the file's name and, if there is one, the line.
func Load(file string, source []byte) (*Decoder, error) {
	options := &syntax.FileOptions{While: true, Set: true}
	tree, err := options.Parse(file, textfile.Decode(source), 0)
	if err != nil {
		return nil, adviseBytes(err)
	}
	bytesAsStrings(tree)
	meter(tree)
	predeclared := helpers()
	program, err := starlark.FileProgram(tree, predeclared.Has)
	if err != nil {
		return nil, err
	}
	globals, err := program.Init(newBudget(nil).thread, predeclared)
	if err != nil {
		return nil, locate(file, err)
	}
	globals.Freeze()
	d := &Decoder{file: file, protocol: record.Protocol("decoded by " + file)}
	if err := d.configure(globals); err != nil {
		return nil, fmt.Errorf("%s: %w", file, err)
	}
	return d, nil
}

// adviseBytes corrects the parser's advice for an escape such as "\xae". It suggests a code point, whose encoding is
// two other bytes.
func adviseBytes(err error) error {
	var failure syntax.Error
	if !errors.As(err, &failure) || !strings.HasPrefix(failure.Msg, "non-ASCII ") {
		return err
	}
	problem, _, _ := strings.Cut(failure.Msg, " (")
	escape := problem[strings.LastIndexByte(problem, ' ')+1:]
	failure.Msg = fmt.Sprintf(`%s; put b before the string, as in b"%s"`, problem, escape)
	return failure
}

// bytesAsStrings makes b"..." a string. Reads return strings, which in Starlark never equal a value of type bytes, and
// only a bytes literal can spell a byte above 127.
func bytesAsStrings(file *syntax.File) {
	syntax.Walk(file, func(n syntax.Node) bool {
		if literal, ok := n.(*syntax.Literal); ok && literal.Token == syntax.BYTES {
			literal.Token = syntax.STRING
		}
		return true
	})
}

func (d *Decoder) configure(globals starlark.StringDict) error {
	var ok bool
	if d.decode, ok = globals["decode"].(*starlark.Function); !ok || d.decode.NumParams() != 1 {
		return errors.New("the file must define a function decode(stream)")
	}
	if v := globals["protocol"]; v != nil {
		name, ok := text(v)
		if !ok {
			return errors.New("protocol must be a string")
		}
		d.protocol = record.Protocol(name)
	}
	if v := globals["detect"]; v != nil {
		if d.detect, ok = v.(*starlark.Function); !ok || d.detect.NumParams() != 1 {
			return errors.New("detect must be a function detect(stream)")
		}
	}
	for _, name := range []string{"paired", "exact"} {
		if v := globals[name]; v != nil && v != starlark.True && v != starlark.False {
			return fmt.Errorf("%s must be True or False", name)
		}
	}
	d.paired, d.exact = globals["paired"] == starlark.True, globals["exact"] == starlark.True
	if globals["prefixes"] == nil {
		return nil
	}
	list, ok := globals["prefixes"].(*starlark.List)
	for i := 0; ok && i < list.Len(); i++ {
		prefix, _ := text(list.Index(i))
		d.prefixes, ok = append(d.prefixes, prefix), prefix != ""
	}
	if !ok || len(d.prefixes) == 0 {
		return errors.New(`prefixes must be a list of the bytes with which a connection may begin, such as [b"\xae\x7d"]`)
	}
	return nil
}

// locate puts the innermost line of the decoder before an error of its code.
func locate(file string, err error) error {
	var failure *starlark.EvalError
	if !errors.As(err, &failure) {
		return fmt.Errorf("%s: %w", file, err)
	}
	// The message may quote a whole frame.
	message := fmt.Sprintf("%.500s", strings.TrimPrefix(failure.Msg, "Starlark computation cancelled: "))
	for i := range failure.CallStack {
		if at := failure.CallStack.At(i).Pos; at.Filename() == file {
			return fmt.Errorf("%s:%d: %s", file, at.Line, message)
		}
	}
	return fmt.Errorf("%s: %s", file, message)
}

//go:embed shipped/*.star
var shipped embed.FS

// Shipped loads the decoders that come with raftsim. Each recognizes its connections by their first bytes.
func Shipped() ([]*Decoder, error) {
	entries, err := shipped.ReadDir("shipped")
	if err != nil {
		return nil, err
	}
	var all []*Decoder
	for _, entry := range entries {
		source, err := shipped.ReadFile("shipped/" + entry.Name())
		if err != nil {
			return nil, err
		}
		d, err := Load(entry.Name(), source)
		if err != nil {
			return nil, err
		}
		d.shipped = true
		all = append(all, d)
	}
	return all, nil
}
