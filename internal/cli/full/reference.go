package full

import (
	"reflect"

	"raftsim/internal/cli/reference"
	"raftsim/internal/hosts/serverfile"
)

// Topics returns the parts of the reference that describe the hosts.
func Topics() []reference.Topic {
	section := func(name, prefix, title string, structs ...any) reference.Section {
		s := reference.Section{Name: name, Prefix: prefix, Title: title}
		for _, v := range structs {
			s.Types = append(s.Types, reflect.TypeOf(v))
		}
		return s
	}
	return []reference.Topic{{
		Name: "server", About: "the keys of a server file, and of x-raftsim in a compose file",
		Tables: reference.Keys([]reference.Section{
			section("file", "", "Server file: the top level, which also describes each node's main host.",
				serverfile.File{}),
			section("host", "", "Server file: a host.", serverfile.Host{}),
			section("process", "", "Server file: a process, such as a host's main process.", serverfile.Program{}),
			section("client", "client.", "Server file: the client.", serverfile.Client{}),
			section("http", "", "Server file: an HTTP request.", serverfile.Request{}),
			section("grpc", "", "Server file: a gRPC call.", serverfile.Call{}),
			section("message", "", "Server file: a call of net/rpc, or a gob value.", serverfile.Message{}),
			section("response", "", "Server file: the response to a read, delete or cas.",
				serverfile.Extract{}, serverfile.ReadResponse{}, serverfile.CASResponse{}),
			section("wire", "wire.", "Server file: decoding messages.", serverfile.Wire{}),
			section("log", "log.", "Server file: log patterns.", serverfile.Log{}),
			section("members", "members.", "Server file: member commands.", serverfile.Members{}),
			section("knob", "knobs.NAME.", "Server file: a knob.", serverfile.Knob{}),
			section("operator", "", "Server file: operator actions.", serverfile.Operator{}),
			section("step", "", "Server file: a step of a member command, action or digest. It may be an HTTP request.",
				serverfile.Step{}),
			section("workload", "workload.", "Server file: workload commands.", serverfile.Workload{}),
		}),
	}}
}
