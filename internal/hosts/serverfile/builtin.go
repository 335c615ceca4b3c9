package serverfile

import "embed"

//go:embed builtin/*.yaml
var builtin embed.FS

// BuiltinNames lists the built-in server files.
func BuiltinNames() []string { return []string{"etcd", "nats", "raftd"} }

// Builtin returns the source of a built-in server file.
func Builtin(name string) (src []byte, ok bool) {
	src, err := builtin.ReadFile("builtin/" + name + ".yaml")
	return src, err == nil
}
