package tier

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"raftsim/internal/util/golist"
)

// These are read before any test changes them.
var (
	packageDir, errNoDir = os.Getwd()
	environment          = os.Environ()
)

var testedContent = sync.OnceValues(func() (string, error) {
	if errNoDir != nil {
		return "", errNoDir
	}
	return contentKey(packageDir)
})

// contentKey hashes the module's source and embedded files that go into the test binary of the package in dir. It does
// not depend on git, on the module's location or on other packages.
func contentKey(dir string) (string, error) {
	all, err := golist.Run(dir, environment, "-deps", "-test", "-buildvcs=false",
		"-json=ImportPath,Dir,Module,GoFiles,SFiles,EmbedFiles", ".")
	if err != nil {
		return "", err
	}
	var lines []string
	for _, p := range all {
		if !p.Module.Main || strings.HasSuffix(p.ImportPath, ".test") {
			continue
		}
		for _, name := range slices.Concat(p.GoFiles, p.SFiles, p.EmbedFiles) {
			text, err := os.ReadFile(filepath.Join(p.Dir, name))
			if err != nil {
				return "", err
			}
			lines = append(lines, fmt.Sprintf("%s %s %x", p.ImportPath, name, sha256.Sum256(text)))
		}
	}
	slices.Sort(lines)
	return fmt.Sprintf("%.4x", sha256.Sum256([]byte(strings.Join(lines, "\n")))), nil
}
