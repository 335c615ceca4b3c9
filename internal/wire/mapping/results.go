package mapping

import (
	"slices"
	"strings"

	"raftsim/internal/wire/record"
)

// This file reads the outcome of a reply that has no boolean for it.

// Folded values of a result. Any other value leaves the outcome unknown.
var (
	// receiptWords may confirm the receipt of a request instead, if they are the value of a field called status.
	receiptWords   = strings.Fields("ok success succeeded")
	acceptingWords = strings.Fields("accepted granted")
	rejectingWords = strings.Fields("rejected reject denied failed failure conflict inconsistency inconsistent mismatch " +
		"logmismatch notleader staleterm highervote notgranted")
	// enumPrefixes are the words with which protobuf's style guide starts the values of an enum.
	enumPrefixes = strings.NewReplacer("appendentries", "", "append", "", "result", "", "status", "", "outcome", "")
)

// result reads an enum such as result: INCONSISTENCY. A boolean in the reply may be the real outcome, so there must be
// none.
func (x *extraction) result(r role) (ok, known bool) {
	f := x.fields.find([]string{"result", "outcome", "status"}, func(v record.Value) bool { return v.Kind == record.Text })
	if f == nil || slices.ContainsFunc(x.fields, func(f field) bool { return isBool(f.value) }) {
		return false, false
	}
	word := strings.TrimPrefix(enumPrefixes.Replace(x.mapper.fold(f.value.Text)), "vote")
	ok = slices.Contains(acceptingWords, word) || slices.Contains(receiptWords, word) && f.key != "status"
	if known = ok || slices.Contains(rejectingWords, word); known {
		x.used[r], x.zeroMeansNo = f.name, ok
	}
	return ok, known
}

// objections reads the reply of openraft, which is a success unless it names a higher vote or a conflict.
func (x *extraction) objections() (ok, known bool) {
	conflict := x.fields.find([]string{"conflict"}, isBool)
	higher := x.fields.find([]string{"rejectedby"}, func(v record.Value) bool {
		return v.Kind == record.Null || v.Kind == record.Object
	})
	if conflict == nil || higher == nil {
		return false, false
	}
	return conflict.value.Int == 0 && higher.value.Kind == record.Null, true
}

// failedCall reports whether a reply only carries an error of the call, as in SOFAJRaft, or a flag for a request
// that was not handled. Its other fields are defaults, so it counts as a lost message.
func (x *extraction) failedCall() bool {
	if flag := x.fields.find(unhandledNames, isBool); flag != nil && flag.value.Int == 1 {
		t, hasTerm := x.number(term)
		ok, _ := x.outcome(voteGranted, success)
		return hasTerm && t == 0 && !ok
	}
	f := x.fields.find([]string{"errorresponse"}, func(v record.Value) bool { return v.Kind == record.Object })
	return f != nil && x.mapper.child(f.value, "errorcode").Int != 0
}
