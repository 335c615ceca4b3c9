package auto

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"raftsim/internal/campaign/mutation"
)

var others = regexp.MustCompile(`[^a-z0-9]+`)

// Mutant returns the change as a mutant file for use with --mutant, and the file's name.
func (c *Change) Mutant(root string) (name string, text []byte, err error) {
	whole, err := os.ReadFile(filepath.Join(root, filepath.FromSlash(c.File)))
	if err != nil {
		return "", nil, err
	}
	source := string(whole)
	if c.to > len(source) || source[c.from:c.to] != c.Was {
		return "", nil, fmt.Errorf("%s has changed since it was read: try again", c.File)
	}
	from := strings.LastIndexByte(source[:c.from], '\n') + 1
	to := c.to + strings.IndexByte(source[c.to:], '\n') + 1
	// As many lines stay above as it takes to say where.
	above := from
	for above > 0 && strings.Count(source, source[above:to]) > 1 {
		above = strings.LastIndexByte(source[:above-1], '\n') + 1
	}
	var b strings.Builder
	fmt.Fprintf(&b, "about: %s\nsource: raftsim mutants --auto, line %d\nproperty: refinement\n\n--- %s\n", strings.ReplaceAll(c.Name(), "\n", " "), c.Line, c.File)
	lines := func(sign, text string) {
		for line := range strings.Lines(text) {
			if strings.TrimSpace(line) == "" {
				b.WriteString("\n")
			} else {
				b.WriteString(sign + strings.TrimSuffix(line, "\n") + "\n")
			}
		}
	}
	lines(" ", source[above:from])
	lines("-", source[from:to])
	lines("+", source[from:c.from]+c.inert+source[c.to:to])
	name = strings.Trim(others.ReplaceAllString(strings.ToLower(strings.TrimSuffix(c.File, ".go")+" "+fmt.Sprint(c.Line)+" "+fmt.Sprint(c.Number)), "-"), "-")
	return name + mutation.Extension, []byte(b.String()), nil
}
