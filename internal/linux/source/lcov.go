package source

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// LCOV's tracefile format is described in geninfo(1). A trap fires once, so every count is 0 or 1.

var notInTestName = regexp.MustCompile(`\W+`)

// BuildName makes a version fit for [Profile].Build, which LCOV's test name holds.
func BuildName(version string) string { return notInTestName.ReplaceAllString(version, "_") }

// WriteLCOV writes the profile as a tracefile.
func (p *Profile) WriteLCOV(w io.Writer) error {
	var b []byte
	counts := map[bool]int{true: 1}
	for _, name := range slices.Sorted(maps.Keys(p.Files)) {
		f := p.Files[name]
		b = fmt.Appendf(b, "TN:%s\nSF:%s\n", p.Build, name)
		functions, taken := f.SortedFunctions(), map[string]bool{}
		var calls []byte
		for _, function := range functions {
			label := function.Name
			if taken[label] { // an overload; LCOV identifies a function by its name
				label += "@" + strconv.Itoa(function.Line)
			}
			taken[label] = true
			b = fmt.Appendf(b, "FN:%d,%s\n", function.Line, label)
			calls = fmt.Appendf(calls, "FNDA:%d,%s\n", counts[f.Functions[function]], label)
		}
		b = fmt.Appendf(append(b, calls...), "FNF:%d\nFNH:%d\n", len(functions), countTrue(f.Functions))
		for _, line := range slices.Sorted(maps.Keys(f.Lines)) {
			b = fmt.Appendf(b, "DA:%d,%d\n", line, counts[f.Lines[line]])
		}
		b = fmt.Appendf(b, "LF:%d\nLH:%d\nend_of_record\n", len(f.Lines), countTrue(f.Lines))
	}
	_, err := w.Write(b)
	return err
}

// lcovReader holds the state of [ReadLCOV].
type lcovReader struct {
	Profile
	// open is the file whose record is being read, and functions holds its functions by their labels.
	open      *FileProfile
	functions map[string]FunctionProfile
}

// ReadLCOV reads a tracefile that [Profile.WriteLCOV] has written. name is used in errors.
func ReadLCOV(name string, from io.Reader) (*Profile, error) {
	var r lcovReader
	lines := bufio.NewScanner(from)
	for n := 1; lines.Scan(); n++ {
		if err := r.add(lines.Text()); err != nil {
			return nil, fmt.Errorf("%s:%d: %w", name, n, err)
		}
	}
	switch {
	case lines.Err() != nil:
		return nil, fmt.Errorf("%s: %w", name, lines.Err())
	case r.open != nil || len(r.Files) == 0:
		return nil, fmt.Errorf("%s: the coverage file is truncated", name)
	}
	return &r.Profile, nil
}

var errNotLCOV = errors.New("not a line of a coverage file from raftsim")

func (r *lcovReader) add(line string) error {
	if strings.TrimSpace(line) == "" {
		return nil
	}
	key, value, _ := strings.Cut(line, ":")
	if (key == "TN" || key == "SF") != (r.open == nil) {
		return errNotLCOV
	}
	first, second, _ := strings.Cut(value, ",")
	number, err := strconv.ParseUint(first, 10, 31)
	switch key {
	case "TN":
		if len(r.Files) > 0 && value != r.Build {
			return fmt.Errorf("the file mixes the builds %s and %s", r.Build, value)
		}
		r.Build = value
		return nil
	case "SF":
		r.open, r.functions = r.file(value), map[string]FunctionProfile{}
		return nil
	case "end_of_record":
		r.open = nil
		return nil
	case "FN":
		r.functions[second] = FunctionProfile{strings.TrimSuffix(second, "@"+first), int(number)}
		r.open.addFunction(r.functions[second], false)
	case "FNDA":
		function, declared := r.functions[second]
		if !declared {
			return errNotLCOV
		}
		r.open.addFunction(function, number > 0)
	case "DA":
		count, countErr := strconv.ParseUint(second, 10, 64)
		err = errors.Join(err, countErr)
		r.open.addLine(int(number), count > 0)
	case "FNF", "FNH", "LF", "LH":
	default:
		return errNotLCOV
	}
	if err != nil {
		return errNotLCOV
	}
	return nil
}
