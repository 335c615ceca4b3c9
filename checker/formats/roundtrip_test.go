package formats

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/checker"
)

func requireVerdict(t *testing.T, want checker.Verdict, format, text string, name any) checker.Outcome {
	t.Helper()
	h, err := Read(strings.NewReader(text))
	require.NoError(t, err, "%v\n%s", name, text)
	require.Equal(t, format, h.Format)
	out := h.Check(0)
	require.Equal(t, want, out.Verdict, "%v: %v\n%s", name, out, text)
	return out
}

// registerEvent is an event of a generated history. The value 0 means absent.
type registerEvent struct {
	kind, f                               string
	process, key, expect, value, call, at int
}

// generateRegisters runs concurrent clients against correct registers, with failures and timeouts. If plant is set,
// one read returns a value that was overwritten before the read began; planted is its index.
func generateRegisters(seed uint64, keys int, plant bool) (events []registerEvent, planted int) {
	rng, store := rand.New(rand.NewPCG(seed, 0)), map[int]int{}
	emit := func(e registerEvent, kind string) {
		e.kind, e.at = kind, len(events)
		events = append(events, e)
	}
	const stale = 1000
	for _, value := range []int{stale, 1} {
		e := registerEvent{f: "write", value: value, call: len(events)}
		emit(e, "invoke")
		emit(e, "ok")
		store[0] = value
	}
	var clients [4]*registerEvent
	for step := 0; step < 150 || plant && planted == 0; step++ {
		c := rng.IntN(len(clients))
		switch e := clients[c]; {
		case e == nil:
			e = &registerEvent{f: []string{"read", "write", "cas"}[rng.IntN(3)], process: c, key: rng.IntN(keys)}
			if e.call = len(events); e.f != "read" {
				e.expect, e.value = 1+rng.IntN(3), 1+rng.IntN(3)
			}
			clients[c] = e
			emit(*e, "invoke")
		case e.kind != "":
			if rng.IntN(10) == 0 {
				e.kind = "info"
			} else if plant && planted == 0 && step > 50 && e.kind == "ok" && e.f == "read" && e.key == 0 {
				e.value, planted = stale, len(events)
			}
			emit(*e, e.kind)
			clients[c] = nil
		case rng.IntN(6) == 0 || e.f == "cas" && store[e.key] != e.expect:
			e.kind = "fail"
		case e.f == "read":
			e.kind, e.value = "ok", store[e.key]
		default:
			e.kind, store[e.key] = "ok", e.value
		}
	}
	for _, e := range clients {
		if e != nil {
			emit(*e, "info")
		}
	}
	return events, planted
}

// jepsenLine formats the event with a layout that takes process, type, operation, value and key.
func (e registerEvent) jepsenLine(layout string, tuples bool) string {
	value := fmt.Sprint(e.value)
	switch {
	case e.f == "cas":
		value = fmt.Sprintf("[%d, %d]", e.expect, e.value)
	case e.value == 0 && strings.HasPrefix(layout, `{"`):
		value = "null"
	case e.value == 0:
		value = "nil"
	}
	if tuples {
		value = fmt.Sprintf("[%d, %s]", e.key, value)
	}
	return fmt.Sprintf(layout, e.process, e.kind, e.f, value, e.key)
}

// ownLine formats a completion in raftsim's format. Other events become blank lines.
func (e registerEvent) ownLine() string {
	if e.kind == "invoke" || e.kind == "fail" {
		return ""
	}
	request, response := `"get"`, fmt.Sprintf(`,"result":"%.0d"`, e.value)
	switch e.f {
	case "write":
		request, response = fmt.Sprintf(`"put","argument":"%d"`, e.value), ""
	case "cas":
		request = fmt.Sprintf(`"cas","argument":"{\"expect\":\"%d\",\"put\":\"%d\"}"`, e.expect, e.value)
		response = `,"swapped":true`
	}
	if e.kind == "ok" {
		request += fmt.Sprintf(`%s,"return":%d`, response, e.at)
	}
	return fmt.Sprintf(`{"client":%d,"key":"%d","call":%d,"operation":%s}`, e.process, e.key, e.call, request)
}

func TestRegisterFormatsRoundTrip(t *testing.T) {
	const columns = "%d\t:%s\t:%s\t%[4]s"
	for _, c := range []struct{ format, layout string }{
		{"raftsim", ""},
		{"Jepsen EDN", "{:process %d, :type :%s, :f :%s, :value %[4]s}"},
		{"Jepsen EDN", `#jepsen.history.Op{:process "c%d", :type :%s, :f :%s, :value %[4]s}`},
		{"Jepsen EDN", `{:process %d, :type :%s, :f :%s, :value %s, :key "%d"}`},
		{"Jepsen EDN", "[%d :%s :%s %[4]s]"},
		{"Jepsen JSON", `{"process":%d,"type":%q,"f":%q,"value":%[4]s}`},
		{"Jepsen text", columns},
		{"Jepsen log", "INFO  jepsen.util - " + columns},
		{"Jepsen log", "2024-05-01 10:00:00,000{GMT}\tINFO\t[jepsen worker 0] jepsen.util: " + columns},
		{"Jepsen log", "INFO [2024-05-01 10:00:00,000] jepsen worker 0 - jepsen.print " + columns},
	} {
		for seed := range uint64(40) {
			keys, plant := 1+int(seed%3), seed%2 == 1
			events, planted := generateRegisters(seed, keys, plant)
			var lines []string
			for _, e := range events {
				if c.layout == "" {
					lines = append(lines, e.ownLine())
				} else {
					lines = append(lines, e.jepsenLine(c.layout, keys > 1 && !strings.Contains(c.layout, ":key")))
				}
			}
			if text := strings.Join(lines, "\n"); plant {
				require.Equal(t, planted+1, requireVerdict(t, no, c.format, text, seed).Culprit().Line)
			} else {
				requireVerdict(t, yes, c.format, text, seed)
			}
		}
	}
}
