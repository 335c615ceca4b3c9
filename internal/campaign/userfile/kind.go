// Package userfile finds the user's files, and recognizes them by their content. The commands and go test share it, so
// that they select the same files.
package userfile

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"os"
	"regexp"
	"slices"
	"sync"

	"raftsim/internal/explain"
	"raftsim/internal/util/compressed"
	"raftsim/internal/util/textfile"
)

// Kind is a file format. Its value is a noun phrase for messages.
type Kind string

// The kinds of file.
const (
	Unknown       Kind = ""
	Scenario      Kind = "a scenario"
	OtherYAML     Kind = "a configuration file"
	Trace         Kind = "a trace"
	Results       Kind = "a results file of raftsim fuzz"
	MutantResults Kind = "a results file of raftsim mutants"
	Records       Kind = "the output of raftsim run --json"
	Findings      Kind = "a summary from raftsim merge --out"
	History       Kind = "a history in raftsim's format"
	JUnit         Kind = "a JUnit report"
	HTML          Kind = "an HTML page"
	Plot          Kind = "a plot from raftsim sweep"
	OtherMarkup   Kind = "an XML or HTML file that raftsim did not write"
	Coverage      Kind = "a coverage file"
	Core          Kind = "a core file"
	SystemCalls   Kind = "a log of system calls"
	Archive       Kind = "a compressed file or an archive"
)

const (
	// headSize is the number of bytes by which a file is recognized. It covers a JSON record with a scenario in it.
	headSize = 1 << 20
	// glanceSize is the number of bytes that are read of a file only to describe it. A tree may have many such files.
	glanceSize = 64 << 10
)

// KindOf recognizes a regular file, which need not be valid or complete. Any other or unreadable path is Unknown.
func KindOf(path string) Kind {
	head, err := readHead(path, headSize)
	if err != nil {
		return Unknown
	}
	return recognize(head)
}

// readHead returns the first bytes of a regular file.
func readHead(path string, size int64) ([]byte, error) {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return nil, cmp.Or(err, fs.ErrInvalid) // reading a pipe would consume it
	}
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	head, err := io.ReadAll(io.LimitReader(file, size))
	return head, errors.Join(err, file.Close())
}

// pageTitles matches the titles of a run's report, a sweep's report and the picture of a history, in every release.
const pageTitles = `[^<]*(, seed \d+\)|: raftsim sweep)</title>|Linearizability violation|Inconclusive lin|Porcupine`

type signature struct {
	kind  Kind
	start *regexp.Regexp
}

// signatures are compiled on first use. The bounded repetition takes milliseconds, which every child process would pay.
var signatures = sync.OnceValue(func() []signature {
	return []signature{
		{JUnit, regexp.MustCompile(`^(<\?xml[^>]*>\s*)?<testsuite`)},
		{HTML, regexp.MustCompile(`^(?is)<(!doctype )?html.{0,1000}<title>(` + pageTitles + `)`)},
		{Plot, regexp.MustCompile(`^<svg [^>]* role="img" aria-label="[^"]*" font-family="system-ui, sans-serif"`)},
		// Without an end tag, it may be a truncated output.
		{OtherMarkup, regexp.MustCompile(`^(?s)<[?!A-Za-z].*(</|/>)`)},
		{Coverage, regexp.MustCompile(`^(TN|SF):`)},
		{Core, regexp.MustCompile(`^(?s)\x7fELF.{12}\x04\x00`)},
		{SystemCalls, regexp.MustCompile(`^\d[\d.hm]*[nµ]?s \S* `)},
	}
})

func recognize(head []byte) Kind {
	if compressed.Is(head) {
		return Archive
	}
	text := textfile.Decode(head)
	if explain.IsTrace(text) {
		return Trace
	}
	text = bytes.TrimSpace(text)
	for _, s := range signatures() {
		if s.start.Match(text) {
			return s.kind
		}
	}
	if bytes.HasPrefix(text, []byte("{")) {
		return recognizeJSON(text)
	}
	return recognizeYAML(text)
}

// recognizeJSON looks at the keys of the first object, in any order.
func recognizeJSON(text []byte) Kind {
	has := map[any]bool{}
	decoder := json.NewDecoder(bytes.NewReader(text))
	_, err := decoder.Token()
	for err == nil && decoder.More() {
		var key json.Token
		key, err = decoder.Token()
		has[key] = true
		err = errors.Join(err, decoder.Decode(new(json.RawMessage)))
	}
	switch {
	case has["raftsim_fuzz"]:
		return Results
	case has["raftsim_auto"]:
		return MutantResults
	case has["fastest"] && has["count"]:
		return Findings
	case has["scenario"] && has["verdict"]:
		return Records
	case has["operation"] && has["call"]:
		return History
	case has["name"] && has["duration"]:
		return Scenario
	}
	return Unknown
}

// topLevelKey matches a key of the outermost mapping, or the dash of an item in the outermost list.
var topLevelKey = regexp.MustCompile(`(?m)^(?:["']?([A-Za-z][\w-]*)["']? *:|-)(?:\s|$)`)

// recognizeYAML does not parse the text, because a scenario with a syntax error is still a scenario.
func recognizeYAML(text []byte) Kind {
	keys := topLevelKey.FindAllSubmatch(text, -1)
	has := func(names ...string) bool {
		return slices.ContainsFunc(keys, func(key [][]byte) bool { return slices.Contains(names, string(key[1])) })
	}
	switch {
	case len(keys) == 0:
		return Unknown
	case has("duration", "timeline", "expect", "seeds"):
		return Scenario
	case has("command", "image", "peer", "services", "include", "jobs", "apiVersion"):
		return OtherYAML
	case has("name", "cluster", "clients", "network"):
		return Scenario
	}
	return OtherYAML
}
