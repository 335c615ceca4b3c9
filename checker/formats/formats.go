// Package formats reads client histories and detects their format from the content: raftsim's own, the formats of
// Jepsen, Maelstrom, Knossos and porcupine, and the reports of etcd's robustness tests. See docs/histories.md.
package formats

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"

	"raftsim/checker"
	"raftsim/internal/util/compressed"
	"raftsim/internal/util/textfile"
)

// TransactionError reports a transaction with several operations, which cannot be checked key by key.
type TransactionError struct {
	// Text is the first such transaction, abbreviated.
	Text string
}

func (e *TransactionError) Error() string {
	return fmt.Sprintf("the transaction %s has several operations; raftsim checks single-key operations, "+
		"so use Elle for this workload", e.Text)
}

// Read reads a history in any supported format, in UTF-8 or in UTF-16 with a byte-order mark. It may be compressed with
// gzip or bzip2, have a terminal's escape sequences in it, and have its lines numbered, as by cat -n or grep -n. Errors
// include the line number.
func Read(in io.Reader) (*History, error) { return ReadWith(in, Options{}) }

// Options configure [ReadWith].
type Options struct {
	// Memory is the size of the heap, in bytes, beyond which reading fails. 0 means no limit.
	Memory uint64
	// LockValue says what the value of a lock operation in Jepsen's formats means. If it is empty, the value is ignored,
	// and [History.Assumptions] and [History.Ambiguity] report when that affects the verdict.
	LockValue LockValue
}

// LockValue is a meaning of the value with which a lock is acquired or released.
type LockValue string

const (
	// LockValueName says that the value names the lock.
	LockValueName LockValue = "name"
	// LockValueIgnore says that the value is something else, such as the owner.
	LockValueIgnore LockValue = "ignore"
)

// ReadWith is like [Read], with options.
func ReadWith(in io.Reader, o Options) (*History, error) {
	if !slices.Contains([]LockValue{"", LockValueName, LockValueIgnore}, o.LockValue) {
		return nil, fmt.Errorf("LockValue %q is unknown, want %s or %s", o.LockValue, LockValueName, LockValueIgnore)
	}
	src, err := newSource(in, o)
	if err != nil {
		return nil, err
	}
	begin, err := src.Peek(sniffed)
	if err != nil && err != io.EOF {
		return nil, err
	}
	if slices.Contains(begin[:min(len(begin), 4)], 0) {
		return nil, errors.New("the file is neither UTF-8 nor UTF-16 with a byte-order mark; save it as UTF-8")
	}
	f := formatOf(begin)
	h, err := f.read(src)
	if err != nil {
		return nil, err
	}
	h.Format = f.name
	src.escapes.report(h)
	return h, nil
}

// sniffed is how much of a history is looked at to tell its format.
const sniffed = 64 << 10

// source is the text of a history: decompressed, in UTF-8, without byte-order marks, escape sequences and line numbers,
// and with lines that end in a line feed.
type source struct {
	*bufio.Reader
	options Options
	guard   *guard
	escapes *escapeFilter
}

func newSource(in io.Reader, o Options) (*source, error) {
	in, err := compressed.NewReader(in)
	if err != nil {
		return nil, err
	}
	src := &source{options: o, guard: &guard{in: in, memory: o.Memory}}
	src.escapes = &escapeFilter{in: bufio.NewReaderSize(textfile.NewReader(src.guard), sniffed)}
	src.Reader, err = plainLines(bufio.NewReaderSize(src.escapes, sniffed))
	return src, err
}

// plainLines returns text without line numbers, and with lines that end in a line feed.
func plainLines(r *bufio.Reader) (*bufio.Reader, error) {
	begin, err := r.Peek(sniffed)
	if err != nil && err != io.EOF {
		return nil, err
	}
	if loneReturn.Match(begin) {
		r = bufio.NewReaderSize(&returns{in: r}, sniffed)
		if begin, err = r.Peek(sniffed); err != nil && err != io.EOF {
			return nil, err
		}
	}
	return bufio.NewReaderSize(&lineStarts{in: r, numbered: numbered(begin)}, sniffed), nil
}

// format is a file format for histories.
type format struct {
	name string
	read func(*source) (*History, error)
}

var (
	own           = format{"raftsim", readOwn}
	etcd          = format{etcdFormat, readEtcd}
	porcupineJSON = format{"porcupine JSON", readPorcupine}
	jepsenEDN     = jepsen("Jepsen EDN", dialect{read: (*eventLog).readForms})
	jepsenJSON    = jepsen("Jepsen JSON", dialect{read: (*eventLog).readForms, json: true})
	jepsenText    = jepsen("Jepsen text", dialect{read: (*eventLog).readText})
	jepsenLog     = jepsen("Jepsen log", dialect{read: (*eventLog).readLog})
	porcupineLog  = jepsen("Jepsen log", dialect{read: (*eventLog).readLog, porcupine: true})

	// etcdRequest tells etcd's reports, which also consist of porcupine's operations, from those of other models.
	etcdRequest = regexp.MustCompile(`"(Txn|Range)"\s*:|"Type"\s*:\s*"(range|txn|lease\w+|defragment|compact|watch)"`)
	// logLine matches a line from any of Jepsen's loggers, and porcupineLine one in the layout that porcupine parses.
	logLine       = regexp.MustCompile(`\b(INFO|WARN)\b.*\bjepsen\.[a-z]`)
	porcupineLine = regexp.MustCompile(`^\s*(INFO|WARN)\s+jepsen\.\S+\s+-\s`)
)

func readOwn(r *source) (*History, error) {
	h, err := checker.ReadHistory(r)
	if err != nil {
		return nil, err
	}
	return &History{History: h}, nil
}

func jepsen(name string, d dialect) format {
	return format{name, func(r *source) (*History, error) { return readJepsen(d, r) }}
}

// formatOf detects the format from the start of a file. Unrecognized input goes to raftsim's reader, which rejects it.
func formatOf(begin []byte) format {
	rest := bytes.TrimLeft(begin, " \t\r\n,")
	if len(rest) == 0 {
		return own
	}
	switch rest[0] {
	case ';', '#':
		return jepsenEDN
	case '[', '(':
		if inner := bytes.TrimLeft(rest[1:], " \t\r\n"); bytes.HasPrefix(inner, []byte("{")) {
			return formatOfObject(inner)
		}
		return jepsenEDN
	case '{':
		return formatOfObject(rest)
	}
	for line := range bytes.Lines(rest) {
		if _, _, ok := lineEvent(line); ok {
			return jepsenText
		}
		if porcupineLine.Match(line) {
			return porcupineLog
		}
		if _, ok := loggedMessage(line); ok || logLine.Match(line) {
			return jepsenLog
		}
	}
	return own
}

// formatOfObject is formatOf for a history that begins with a map, whatever is around it.
func formatOfObject(text []byte) format {
	names := firstNames(text)
	if names == nil {
		return jepsenEDN
	}
	has := func(keys ...string) bool {
		return slices.ContainsFunc(names, func(name string) bool { return slices.Contains(keys, name) })
	}
	switch {
	case has("process", "type", "f"): // Jepsen's events may have any other keys
		return jepsenJSON
	case !has("ClientId", "Input", "Output", "input", "output"):
		return own
	case etcdRequest.Match(text):
		return etcd
	}
	return porcupineJSON
}

// firstNames returns the names in a JSON object that begins text, as far as they are there, or nil if it is none.
func firstNames(text []byte) (names []string) {
	if rest := bytes.TrimLeft(text[1:], " \t\r\n"); len(rest) == 0 || rest[0] != '"' && rest[0] != '}' {
		return nil
	}
	names = []string{}
	depth, quoted, begin := 0, false, 0
	for i := 0; i < len(text); i++ {
		switch c := text[i]; {
		case quoted && c == '\\':
			i++
		case c == '"':
			if quoted = !quoted; quoted {
				begin = i + 1
			} else if rest := bytes.TrimLeft(text[i+1:], " \t\r\n"); depth == 1 && len(rest) > 0 && rest[0] == ':' {
				names = append(names, string(text[begin:i]))
			}
		case quoted:
		case c == '{' || c == '[':
			depth++
		case c == '}' || c == ']':
			if depth--; depth == 0 {
				return names
			}
		}
	}
	return names
}
