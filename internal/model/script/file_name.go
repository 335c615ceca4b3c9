package script

import (
	"path"
	"regexp"
	"strings"
)

var (
	// yamlPath matches the file in a name that may go on, as in outage.yaml@duration=5s.
	yamlPath = regexp.MustCompile(`^.*?\.ya?ml([@ ]|$)`)
	notKebab = regexp.MustCompile(`[^a-z0-9]+`)
)

// nameOfFile returns the name of a scenario that gives none: the base name of its file, changed as far as the key
// `name` requires, since formatted copies of the scenario have that key.
func nameOfFile(file string) string {
	if found := yamlPath.FindString(file); found != "" {
		file = found
	}
	base := path.Base(strings.ReplaceAll(file, `\`, "/"))
	base = strings.TrimSuffix(base, path.Ext(base))
	name := strings.Trim(notKebab.ReplaceAllString(strings.ToLower(base), "-"), "-")
	if !kebab.MatchString(name) { // it is empty, or starts with a digit
		name = "scenario-" + name
	}
	return strings.TrimSuffix(name[:min(len(name), mostName)], "-")
}
