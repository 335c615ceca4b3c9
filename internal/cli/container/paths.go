package container

import (
	"cmp"
	"path"
	"regexp"
	"slices"
	"strings"
)

// paths maps the host's paths to the container's. Those of Unix stay as they are, and Windows' C:\a becomes
// driveDir/c/a. Its methods do not depend on the running system.
type paths struct {
	windows bool
	// dir is the host's working directory.
	dir string
}

var (
	drivePath    = regexp.MustCompile(`^[A-Za-z]:/`)
	mountedDrive = regexp.MustCompile(driveDir + `/[a-z]\b/?`)
)

// inside returns the container's name for a path. A relative path stays relative.
func (p paths) inside(name string) string {
	if !p.windows {
		return name
	}
	name = strings.TrimPrefix(strings.ReplaceAll(name, `\`, "/"), "//?/")
	if strings.HasPrefix(name, "/") && !strings.HasPrefix(name, "//") && len(p.dir) >= 2 {
		name = p.dir[:2] + name // on the current drive
	}
	if drivePath.MatchString(name) {
		return driveDir + "/" + strings.ToLower(name[:1]) + name[2:]
	}
	return name
}

// mappable reports whether the container has a name for a path. It has none for \\server\share, or for C:relative.
func (p paths) mappable(name string) bool {
	name = p.inside(name)
	return !p.windows || !strings.HasPrefix(name, "//") && !strings.Contains(name, ":")
}

// absolute returns the container's clean and absolute name for a path.
func (p paths) absolute(name string) string {
	if name = p.inside(name); path.IsAbs(name) {
		return path.Clean(name)
	}
	return path.Join(p.inside(p.dir), name)
}

// onHost returns the host's absolute name for a path, which on Windows includes the drive. It does not clean the path.
func (p paths) onHost(name string) string {
	separator, slashed := "/", name
	if p.windows {
		separator, slashed = `\`, strings.ReplaceAll(name, `\`, "/")
	}
	switch {
	case p.windows && (drivePath.MatchString(slashed) || strings.HasPrefix(slashed, "//")):
		return name
	case !strings.HasPrefix(slashed, "/"):
		return strings.TrimSuffix(p.dir, separator) + separator + name
	case p.windows:
		return p.dir[:2] + name
	}
	return name
}

// args translates the named paths wherever a command line has them, as in --out=C:\a or C:\a\night.jsonl:172.
func (p paths) args(args, names []string) []string {
	longestFirst := func(a, b string) int { return cmp.Compare(len(b), len(a)) }
	var pairs []string
	for _, name := range slices.SortedFunc(slices.Values(names), longestFirst) {
		pairs = append(pairs, name, p.inside(name))
	}
	replacer := strings.NewReplacer(pairs...)
	translated := make([]string, len(args))
	for i, arg := range args {
		translated[i] = replacer.Replace(arg)
	}
	return translated
}

// outside replaces the container's names for drives in a text. It keeps the slashes, which Windows accepts, and which
// need no quoting in a shell or in JSON.
func outside(text []byte) []byte {
	return mountedDrive.ReplaceAllFunc(text, func(match []byte) []byte {
		return []byte(strings.ToUpper(string(match[len(driveDir)+1])) + ":/")
	})
}
