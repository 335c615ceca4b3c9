// Package cachedir locates raftsim's directory in the user's cache.
package cachedir

import (
	"os"
	"path/filepath"
)

const variable = "XDG_CACHE_HOME"

// Path returns a subdirectory of raftsim's cache, which need not exist.
func Path(name string) (string, error) {
	base, err := os.UserCacheDir()
	if err != nil && relative() {
		base, err = os.UserHomeDir()
		base = filepath.Join(base, ".cache")
	}
	if err != nil {
		return "", err
	}
	return filepath.Join(base, "raftsim", name), nil
}

// Environ returns the environment for a go command, which refuses to build with a relative XDG_CACHE_HOME.
func Environ() []string {
	if relative() {
		return append(os.Environ(), variable+"=")
	}
	return os.Environ()
}

// relative reports whether the variable holds a relative path, which the XDG specification says to ignore.
func relative() bool {
	dir := os.Getenv(variable)
	return dir != "" && !filepath.IsAbs(dir)
}
