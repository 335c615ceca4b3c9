package main

import "strings"

// scope says which files decide a run. Everything below its folders does, unless it is exempt, so that new
// code is judged from its first line. Test files are not: they run around worlds, not in them.
type scope struct {
	module  string // module path: import paths begin with it
	folders []folder
	exempt  []exemption
	third   []third
}

// folder is judged with all below it.
type folder struct {
	path string
	// sealed folders reach nothing outside of the process, neither files nor the environment.
	sealed bool
	// platform folders may have build constraints, because their code refuses to run on other platforms.
	platform bool
}

// exemption is a file, or a folder with all below it (its path ends in a slash), that is not judged.
type exemption struct{ path, why string }

func (e exemption) folder() bool { return strings.HasSuffix(e.path, "/") }

// third is an unchecked package, usually of another module, that judged files in a folder may import.
type third struct{ path, folder string }

// about is what the scope says of one file.
type about struct{ inside, sealed, platform bool }

// about judges a path relative to the module's root.
func (s scope) about(name string) about {
	for _, e := range s.exempt {
		if e.path == name || e.folder() && strings.HasPrefix(name, e.path) {
			return about{}
		}
	}
	for _, f := range s.folders {
		if strings.HasPrefix(name, f.path+"/") {
			return about{inside: true, sealed: f.sealed, platform: f.platform}
		}
	}
	return about{}
}

// allowed says whether a judged file may import a package of another module.
func (s scope) allowed(name, path string) bool {
	for _, t := range s.third {
		if t.path == path && strings.HasPrefix(name, t.folder+"/") {
			return true
		}
	}
	return false
}

// product is the scope of this module.
var product = scope{
	module: "raftsim",
	folders: []folder{
		{path: "raft", sealed: true},
		{path: "sim", sealed: true},
		{path: "checker", sealed: true},
		{path: "internal/failure", sealed: true},
		{path: "internal/wire"},
		{path: "internal/printable"},
		{path: "internal/arena", sealed: true},
		{path: "internal/spelling", sealed: true},
		{path: "internal/glob", sealed: true},
		{path: "internal/deepcopy"},
		{path: "internal/pages"},
		{path: "internal/collector"},
		{path: "internal/memory"},
		{path: "internal/drive", sealed: true},
		{path: "internal/rootfs", sealed: true},
		{path: "internal/kernel", platform: true},
		{path: "scenarios"},
	},
	exempt: []exemption{
		{"raft/server/", "the real Env: wall clock, goroutines, files"},
		{"raft/raftpb/", "generated; only the real Env uses it"},
		{"checker/formats/", "reads histories from files, around worlds"},
		{"scenarios/internal/engine/triage/", "groups and repeats runs after they have ended"},
		{"scenarios/internal/engine/worker/", "talks to subprocesses, between runs"},
		{"scenarios/cli/", "the command line's entry point"},
		{"scenarios/internal/commandline/commands/", "the command line: reads flags and files, and starts simulations"},
		{"scenarios/command/", "the command line: reads flags and files, and runs worlds"},
		{"scenarios/subjects/small/cmd/", "a command line, too"},
		{"scenarios/internal/hosts/compose/", "translates compose files before any run"},
		{"scenarios/internal/hosts/native/", "runs real programs; their determinism is checked by repeating runs"},
		{"scenarios/internal/hosts/runcache/", "reads and writes the cache, before and after a run"},
		{"scenarios/internal/hosts/serverclient/", "uses the codecs of net/http and gRPC, without their I/O"},
		{"scenarios/internal/hosts/serverfile/", "reads server files before any run"},
		{"scenarios/subject/server/", "runs real servers; their determinism is checked by repeating runs"},
		{"scenarios/apart/", "plays worlds in other processes"},
		{"scenarios/suite/", "plays scenarios in go test, around worlds"},
		{"scenarios/bench/", "measures worlds from outside, in CPU time"},
		{"scenarios/mutants/", "builds broken cores and runs them as programs of their own"},
		{"scenarios/shrink/memo.go", "makes runs early on other CPUs, which changes no result"},
		{"scenarios/live/", "plays with real nodes, which no seed decides"},
		{"scenarios/fuzz/", "plays many worlds, around them and on all processors"},
		{"scenarios/internal/commandline/sweep/", "computes statistics and plots from finished runs"},
		{"internal/wire/framing/", "uses the codecs of HTTP/2, protobuf and msgpack; server runs are repeated"},
		{"scenarios/internal/engine/kit/", "plays scenarios in tests"},
		{"internal/pages/", "how the system hands out memory, not what is in it"},
		{"internal/collector/", "looks at GOGC before any world runs"},
		{"internal/memory/", "reads memory limits and tunes the GC"},
		{"scenarios/judge/memory.go", "aborts a run that does not fit in memory, and changes no event"},
		{"scenarios/judge/result.go", "says in words what a run was, once it is over"},
		{"scenarios/subject/wasi/exec/", "plays programs that are no nodes, many at once and with the machine's files"},
		{"scenarios/subject/wasi/guest/", "builds programs for tests"},
		{"scenarios/subject/wasi/machine.go", "worlds side by side share what it makes as new"},
		{"scenarios/subject/wasi/memory_unix.go", "where the system's memory is had; what is in it is the same everywhere"},
		{"scenarios/subject/wasi/memory_other.go", "the same, where there is no Unix"},
		{"scenarios/subject/wasi/memory_notlinux.go", "the same, where there are no large pages to ask for"},
		{"scenarios/subject/wasi/program.go", "reads and compiles programs before any world runs"},
		{"scenarios/script/schema.go", "makes the schema for editors, which no run reads"},
	},
	third: []third{
		// The tracer controls real processes and hides real time from its caller. Repeated runs check that.
		{"raftsim/internal/tracer", "internal/kernel"},
		{"raftsim/internal/tracer/inproc", "internal/kernel"},
		// Constants and structures of Linux, and the real memory behind mapped files.
		{"golang.org/x/sys/unix", "internal/kernel"},
		// Codecs without state.
		{"golang.org/x/net/dns/dnsmessage", "internal/kernel"},
		{"google.golang.org/protobuf/encoding/protowire", "scenarios/internal/hosts/etcd"},
		// Its connections run in the event loop, and only frame the bytes that they are given.
		{"raftsim/scenarios/internal/hosts/serverclient", "scenarios/internal/hosts/etcd"},
		{"golang.org/x/exp/rand", "sim"},
		// Its goroutines search for the same answer, and the budget that ends the search counts steps of the model.
		{"github.com/anishathalye/porcupine", "checker"},
		// A program's own loops and memory are all that it adds: what it calls is in that folder.
		{"github.com/tetratelabs/wazero", "scenarios/subject/wasi"},
		{"github.com/tetratelabs/wazero/api", "scenarios/subject/wasi"},
		{"github.com/tetratelabs/wazero/experimental", "scenarios/subject/wasi"},
		{"github.com/tetratelabs/wazero/sys", "scenarios/subject/wasi"},
		{"go.yaml.in/yaml/v4", "scenarios/script"},
		{"go.yaml.in/yaml/v4/plugin/loaderlimits", "scenarios/script"},
	},
}
