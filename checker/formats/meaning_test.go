package formats

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// summary returns the error or the outcome for a history, followed by its assumptions and notes.
func summary(text string, initial ...string) string {
	h, err := Read(strings.NewReader(text))
	if err != nil {
		return err.Error()
	}
	if operations, unknown := h.Len(); operations == unknown {
		return "empty"
	}
	if initial != nil {
		h.Initial = &initial[0]
	}
	out := h.Check(0)
	return strings.Join(append(append([]string{out.String()}, h.Assumptions(out, 0)...), h.Notes...), " | ")
}

func TestRegressionFiles(t *testing.T) {
	const client = "/client-1/operations.json"
	for file, want := range map[string]string{
		"map-order.edn":                     `^linearizable$`,
		"value-at-completion.edn":           `^linearizable$`,
		"jepsen.log":                        `^linearizable \| 1 failed operation`,
		"txn-nil.edn":                       `^key "1": client 1 read nil \(line 4\), expected 5$`,
		"nothing-answered.edn":              `^empty$`,
		"number-read-as-string.edn":         `^client 1 read "8" \(line 6\), expected 8$`,
		"no-process.edn":                    `^line 1: .* has no :process`,
		"named-process.edn":                 `^client c2 read 7 \(line 6\), expected 8$`,
		"zero-never-written.edn":            `read 0 \(line 2\), expected nil \| .* passes with --initial 0$`,
		"etcd-wrong-value" + client:         `^key "k": client 1 read "garbage"@2 \(line 2\), expected "1"@2$`,
		"etcd-revision-from-watch" + client: `^linearizable$`,
		"etcd-create-refused" + client:      `^linearizable$`,
	} {
		text, err := os.ReadFile(filepath.Join("testdata", file))
		require.NoError(t, err)
		require.Regexp(t, want, summary(string(text)), file)
	}
}

func TestJepsenSemantics(t *testing.T) {
	write := func(v string) string { return "[0 :invoke :write " + v + "] [0 :ok :write " + v + "]\n" }
	read := func(v string) string { return "[1 :invoke :read] [1 :ok :read " + v + "]\n" }
	const text = "0\t:invoke\t:write\t1\n0\t:ok\t:write\t1\n"
	for _, c := range []struct{ text, want string }{
		{write("1") + read("1.0"), `read 1.0 .* expected 1$`},
		{write(":a") + read(`"a"`), `read "a" .* expected :a$`},
		{write("1.5") + read("1.50"), `^linearizable$`},
		{write("[1 2]") + read("(1 2)"), `^linearizable$`},
		{write("{1 2}") + read("{2 1}"), `expected {1 2}$`},
		{read(`""`), `expected nil \| .* --initial '""'$`},
		{read("0"), `read 0 .* expected nil \| the initial value is nil; passes with --initial 0$`},
		{read("nil") + write("1"), `^linearizable$`},
		{write("1") + read("nil"), `^client 1 read nil \(line 2\), expected 1`},
		{"[0 :invoke :delete] [0 :ok :delete]" + write("1") + read("nil"), `^client 1 read nil`},
		{write("[1 5]") + `[1 :invoke :read ["1" nil]] [1 :ok :read ["1" 5]]`, `read 5 .* expected nil`},
		{"[1 :invoke :read [1 nil]] [1 :ok :read [2 5]]", `the key is 2, but the invocation on line 1 has 1`},
		{write("[1 2]") + "[0 :invoke :cas [[1 2] [3 4]]] [0 :ok :cas]" + read("[3 4]"), `^linearizable$`},
		{"[0 :invoke :acquire [1 nil]] [0 :ok :acquire] [1 :invoke :acquire [2 nil]] [1 :ok :acquire]", `^linearizable$`},
		{"[0 :invoke :txn [[:r 1 nil]]] [0 :ok :txn [[:r 1 []]]]", `^linearizable$`},
		{"{:process 0 :type :invoke :f :write :val 1} [0 :ok :write]", `this write has no :value`},
		{"[0 :invoke :write 1] [0 :fail :write 1]", `^empty$`},
		{"[\n#_[]\n" + write("1") + read("2") + "]", `\(line 4\)`},
		{"{:process 0 :type :ok :f :read :value 1 :value 2}", `has :value twice`},
		{text + "c2\t:invoke\t:read\tnil\nc2\t:ok\t:read\t2\n", `^client c2 read 2`},
		{text + ":invoke\t:read\tnil\n", `^line 3: incomplete event`},
		{text + "1\t:okay\t:read\t2\n", `^line 3: type "okay" is unknown`},
		{text + "\tat a stack trace\n", `1 line without an operation ignored, first line 3`},
		{"[0 :invoke :transfer {}] [1 :invoke :transfer {}]", `^line 1: the bank workload [^\n]*$`},
		{"[0 :invoke :add 1] [0 :ok :add 1]" + read("#{1}"), `^line 1: the set workload [^\n]*$`},
		{"[0 :invoke :add 1] [0 :ok :add 1]" + read("1"), `^line 1: the counter workload [^\n]*$`},
		{`[0 :invoke :echo "x"] [0 :ok :echo {}]`, `^line 1: the echo workload [^\n]*$`},
	} {
		require.Regexp(t, c.want, summary(c.text), c.text)
	}
	for value, initial := range map[string]string{"7": "7", `"7"`: `"7"`, `"a"`: "a", ":a": "a", "#{1 2}": "#{2 1}"} {
		require.Equal(t, "linearizable", summary(read(value), initial))
	}
}

func TestEtcdSemantics(t *testing.T) {
	const get, timeout = `"Type":"range","Range":{"Start":"a"}`, `"Error":"timeout"`
	putA := txn("", putStep("a", "1"))
	first, lost := request(1, 1, 2, putA, did(2)), request(1, 1, 2, putA, timeout)
	leased := request(1, 1, 2, strings.Replace(putA, `"LeaseID":0`, `"LeaseID":7`, 1), did(2))
	for name, text := range map[string]string{
		"a put that is applied twice": lost + request(3, 1, 2, txn("", putStep("b", "2")), timeout) +
			request(2, 3, 4, get, saw(2, found("a", "1", 2))) + request(2, 5, 6, get, saw(3, found("a", "1", 3))),
		"half of a transaction": request(1, 1, 9, txn("", putStep("a", "1")+","+putStep("b", "2")),
			`"Txn":{"Results":[{},{}]},"Revision":2`) +
			request(2, 3, 4, `"Type":"range","Range":{"Start":"a","End":"c"}`, saw(2, found("a", "1", 2))),
		"a revision without a write": first + request(2, 3, 4, get, saw(3, found("a", "1", 2))),
		"a key that outlives its lease": leased + request(2, 5, 6, get, saw(2, found("a", "1", 2))) +
			request(1, 3, 4, `"Type":"leaseRevoke","LeaseRevoke":{"LeaseID":7}`, `"Revision":2`),
		"a delete of an absent key": request(1, 3, 4, txn("", `{"Type":"delete-operation","Delete":{"Key":"a"}}`),
			`"Txn":{"Results":[{"Deleted":1}]},"Revision":2`),
		"a future revision": first +
			request(2, 3, 4, `"Type":"range","Range":{"Start":"a","Revision":5}`, saw(2, found("a", "1", 2))),
	} {
		requireVerdict(t, no, etcdFormat, text, name)
	}
}
