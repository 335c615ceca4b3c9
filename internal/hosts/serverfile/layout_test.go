package serverfile

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/sim"
)

const minimal = "name: s\ncommand: [s]\n"

const topology = minimal + `args: [--all]
env: {A: top, "Logging:Level": top}
data: [/data]
stop_signal: INT
processes: {agent: {command: [agent], stop_grace_period: 0s}}
hosts:
  py: {command: [py], service: "py{id}", depends_on: {main: started}}
nodes:
  n2: {command: [other], args: [--second], env: {A: own}, data: [/more], hosts: {py: {args: [-v]}}}
services:
  proxy: {command: [proxy], restart: "on-failure:2", ip: 127.0.2.2}
`

func layoutOf(t *testing.T, text string) *Layout {
	t.Helper()
	f, err := Parse("s.yaml", []byte(text))
	require.NoError(t, err)
	return f.Layout
}

func TestOverridesAreMerged(t *testing.T) {
	l := layoutOf(t, topology)
	first, second := l.Main(1), l.Main(2)
	require.Equal(t, []string{"other", "--all", "--second"}, ExpandAll(append(second.Command, second.Args...), nil))
	require.Equal(t, []string{"/data", "/more"}, ExpandAll(second.Data, nil))
	require.Equal(t, []string{"own", "top"}, ExpandAll(sortedValues(second.Processes["agent"].Env), nil))
	require.Equal(t, []string{"py", "-v"}, ExpandAll(append(l.Named("py2").Command, l.Named("py2").Args...), nil))

	require.Equal(t, []string{"--all"}, ExpandAll(first.Args, nil))
	require.Equal(t, "top", first.Env["A"].Text)
	require.Nil(t, first.Processes["agent"].Args)
	signal, grace := first.Processes["agent"].Stop()
	require.Equal(t, 2, signal)
	require.Zero(t, grace)
	signal, grace = l.Named("py1").Stop()
	require.Equal(t, 15, signal, "a further host inherits nothing")
	require.Equal(t, 10*time.Second, grace)

	require.Len(t, l.Descriptions(), 5)
	require.Same(t, second, l.Dependency(l.Named("py2"), "main"))
}

func TestAddresses(t *testing.T) {
	for _, c := range []struct {
		text, want string
		maxNodes   int
	}{
		{minimal, "n1=127.0.1.1 n2=127.0.1.2 ", sim.MaxNodes},
		{topology, "n1=127.0.1.1 py1=127.0.2.1 n2=127.0.1.2 py2=127.0.2.3 proxy=127.0.2.2 ", sim.MaxNodes},
		{minimal + `ports: ["{id+80}:80"]`, "n1=172.18.0.2 n2=172.18.0.3 ", sim.MaxNodes},
		{minimal + "nodes: {n2: {ip: 10.5.0.1}}", "n1=10.5.0.3 n2=10.5.0.1 ", sim.MaxNodes},
		{minimal + `ip: "10.5.0.{id+250}"`, "n1=10.5.0.251 n2=10.5.0.252 ", 5},
		{minimal + "subnet: 10.0.0.0/29\nservices: {a: {command: [a]}}", "n1=10.0.0.2 n2=10.0.0.3 a=10.0.0.5 ", 4},
		{minimal + "size: 2", "n1=127.0.1.1 n2=127.0.1.2 ", 2},
	} {
		l, got := layoutOf(t, c.text), ""
		for _, p := range l.All(2) {
			got += fmt.Sprintf("%s=%v ", p.Name, p.Addr)
			require.Same(t, p, l.At(p.Addr))
		}
		require.Equal(t, c.want, got)
		require.Equal(t, c.maxNodes, l.MaxNodes())
		require.Nil(t, l.At(l.Gateway))
	}
}

func TestServiceNamesHideNodeNames(t *testing.T) {
	l := layoutOf(t, minimal+`service: "n{id-1}"`)
	require.Same(t, l.Main(2), l.Named("n1"))
}

func TestRestartPolicies(t *testing.T) {
	for text, want := range map[string][3]bool{ // after code 0, after code 1, and after code 1 and two restarts
		"no": {}, "always": {true, true, true}, "unless-stopped": {true, true, true},
		"on-failure": {false, true, true}, "on-failure:2": {false, true, false},
	} {
		r := layoutOf(t, minimal+"restart: "+text).Main(1).Restart
		require.Equal(t, want, [3]bool{r.Applies(0, 0), r.Applies(1, 1), r.Applies(1, 2)}, text)
	}
}

func TestHostErrors(t *testing.T) {
	const service = "services: {a: {command: [a]"
	for text, want := range map[string]string{
		"size: 100":                           "size must be at most 99",
		"size: 2\nnodes: {n3: {args: [a]}}":   ":4:13: there is no n3 in a cluster of size 2",
		"hosts: {py: {env: {A: b}}}":          ":3:13: command is missing for n1-py",
		"processes: {p: {args: [a]}}":         "command is missing for the process p",
		"service: raft":                       ":3:10: two hosts are called raft",
		"service: 'a b{id}'":                  `"a b1" is no host name`,
		"aliases: [a/b]":                      `"a/b" is no host name`,
		"services: {n1: {command: [a]}}":      "two hosts are called n1",
		service + ", args: ['{id}']}}":        "placeholder {id} is not available here",
		service + ", args: ['{port}']}}":      "port is missing for a, which uses {port}",
		"ip: 10.0.0.1":                        "n1 and n2 both have 10.0.0.1",
		"ip: '10.0.0.{id+254}'":               `"10.0.0.256" is no IPv4 address`,
		"ip: '::{id}'":                        "is no IPv4 address",
		"subnet: 127.0.0.0/24":                "expected an IPv4 subnet",
		"subnet: 10.0.0.0/29\nsize: 6":        "has no address left for n6",
		"extra_hosts: {db: nowhere}":          "expected an IP address or host-gateway for db",
		"ports: ['80:80']":                    "n1 and n2 both publish port 80",
		"ports: [80]":                         "expected a published port",
		"port: http":                          "expected a port",
		"peer: 'a:{port}'":                    "{port} needs the key port",
		"nodes: {n1: {port: 1}}":              "port is missing for n2",
		"tmpfs: [scratch]":                    "expected an absolute directory",
		"restart: sometimes":                  "restart: expected no, always",
		"restart: 'on-failure:0'":             "restart: expected no, always",
		"stop_signal: SIGFOO":                 "stop_signal: expected a signal",
		"depends_on: {n1: ready}":             `unknown condition "ready"`,
		"depends_on: {n1: healthy}":           "n1 has no healthcheck",
		"depends_on: {n1: completed}":         "n1 is a node, which never completes",
		"depends_on: {db: started}":           `there is no host "db"`,
		"volumes: [a]":                        `unknown key "volumes"`,
		"hosts: {a: {hosts: {b: {env: {}}}}}": `unknown key "hosts" in a`,

		"depends_on: {a: started}\n" + service + ", depends_on: {n1: started}}}": "a and n1 wait for each other",
	} {
		_, err := Parse("s.yaml", []byte(minimal+text))
		require.ErrorContains(t, err, want, text)
	}
}

func TestCommandMayBeGivenPerNode(t *testing.T) {
	const nodes = "name: s\nnodes: {n1: {command: [a]}, n2: {command: [b]}, n3: {command: [c]}}\n"
	require.Equal(t, "b", layoutOf(t, nodes+"size: 3").Main(2).Command[0].Text)
	for text, want := range map[string]string{
		"name: s":         "command is missing in the server file",
		nodes:             "command is missing for n4; give one for all nodes, or fix their number with size",
		nodes + "size: 4": "command is missing for n4",
	} {
		_, err := Parse("s.yaml", []byte(text))
		require.ErrorContains(t, err, want)
	}
}

func FuzzEscape(f *testing.F) {
	for _, text := range []string{"${id} {{id}} {{{id}}}", "{id+1} {{a|b}} {a/2}}", "{open_brace} {{open_brace}}", "{"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		escaped := Template{Text: Escape(text)}
		require.Equal(t, text, escaped.Expand(SampleVars()))
	})
}

func FuzzLayout(f *testing.F) {
	f.Add([]byte(topology))
	f.Add([]byte(minimal + "size: 4\nsubnet: 10.0.0.0/29\nport: 1\nports: ['{id}:1']\nnodes: {n4: {ip: [10.0.0.3]}}"))
	f.Fuzz(func(t *testing.T, src []byte) {
		file, err := Parse("s.yaml", src)
		if err != nil {
			return
		}
		l := file.Layout
		require.GreaterOrEqual(t, l.MaxNodes(), file.StartupNodes())
		for _, p := range l.All(l.MaxNodes()) {
			require.Same(t, p, l.At(p.Addr))
			require.Same(t, p, l.Named(p.Name))
		}
	})
}
