package serverfile

import (
	"embed"
	"fmt"
	"maps"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"
)

//go:embed builtin/*.yaml
var builtin embed.FS

// BuiltinNames lists the built-in server files.
func BuiltinNames() []string { return []string{"etcd", "nats", "raftd"} }

// Builtin returns the source of a built-in server file.
func Builtin(name string) (src []byte, ok bool) {
	src, err := builtin.ReadFile("builtin/" + name + ".yaml")
	return src, err == nil
}

// packaged describes how a built-in server appears in an image.
type packaged struct {
	program string
	// port is that of clients in the built-in file, and the program's default.
	port int
	// keys hold whatever the command line is. The others need flags or paths of the built-in command.
	keys string
}

func packagedServers() map[string]packaged {
	return map[string]packaged{
		"etcd":  {"etcd", 2379, "client log actions digest"},
		"nats":  {"nats-server", 4222, "client log election_timeout voters skip_faults"},
		"raftd": {"raftd", 7100, "client disk"},
	}
}

// BuiltinOf returns the name of the built-in server that runs a program, and its usual port for clients. The name is
// empty if there is none.
func BuiltinOf(program string) (name string, port int) {
	for _, name := range BuiltinNames() {
		if p := packagedServers()[name]; p.program == program {
			return name, p.port
		}
	}
	return "", 0
}

// BuiltinSettings returns the keys of a built-in server file that also apply when another command line starts its
// program. They reach the server at {port}.
func BuiltinSettings(name string) map[string]any {
	src, _ := Builtin(name)
	p := packagedServers()[name]
	text := strings.ReplaceAll(string(src), fmt.Sprint("{ip}:", p.port), "{ip}:{port}")
	var settings map[string]any
	if err := yaml.Unmarshal([]byte(text), &settings); err != nil {
		panic(err) // the file is embedded
	}
	// determinism: the predicate has no state
	maps.DeleteFunc(settings, func(key string, _ any) bool { return !slices.Contains(strings.Fields(p.keys), key) })
	return settings
}
