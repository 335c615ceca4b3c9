//go:build linux && (amd64 || arm64)

package kernel

import (
	"fmt"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"
)

func (h *Host) tracing() bool { return h.machine.options.Trace != nil }

func (h *Host) trace(format string, args ...any) {
	_, err := fmt.Fprintln(h.machine.options.Trace, h.bootTime+h.now, h.config.Name, fmt.Sprintf(format, args...))
	h.fail(err)
}

func (t *thread) traceCall(result int64) {
	outcome, arguments := describeResult(result), ""
	if t.host.machine.options.TraceDetails {
		arguments = t.describeArguments()
	}
	if result >= 0 && (t.call == unix.SYS_MMAP || t.call == unix.SYS_MREMAP) {
		outcome = "address" // keeps traces comparable under ASLR
	}
	t.host.trace("thread %d %s%s = %s", t.tid, callName(t.call), arguments, outcome)
}

// describeArguments shows all six argument registers, since the model does not know how many a call has. An older call
// appears with the arguments of its successor. No data is shown but a path, so a trace holds no secrets.
func (t *thread) describeArguments() string {
	const largestDecimal = 1 << 16
	var words []string
	for _, value := range t.args {
		switch small := int32(value); {
		case value != 0 && value == t.pathAddress:
			words = append(words, strconv.Quote(t.path))
		case (value>>32 == 0 || int64(value) == int64(small)) && small > -largestDecimal && small <= largestDecimal:
			words = append(words, strconv.Itoa(int(small)))
		default:
			words = append(words, fmt.Sprintf("%#x", value))
		}
	}
	return "(" + strings.Join(words, ", ") + ")"
}

// traceAnswered lists the calls that the process has answered itself. Their threads and results are not recorded.
func (p *process) traceAnswered(calls []uint16) {
	if len(calls) == 0 || !p.host.machine.options.TraceDetails {
		return
	}
	names := make([]string, len(calls))
	for i, call := range calls {
		names[i] = callName(uint64(call))
	}
	p.host.trace("process %d answered %s", p.pid, strings.Join(names, " "))
}
