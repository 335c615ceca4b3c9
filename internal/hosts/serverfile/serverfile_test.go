package serverfile

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/google/jsonschema-go/jsonschema"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v4"
)

const example = `name: mystore
command: [mystore, --id, "{name}", --peers, "{peers}"]
peer: "{name}={ip}:7000"
client:
  http:
    write: {method: PUT, url: "http://{ip}:7000/kv/{key}", body: "{value}"}
    read: {url: "http://{ip}:7000/kv/{key}", missing: 404}
log:
  leader: 'became leader at term (?P<term>\d+)'
`

func TestParseAcceptsBOMAndCRLF(t *testing.T) {
	f, err := Parse("s.yaml", []byte("\ufeff"+strings.ReplaceAll(example, "\n", "\r\n")))
	require.NoError(t, err)
	require.Equal(t, []string{"mystore", "--id", "n 1", "--peers", "{name}"},
		ExpandAll(f.Command, Vars{"name": "n 1", "peers": "{name}"}))
	require.True(t, f.Client.HTTP.Read.Missing.Matches(404, nil))
	require.False(t, f.Client.HTTP.Read.Missing.Matches(200, []byte("404")))
	require.True(t, f.Log.HasTerms())
}

func TestTimingIsFixedUnlessTheServerIsTold(t *testing.T) {
	for src, want := range map[string]time.Duration{
		example:                               time.Second,
		example + "election_timeout: 4s..9s":  4 * time.Second,
		example + `env: {T: "{election_ms}"}`: 0,

		example + `files: [{path: a, text: "{election_ms}"}]`: 0,
	} {
		f, err := Parse("s.yaml", []byte(src))
		require.NoError(t, err)
		require.Equal(t, want, f.Timing().ElectionMin)
	}
}

func TestParseErrors(t *testing.T) {
	for _, c := range []struct{ old, new, want string }{
		{example, "# nothing", "s.yaml: the file is empty"},
		{example, strings.Repeat("x", MaxSize+1), "larger than 4 MiB"},
		{"name: mystore\n", "", ":1:1: name is missing"},
		{"name: mystore", "name: my store", ":1:7: name must consist"},
		{"name: mystore", "name:", "name has no value"},
		{"command:", "comand:", `:2:1: unknown key "comand" in the server file; did you mean "command"?`},
		{`"{name}",`, "{name},", ":2:26: command: expected a single value"},
		{`"{name}",`, `"{nmae}",`, `:2:26: placeholder {nmae} is not available here; did you mean "name"?`},
		{`"{name}",`, `"{key}",`, ":2:26: placeholder {key} is not available"},
		{`"{name}",`, `"{name|hex}",`, ":2:26: invalid filter"},
		{`"{name}",`, `"{election_ms/0}",`, ":2:26: invalid filter"},
		{"peer:", "#", "{peers} needs the key peer"},
		{"peer:", "name:", ":3:1: name is given twice"},
		{`"{name}={ip}:7000"`, "{name}={ip}:7000", ":3:13: YAML"},
		{"  http:", "  command: [c]\n  http:", ":5:3: client needs exactly one"},
		{"log:", "client: {reads: leader}\nclient: {reads: stale}\nlog:", ":9:10: reads is given twice"},
		{"log:", "client: none\nlog:", ":8:1: client is given twice"},
		{"log:", "command: [other]\nlog:", ":8:1: command is given twice"},
		{example, "{name: a, command: [a], client: {line: {write: SET, ok: OK}}}", "address is missing in line"},
		{example, "{name: a, command: [a], client: {line: {write: SET, address: 'a:1'}}}", "ok is missing in line"},
		{example, "{name: a, command: [a], client: {guess: false}}", "guess: false needs a write"},
		{"PUT", "put", ":6:21: expected an HTTP method"},
		{"http://", "ftp://", ":6:31: expected a URL"},
		{`"{value}"`, "x", ":6:12: the request does not use {value}"},
		{"404", "''", "an empty pattern"},
		{`\d+)`, `\d+`, ":9:11: leader: error parsing regexp"},
		{"<term>", "<trem>", `:9:11: unknown group "trem"`},
		{"leader:", "follower:", "need a leader pattern"},
		{"log:", "log:\n  follower: follows", ":9:13: either all role patterns"},
		{"log:", "---\nlog:", ":8:1: a second document"},
		{"log:", "skip_faults: [crsh]\nlog:", `:8:15: unknown fault "crsh"; did you mean "crash"?`},
		{"log:", "exact_timers: true\nlog:", ":1:7: exact_timers needs the server's real bounds"},
		{"log:", "election_timeout: 2s..1s\nlog:", ":8:19: election_timeout: expected an increasing range"},
		{"name: mystore", "name:\u00a0mystore", ":1:6: YAML: a no-break space"},
		{"  leader:", " \u00a0leader:", ":9:2: YAML: a no-break space"},
		{"  http:", "  reads: local\n  http:", `:5:10: unknown kind of reads "local"`},
		{"    read:", "  guess: false\n  reads: leader\n#", "reads needs a client with a read"},
		{"missing: 404", `value: "{value}"`, "placeholder {value} is not available here"},
		{`"{peers}"`, `"-p={peers|args}"`, "{peers|args} must be a whole argument"},
		{"log:", "wire: {fields: {term: {field: t, is: 1}}}\nlog:", ":8:23: term takes a name or a path"},
		{"log:", "wire: {fields: {success: {is: OK}}}\nlog:", "field is missing in success"},
		{"log:", "wire: {fields: {success: {field: r, is: ''}}}\nlog:", "success needs a field and a value"},
		{"log:", "date: 1999-12-31\nlog:", ":8:7: date: expected a date from 2000 to 2099"},
		{"log:", "wire: off\nlog:", ":8:7: wire must be none, or a mapping"},
		{"log:", "voters: 0\nlog:", "voters: expected a positive integer"},
		{"log:", "nodes: {first: {args: [a]}}\nlog:", `"first" in nodes is not a node`},
		{"log:", "nodes: {n1: {args: ['{key}']}}\nlog:", "placeholder {key} is not available"},
		{"log:", "hostnames: [node]\nlog:", "a host name that differs between nodes"},
		{"log:", "data: [data]\nlog:", ":8:8: expected an absolute directory outside /node"},
		{"log:", "data: [/node/data]\nlog:", ":8:8: expected an absolute directory outside /node"},
		{"log:", "workdir: src\nlog:", "expected an absolute directory"},
		{"log:", "localhost: yes\nlog:", "unknown kind of localhost"},
		{"log:", "files: [{path: a}]\nlog:", "either text or from"},
		{"log:", "files: [{path: a, from: absent}]\nlog:", ":8:25: from: stat absent"},
		{"log:", "files: [{path: a, from: .}]\nlog:", "not a regular file"},
		{"log:", "members: {form: add}\nlog:", "form: add needs add"},
		{"log:", "members: {form: later}\nlog:", "did you mean"},
		{"log:", "services: {a: {command: [a], first_start_args: [b]}}\nlog:", "for the main host of a node"},
		{"log:", "members: {transfer: [{accept: 1}]}\nlog:", "a step is either"},
		{"log:", "members: {transfer: [{command: [a], capture: '(?P<ip>.)'}]}\nlog:", "{ip} is a built-in"},
	} {
		_, err := Parse("s.yaml", []byte(strings.Replace(example, c.old, c.new, 1)))
		require.ErrorContains(t, err, c.want)
	}
}

func TestExpand(t *testing.T) {
	template := Template{Text: `{"k":{key}} {key|base64} {n/4} {n/99} {{key}} ${HOME}`}
	require.Equal(t, `{"k":k1} azE= 2 1 {key} ${HOME}`, template.Expand(Vars{"key": "k1", "n": "10"}))
}

func TestExpandOffsetsAndLists(t *testing.T) {
	vars := Vars{"id": "1"}
	vars.SetList("peers", []string{"a,1", "b 2"})
	vars.SetList("others", nil)
	var templates []Template
	for _, text := range []string{
		"{id-1} {id+8000} ${x-1}", "{peers}", "{peers|lines}", "{peers|args}", "{others|args}",
	} {
		templates = append(templates, Template{Text: text})
	}
	require.Equal(t, []string{"0 8001 ${x-1}", "a,1,b 2", "a,1\nb 2", "a,1", "b 2"}, ExpandAll(templates, vars))
}

func TestClientIsOptional(t *testing.T) {
	f, err := Parse("s.yaml", []byte("name: s\ncommand: [s]\nwire: none\n"))
	require.NoError(t, err)
	require.False(t, f.Client.Present())
	require.True(t, f.Wire.None)

	f, err = Parse("s.yaml", []byte(`
name: s
command: [s]
wire: {proto: raft.proto}
client:
  grpc:
    address: localhost:{id+5000}
    write: {method: Add, request: {op: {n: "{number}", tags: [1, "2", true, a"b]}}}
`))
	require.NoError(t, err)
	require.True(t, f.Client.WriteOnly())
	require.Equal(t, "raft.proto", f.Wire.Proto[0].Text)
	require.Equal(t, `{"op":{"n":"{number}","tags":[1,"2",true,"a\"b"]}}`, f.Client.GRPC.Write.Request.Text)
}

func TestBuiltinFilesParseAndMatchTheSchema(t *testing.T) {
	text, err := Schema()
	require.NoError(t, err)
	var schema jsonschema.Schema
	require.NoError(t, json.Unmarshal(text, &schema))
	resolved, err := schema.Resolve(nil)
	require.NoError(t, err)
	for _, name := range BuiltinNames() {
		src, ok := Builtin(name)
		require.True(t, ok)
		_, err := Parse(name, src)
		require.NoError(t, err)
		var document map[string]any
		require.NoError(t, yaml.Unmarshal(src, &document))
		require.NoError(t, resolved.Validate(document))
		document["unknown"] = 1
		require.Error(t, resolved.Validate(document))
	}
}

func FuzzParse(f *testing.F) {
	f.Add([]byte(example))
	for _, name := range BuiltinNames() {
		src, _ := Builtin(name)
		f.Add(src)
	}
	f.Fuzz(func(t *testing.T, src []byte) {
		file, err := Parse("s.yaml", src)
		if err != nil {
			require.Contains(t, err.Error(), "s.yaml")
			return
		}
		commands := file.Commands()
		for _, p := range file.Layout.Descriptions() {
			commands = append(commands, p.Commands()...)
		}
		for _, command := range commands {
			require.NotEmpty(t, ExpandAll(*command, SampleVars()))
		}
	})
}
