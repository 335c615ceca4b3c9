package compose

import (
	"bufio"
	"fmt"
	"io"
	"strings"

	"github.com/compose-spec/compose-go/v2/dotenv"

	"raftsim/internal/util/textfile"
)

// The library leaves this format of the Compose specification to its caller.
func init() { dotenv.RegisterFormat("raw", parseRawEnv) }

// parseRawEnv reads lines of NAME=VALUE, whose values keep their quotes and dollar signs. A name alone takes its value
// from the environment.
func parseRawEnv(file io.Reader, path string, values map[string]string, lookUp func(string) (string, bool)) error {
	lines := bufio.NewScanner(textfile.NewReader(file))
	for number := 1; lines.Scan(); number++ {
		line := strings.TrimLeft(lines.Text(), " \t")
		if line == "" || line[0] == '#' {
			continue
		}
		name, value, isSet := strings.Cut(line, "=")
		if name == "" || strings.ContainsAny(name, " \t") {
			return fmt.Errorf("%s:%d: want NAME=VALUE, with a name that has no spaces", path, number)
		}
		if !isSet {
			value, isSet = lookUp(name)
		}
		if isSet {
			values[name] = value
		}
	}
	if err := lines.Err(); err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	return nil
}
