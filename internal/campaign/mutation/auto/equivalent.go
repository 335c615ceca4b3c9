package auto

import (
	_ "embed"
	"fmt"
	"strings"
)

//go:embed equivalent.txt
var equivalent string

// Equivalents maps the names of changes with no observable effect to the reasons.
func Equivalents() map[string]string {
	all, err := readEquivalents(equivalent)
	if err != nil {
		panic(err) // a test reads the file
	}
	return all
}

// readEquivalents reads a list: a reason from the first column on, and below it the changes that it is for, each in a line that begins with a tab.
func readEquivalents(text string) (map[string]string, error) {
	all, why, changes := map[string]string{}, "", false
	for i, line := range strings.Split(text, "\n") {
		name, change := strings.CutPrefix(line, "\t")
		switch {
		case line == "" || line[0] == '#':
		case !change:
			if changes {
				why, changes = "", false
			}
			why = strings.TrimSpace(why + " " + line)
		case why == "":
			return nil, fmt.Errorf("equivalent.txt:%d: a reason must precede this mutation", i+1)
		case all[name] != "":
			return nil, fmt.Errorf("equivalent.txt:%d: duplicate mutation", i+1)
		default:
			all[name], changes = why, true
		}
	}
	return all, nil
}
