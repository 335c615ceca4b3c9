package serverfile

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"regexp"

	"github.com/compose-spec/compose-go/v2/dotenv"
	"go.yaml.in/yaml/v4"
)

// variable matches {variable NAME} and {variable NAME in FILE}. Unlike placeholders, these are replaced when the file
// is read, so they may appear in any value.
var variable = regexp.MustCompile(`\{variable ([A-Za-z_][\w.-]*)(?: in ([^{}\n]+))?\}`)

// defaultEnvFile provides the variables that the environment lacks, as it does for Docker Compose.
const defaultEnvFile = ".env"

// Reference returns the text that stands for a variable of an env file, which is relative to the server file. If file
// is empty, the variable comes from the environment or from .env.
func Reference(name, file string) string {
	if file == "" {
		return "{variable " + name + "}"
	}
	return "{variable " + name + " in " + file + "}"
}

// ResolveReference returns the value that the result of [Reference] has in the server file at path.
func ResolveReference(path, name, file string) (string, error) {
	if variable.FindString(Reference(name, file)) != Reference(name, file) {
		return "", fmt.Errorf("%q cannot be named in a server file", name)
	}
	return (&decoder{path: path}).lookUpVariable(name, file)
}

// substituteVariables replaces the references in the values below a node, and returns what it has put in their place.
func (d *decoder) substituteVariables(n *yaml.Node) (values []string) {
	for i, c := range n.Content {
		if n.Kind != yaml.MappingNode || i%2 == 1 {
			values = append(values, d.substituteVariables(c)...)
		}
	}
	if n.Kind != yaml.ScalarNode {
		return values
	}
	n.Value = variable.ReplaceAllStringFunc(n.Value, func(reference string) string {
		match := variable.FindStringSubmatch(reference)
		value, err := d.lookUpVariable(match[1], match[2])
		if err != nil {
			d.errorf(position(n), "%v", err)
			return reference
		}
		values = append(values, value)
		return Escape(value)
	})
	return values
}

func (d *decoder) lookUpVariable(name, file string) (string, error) {
	if value, ok := os.LookupEnv(name); ok && file == "" {
		return value, nil
	}
	values, err := d.readEnvFile(defaultEnvFile, nil)
	if errors.Is(err, fs.ErrNotExist) {
		err = nil
	}
	if err == nil && file != "" {
		values, err = d.readEnvFile(file, values)
	}
	switch value, ok := values[name]; {
	case err != nil:
		return "", fmt.Errorf("the variable %s: %w", name, err)
	case ok:
		return value, nil
	case file != "":
		return "", fmt.Errorf("%s does not set the variable %s", file, name)
	}
	return "", fmt.Errorf("the variable %s is not set; export it, or add it to %s beside this file", name, defaultEnvFile)
}

// readEnvFile reads a file in the format of Docker Compose. Its values may refer to the environment, and to defaults.
func (d *decoder) readEnvFile(name string, defaults map[string]string) (map[string]string, error) {
	text, err := d.readBeside(name)
	if err != nil {
		return nil, err
	}
	values, err := dotenv.ParseWithLookup(bytes.NewReader(text), func(name string) (string, bool) {
		value, exported := os.LookupEnv(name)
		fallback, known := defaults[name]
		return cmp.Or(value, fallback), exported || known
	})
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	return values, nil
}
