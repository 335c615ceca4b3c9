package full

import (
	"errors"
	"strings"

	"raftsim/internal/model/assertion"
)

// addAssertions makes a run fail if one of its assertions did, whatever the program's exit code.
func (o *outcome) addAssertions(all assertion.Summary, failed []assertion.Event) {
	o.assertions = all
	var lines []string
	for _, e := range failed {
		o.failedAssertions = append(o.failedAssertions, e.Message)
		lines = append(lines, "assertion failed: "+e.String())
	}
	if len(failed) == 0 {
		return
	}
	if o.why == "" {
		o.why = assertionFailed
	}
	o.hint = strings.TrimSpace(strings.Join(append(lines, o.hint), "\n"))
}

const assertionFailed = "an assertion failed"

// readAssertions adds the assertions in the output file of a WASI program, which is a single process.
func (o *outcome) readAssertions(output []byte) {
	var ledger assertion.Ledger
	stream := ledger.Open(assertion.Origin{})
	_, err := stream.Write(output)
	if err == nil {
		err = stream.Close()
	}
	o.addAssertions(ledger.Summary(), ledger.Failures())
	if err != nil && (o.why == "" || !errors.Is(err, assertion.ErrCutShort)) {
		o.why, o.limit, o.code = err.Error(), true, 0
	}
}
