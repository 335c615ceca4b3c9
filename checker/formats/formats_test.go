package formats

import (
	"encoding/binary"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/stretchr/testify/require"

	"raftsim/checker"
	"raftsim/raft/kv"
)

const yes, no = checker.VerdictLinearizable, checker.VerdictNotLinearizable

func TestFormatsAreToldByTheirContent(t *testing.T) {
	for _, c := range []struct {
		name, text, format string
		want               checker.Verdict
	}{
		{"ours", `{"client":1,"key":"x","operation":"put","argument":"a","call":1,"return":2}`, "raftsim", yes},
		{"nothing", "\n \n", "raftsim", yes},
		{"ours as an array", `[{"client":1,"key":"x","operation":"get","result":"a","call":1,"return":2}]`, "raftsim", no},
		{"one vector", `[{:process 0, :type :invoke, :f :write, :value 3}
			{:process 0, :type :ok, :f :write, :value 3}
			{:process 1, :type :invoke, :f :read, :value nil} {:process 1, :type :ok, :f :read, :value 4}]`, "Jepsen EDN", no},
		{"a list", `({:type :invoke, :f :cas, :value [1 4], :process 101, :time 99} {:type :fail, :f :cas, :value [1 4], :process 101, :time 100})`, "Jepsen EDN", yes},
		{"one event a line, after a comment", "; what follows\n{:process 0, :type :invoke, :f :read}\n{:process 0, :type :ok, :f :read, :value 9}\n", "Jepsen EDN", no},
		{"records", `#jepsen.history.Op{:index 0, :time 5, :type :invoke, :process 0, :f :write, :value 1}
			#jepsen.history.Op{:index 1, :time 6, :type :ok, :process 0, :f :write, :value 1}
			#jepsen.history.Op{:index 2, :time 7, :type :info, :process :nemesis, :f :kill, :value {"n1" #{:a}}}
			#jepsen.history.Op{:index 3, :time 7, :type :invoke, :process 0, :f :read, :value nil}
			#jepsen.history.Op{:index 4, :time 8, :type :ok, :process 0, :f :read, :value 2}`, "Jepsen EDN", no},
		{"tuples", "[0 :invoke :write 1]\n[0 :ok :write 1]\n[0 :invoke :read nil]\n[0 :ok :read 1]", "Jepsen EDN", yes},
		{"registers by key", `{:process 0, :type :invoke, :f :write, :value [7 1]} {:process 0, :type :ok, :f :write, :value [7 1]}
			{:process 0, :type :invoke, :f :read, :value [8 nil]} {:process 0, :type :ok, :f :read, :value [8 1]}`, "Jepsen EDN", no},
		{"swaps by key", `{:process 0, :type :invoke, :f :write, :value [7 1]} {:process 0, :type :ok, :f :write, :value [7 1]}
			{:process 0, :type :invoke, :f :cas, :value [7 [1 2]]} {:process 0, :type :ok, :f :cas, :value [7 [1 2]]}
			{:process 0, :type :invoke, :f :read, :value [7 nil]} {:process 0, :type :ok, :f :read, :value [7 2]}`, "Jepsen EDN", yes},
		{"a map of strings", `{:process 0, :type :invoke, :f :append, :key "3", :value "x 0 0 y"}
			{:process 0, :type :ok, :f :append, :key "3", :value "x 0 0 y"}
			{:process 0, :type :invoke, :f :get, :key "3", :value nil}
			{:process 0, :type :ok, :f :get, :key "3", :value ""}`, "Jepsen EDN", no},
		{"lists", `{:process 0, :type :invoke, :f :append, :value 1} {:process 0, :type :ok, :f :append, :value 1}
			{:process 0, :type :invoke, :f :append, :value 12} {:process 0, :type :ok, :f :append, :value 12}
			{:process 0, :type :invoke, :f :read, :value nil} {:process 0, :type :ok, :f :read, :value [1 12]}`, "Jepsen EDN", yes},
		{"lists in which digits could run together", `{:process 0, :type :invoke, :f :append, :value 1} {:process 0, :type :ok, :f :append, :value 1}
			{:process 0, :type :invoke, :f :append, :value 12} {:process 0, :type :ok, :f :append, :value 12}
			{:process 0, :type :invoke, :f :read, :value nil} {:process 0, :type :ok, :f :read, :value [11 2]}`, "Jepsen EDN", no},
		{"transactions of one operation", `{:process 0, :type :invoke, :f :txn, :value [[:append 5 1]]} {:process 0, :type :ok, :f :txn, :value [[:append 5 1]]}
			{:process 0, :type :invoke, :f :txn, :value [[:r 5 nil]]} {:process 0, :type :ok, :f :txn, :value [[:r 5 [1]]]}
			{:process 0, :type :invoke, :f :txn, :value [[:r 6 nil]]} {:process 0, :type :ok, :f :txn, :value [[:r 6 nil]]}`, "Jepsen EDN", yes},
		{"a mutex", `{:process 0, :type :invoke, :f :acquire} {:process 1, :type :invoke, :f :acquire} {:process 0, :type :ok, :f :acquire}
			{:process 0, :type :invoke, :f :release} {:process 0, :type :ok, :f :release} {:process 1, :type :ok, :f :acquire}`, "Jepsen EDN", yes},
		{"a mutex that two hold", `{:process 0, :type :invoke, :f :acquire} {:process 1, :type :invoke, :f :acquire} {:process 0, :type :ok, :f :acquire}
			{:process 1, :type :ok, :f :acquire}`, "Jepsen EDN", no},
		{"a mutex whose holder crashed", `{:process 0, :type :invoke, :f :acquire} {:process 0, :type :info, :f :acquire, :error :timeout}
			{:process 1, :type :invoke, :f :acquire} {:process 1, :type :ok, :f :acquire}`, "Jepsen EDN", yes},
		{"JSON", `[{"process": 0, "type": "invoke", "f": "write", "value": 1, "time": 5}, {"process": 0, "type": "ok", "f": "write", "value": 1},
			{"process": "nemesis", "type": "info", "f": "start", "value": null},
			{"process": 1, "type": "invoke", "f": "read", "value": null}, {"process": 1, "type": "ok", "f": "read", "value": 2}]`, "Jepsen JSON", no},
		{"JSON by lines, with numbers in quotes", `{"type":":invoke","f":":write","value":"1","process":"0"}
			{"type":":ok","f":":write","value":1,"process":"0"}
			{"type":":invoke","f":":read","value":null,"process":"1"}
			{"type":":ok","f":":read","value":1,"process":"1"}`, "Jepsen JSON", yes},
		{"JSON with a fraction for every number", `{"process":0.0,"type":"invoke","f":"write","value":1.0}
			{"process":0,"type":"ok","f":"write","value":1}
			{"process":"0.0","type":"invoke","f":"read","value":null}
			{"process":0,"type":"ok","f":"read","value":2.0}`, "Jepsen JSON", no},
		{"history.txt", "0\t:invoke\t:write\t1\n:nemesis\t:info\t:start\tnil\n0\t:ok\t:write\t1\n1\t:invoke\t:cas\t[2 3]\n1\t:fail\t:cas\t[2 3]\t:timeout\n", "Jepsen text", yes},
		{"a failed cas in history.txt says nothing", "0\t:invoke\t:write\t1\n0\t:ok\t:write\t1\n1\t:invoke\t:cas\t[1 3]\n1\t:fail\t:cas\t[1 3]\n", "Jepsen text", yes},
		{"a failed cas in a log says nothing", "INFO  jepsen.core - starting\n" +
			"INFO  jepsen.util - 0\t:invoke\t:write\t1\nINFO  jepsen.util - 0\t:ok\t:write\t1\n" +
			"INFO  jepsen.util - 1\t:invoke\t:cas\t[1 3]\nINFO  jepsen.util - 1\t:fail\t:cas\t[1 3]\n", "Jepsen log", yes},
		{"a timeout in a log", "INFO  jepsen.util - 0\t:invoke\t:write\t1\nINFO  jepsen.util - 0\t:info\t:write\t:timed-out\nINFO  jepsen.util - 1\t:invoke\t:read\tnil\n" +
			"INFO  jepsen.util - 1\t:ok\t:read\tnil\nINFO  jepsen.util - 2 :invoke :read nil\nINFO  jepsen.util - 2   :ok :read   1\n", "Jepsen log", yes},
		{"a register in a log does not begin with 0", "INFO  jepsen.util - 0\t:invoke\t:read\tnil\nINFO  jepsen.util - 0\t:ok\t:read\t0\n", "Jepsen log", no},
	} {
		t.Run(c.name, func(t *testing.T) {
			for _, as := range saved(c.text) {
				h, err := Read(strings.NewReader(as))
				require.NoError(t, err)
				require.Equal(t, c.format, h.Format)
				out := h.Check(0)
				require.Equal(t, c.want, out.Verdict, "%v", out)
			}
		})
	}
}

// saved is a text as editors and systems save it.
func saved(text string) []string {
	wide := func(order binary.AppendByteOrder) string {
		out := order.AppendUint16(nil, 0xfeff)
		for _, u := range utf16.Encode([]rune(text)) {
			out = order.AppendUint16(out, u)
		}
		return string(out)
	}
	return []string{
		text, "\ufeff" + text, strings.ReplaceAll(text, "\n", "\r\n"), strings.ReplaceAll(text, "\n", "\r"), "\n\n" + strings.ReplaceAll(text, "\n", "\n\n") + "\n\n",
		wide(binary.LittleEndian), wide(binary.BigEndian),
	}
}

// What a failed operation or one without an answer means, after Knossos.
func TestWhatTheSecondEventMeans(t *testing.T) {
	h, err := Read(strings.NewReader(`
		{:process 0, :type :invoke, :f :write, :value 1} {:process 0, :type :fail, :f :write, :value 1}
		{:process 0, :type :invoke, :f :write, :value 2} {:process 0, :type :info, :f :write, :value 2, :error "timeout"}
		{:process 5, :type :invoke, :f :read, :value nil} {:process 5, :type :ok, :f :read, :value nil}
		{:process 5, :type :info, :f :log, :value "a remark"}
		{:process 5, :type :invoke, :f :cas, :value [2 "3"]} {:process 5, :type :ok, :f :cas, :value [2 "3"]}
		{:process 6, :type :invoke, :f :write, :value [4 5 6]}`))
	require.NoError(t, err)
	require.Equal(t, []checker.Operation{
		{Client: 0, Op: kv.Put, Value: "2", Call: 3, Unknown: true},
		{Client: 5, Op: kv.Get, Call: 5, Return: 6},
		{Client: 5, Op: kv.CAS, Expect: "2", Value: `"3"`, Result: kv.Result{Value: "2", Swapped: true},
			Call: 8, Return: 9},
		{Client: 6, Op: kv.Put, Value: "[4 5 6]", Call: 10, Unknown: true},
	}, h.Operations())
}

func TestWhatIsWrongIsToldByTheLine(t *testing.T) {
	for _, c := range []struct{ text, want string }{
		{"{:process 0, :type :invoke, :f :read}\n{:process 0, :type :invoke, :f :read}",
			"line 2: process 0 invokes read while its read on line 1 is in flight"},
		{"\n{:process 0, :type :ok, :f :read, :value 1}", "line 2: process 0 completes a read that it did not invoke"},
		{"{:process 0, :type :invoke, :f :enqueue, :value 1}", `line 1: the queue workload (operation :enqueue) is not`},
		{"{:process 0, :type :maybe, :f :read}", `line 1: type "maybe" is unknown, want invoke, ok, fail or info`},
		{"{:process 0, :type :invoke, :f :cas, :value 1}", "line 1: the value of cas is 1, want [expected new]"},
		{"{:process 0, :type :invoke, :f :acquire}\n{:process 1, :type :invoke, :f :read}",
			"line 2: the history mixes mutex and register operations"},
		{"{:process 0, :type :invoke, :f :txn, :value [[:append 1 1] [:r 2 nil]]}", "line 1: the transaction [[:append 1 1] [:r 2 nil]] has several operations"},
		{"{:process 0, :type :invoke, :f :read}\n{:process 0, :type :ok, :f :write}",
			"line 2: process 0 completes a write, but invoked a read on line 1"},
		{"[{:process 0, :type :invoke, :f :read}\n", "line 2: the history is missing its closing ']'"},
		{"{:process 0, :type :invoke, :f :read\n", "line 2: unexpected end of input"},
		{"{:a 1}", "line 1: {:a 1} has no :process"},
		{`{"ClientId":1,"Input":{"Type":"watch"},"Call":1,"Output":{},"Return":2}`, `line 1: request type "watch"`},
		{`{"ClientId":1,"Input":{"Type":"range"},"Call":3,"Output":{},"Return":2}`, "line 1: return 2 is before call 3"},
		{"nonsense", "line 1: not JSON"},
	} {
		_, err := Read(strings.NewReader(c.text))
		require.ErrorContains(t, err, c.want, c.text)
	}
}

func FuzzRead(f *testing.F) {
	for _, text := range []string{
		"[{:process 0, :type :invoke, :f :append, :value \"a\\n\"} #_x {:process 0, :type :ok, :f :append}]",
		`{"process":0,"type":"invoke","f":"cas","value":[1,[2,3]]}`,
		"INFO  jepsen.util - 0\t:invoke\t:write\t1\n",
		"1:0 :invoke :write 1\r--\r3:0 :ok :write 1\n4",
		`{"client":1,"key":"x","operation":"get","result":"a","call":1,"return":2}`,
		"{:process 0, :type :invoke, :f :txn, :value [[:r 1 nil]]}{:process 0, :type :ok, :f :txn, :value [[:r 1 (1 2)]]}",
		`{"ClientId":1,"Input":{"Type":"txn","Txn":{"Conditions":[{"Key":"a"}],"OperationsOnSuccess":[{"Type":"put-operation","Put":{"Key":"a"}}]}},` +
			`"Call":1,"Output":{"Txn":{"Results":[{}]},"Revision":3},"Return":2}`,
	} {
		f.Add([]byte(text))
		f.Add([]byte(saved(text)[4]))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		h, err := Read(strings.NewReader(string(data)))
		if err != nil {
			require.NotEmpty(t, err.Error())
			return
		}
		out := h.Check(1000)
		require.Empty(t, out.Fault)
	})
}

// A history that does not fit into memory is refused while it is read.
func TestAHistoryThatDoesNotFitIsRefused(t *testing.T) {
	for _, text := range []string{
		strings.Repeat("{\"client\":1,\"key\":\"x\",\"operation\":\"get\",\"call\":1}\n", 2000),
		strings.Repeat("{:process 0, :type :invoke, :f :read}{:process 0, :type :ok, :f :read}\n", 2000),
	} {
		_, err := ReadWith(strings.NewReader(text), Options{Memory: 1})
		require.ErrorContains(t, err, "the history does not fit in memory")
		_, err = ReadWith(strings.NewReader(text), Options{Memory: 1 << 40})
		require.NoError(t, err)
	}
}
