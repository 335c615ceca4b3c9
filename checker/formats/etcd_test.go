package formats

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/checker"
)

// Requests and responses as etcd's robustness tests write them.
func request(client, call, ret int, input, output string) string {
	return fmt.Sprintf(`{"ClientId":%d,"Input":{%s},"Call":%d,"Output":{%s},"Return":%d}`+"\n", client, input, call, output, ret)
}

func txn(conditions, steps string) string {
	return fmt.Sprintf(`"Type":"txn","Txn":{"Conditions":[%s],"OperationsOnSuccess":[%s],"OperationsOnFailure":null}`, conditions, steps)
}

func putStep(key, value string) string {
	return fmt.Sprintf(`{"Type":"put-operation","Put":{"Key":%q,"Value":{"Value":%q},"LeaseID":0}}`, key, value)
}

func found(key, value string, revision int) string {
	return fmt.Sprintf(`{"Key":%q,"Value":{"Value":%q},"ModRevision":%d}`, key, value, revision)
}

func did(revision int) string {
	return fmt.Sprintf(`"Txn":{"Failure":false,"Results":[{}]},"Revision":%d`, revision)
}

func saw(revision int, kvs ...string) string {
	return fmt.Sprintf(`"Range":{"KVs":[%s],"Count":%d},"Revision":%d`, strings.Join(kvs, ","), len(kvs), revision)
}

func TestReportsOfEtcd(t *testing.T) {
	const get, list = `"Type":"range","Range":{"Start":"a","End":"","Limit":0,"Revision":0}`, `"Type":"range","Range":{"Start":"a","End":"c"}`
	first := request(1, 1, 2, txn("", putStep("a", "1")), did(2))
	for _, c := range []struct {
		name, text string
		want       checker.Verdict
	}{
		{"a read after a write", first + request(2, 3, 4, get, saw(2, found("a", "1", 2))), yes},
		{"a write that was lost", first + request(2, 3, 4, get, saw(2)), no},
		{"a value under a wrong revision", first + request(2, 3, 4, get, saw(3, found("a", "1", 3))), no},
		{"a stale read", first + request(1, 3, 4, txn("", putStep("a", "2")), did(3)) + request(2, 5, 6, get, saw(3, found("a", "1", 2))), no},
		{"a revision that goes back", first + request(1, 3, 4, txn("", putStep("b", "2")), did(3)) + request(2, 5, 6, get, saw(2, found("a", "1", 2))), no},
		{"a revision given twice", first + request(1, 3, 4, txn("", putStep("b", "2")), did(2)), no},
		{"a write without an answer that was read", request(1, 1, 2, txn("", putStep("a", "1")), `"Error":"timeout"`) + request(2, 3, 4, get, saw(2, found("a", "1", 2))), yes},
		{"one that was read and gone again", request(1, 1, 2, txn("", putStep("a", "1")), `"Error":"timeout"`) +
			request(2, 3, 4, get, saw(2, found("a", "1", 2))) + request(2, 5, 6, get, saw(2)), no},
		{"a list of keys", first + request(1, 3, 4, txn("", putStep("b", "2")), did(3)) + request(2, 5, 6, list, saw(3, found("a", "1", 2), found("b", "2", 3))), yes},
		{"a list that lacks one", first + request(1, 3, 4, txn("", putStep("b", "2")), did(3)) + request(2, 5, 6, list, saw(3, found("a", "1", 2))), no},
		{"a condition that held", first + request(2, 3, 4, txn(`{"Key":"a","ExpectedRevision":2}`, putStep("a", "2")), did(3)), yes},
		{"a condition that cannot have held", first + request(1, 3, 4, txn("", putStep("a", "2")), did(3)) +
			request(2, 5, 6, txn(`{"Key":"a","ExpectedRevision":2}`, putStep("a", "3")), did(4)), no},
		{"a condition that failed for no reason", first + request(2, 3, 4, txn(`{"Key":"a","ExpectedRevision":2}`, putStep("a", "2")), `"Txn":{"Failure":true,"Results":[]},"Revision":2`), no},
		{"a lease that was revoked", request(1, 1, 2, txn("", `{"Type":"put-operation","Put":{"Key":"a","Value":{"Value":"1"},"LeaseID":7}}`), did(2)) +
			request(1, 3, 4, `"Type":"leaseRevoke","LeaseRevoke":{"LeaseID":7}`, `"LeaseRevoke":{},"Revision":3`) + request(2, 5, 6, get, saw(3)), yes},
		{"a delete", first + request(1, 3, 4, txn("", `{"Type":"delete-operation","Delete":{"Key":"a"}}`), `"Txn":{"Results":[{"Deleted":1}]},"Revision":3`) +
			request(2, 5, 6, get, saw(3)), yes},
		{"a read of the past", first + request(1, 3, 4, txn("", putStep("a", "2")), did(3)) +
			request(2, 5, 6, `"Type":"range","Range":{"Start":"a","Revision":2}`, saw(3, found("a", "1", 2))), yes},
		{"what says nothing", first + request(1, 3, 4, `"Type":"compact","Compact":{"Revision":2}`, `"Compact":{},"Revision":-1`) + request(1, 5, 6, `"Type":"defragment"`, `"Revision":2`), yes},
	} {
		t.Run(c.name, func(t *testing.T) {
			h, err := Read(strings.NewReader(c.text))
			require.NoError(t, err)
			require.Equal(t, "etcd robustness report", h.Format)
			out := h.Check(0)
			require.Equal(t, c.want, out.Verdict, "%v of %+v", out, h.Operations())
		})
	}
}
