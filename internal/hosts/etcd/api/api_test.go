package api

import (
	"encoding/hex"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func unhex(t testing.TB, text string) []byte {
	t.Helper()
	data, err := hex.DecodeString(strings.ReplaceAll(text, " ", ""))
	require.NoError(t, err)
	return data
}

func TestComparisonKeepsAZeroOperand(t *testing.T) {
	txn := &Txn{
		If:   []Compare{{Span: Span{Key: "a", End: "b"}, Field: ModRevision, Relation: Greater}},
		Else: []Request{&Delete{Span: Span{Key: "a"}}},
	}
	require.Equal(t, unhex(t, "0a0d 0801 1002 1a0161 3000 82040162  1a05 1a03 0a0161"), Encode(txn))
}

// truncatedTxn is the response to a transaction, in which a key ends after the tag of its lease.
const truncatedTxn = "0a04 1809 2002  1a11 120f 120d 0a0161 1003 1805 2002 2a0176 30"

func TestStepsAreDecodedByTheBranchTaken(t *testing.T) {
	txn := &Txn{Then: []Request{&Range{}}, Else: []Request{&Put{}}}
	r, err := Decode(txn, unhex(t, "0a04 1809 2002  1a10 120e 120c 0a0161 1003 1805 2002 2a0176"))
	require.NoError(t, err)
	previous := KeyValue{Key: "a", Value: "v", Create: 3, Mod: 5, Version: 2}
	require.Equal(t, Response{Header: Header{9, 2}, Steps: []Response{{KVs: []KeyValue{previous}}}}, r)

	_, err = Decode(txn, unhex(t, truncatedTxn))
	require.ErrorIs(t, err, errMalformed)
}

func TestOnlyEtcdsOwnErrorsAreRejections(t *testing.T) {
	require.Equal(t, Compacted, RejectionOf("OUT_OF_RANGE: etcdserver: mvcc: required revision has been compacted"))
	require.Empty(t, RejectionOf("UNAVAILABLE: etcdserver: request timed out"))
	require.Empty(t, RejectionOf("UNKNOWN: a proxy: key not found"))
}

func FuzzDecode(f *testing.F) {
	f.Add(unhex(f, truncatedTxn))
	f.Add(unhex(f, "0a02 1809 10ffffffffffffffffff01 5a07 0801 1203 0a0161"))
	steps := []Request{&Range{}, &Put{}, &Delete{}, &Txn{Then: []Request{&Range{}}}}
	f.Fuzz(func(t *testing.T, data []byte) {
		for _, request := range append(steps, &Txn{Then: steps, Else: steps}, &TimeToLive{}, &HashKV{}, &Status{}) {
			if r, err := Decode(request, data); err == nil {
				require.NotEmpty(t, r.Describe(request))
			}
		}
		if r, err := DecodeWatch(data); err == nil {
			require.NotEmpty(t, r.String())
		}
	})
}
