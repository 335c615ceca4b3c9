package exemptions_test

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"

	"raftsim/internal/campaign/child"
	"raftsim/scenarios/subject"
)

const (
	wrongRestore = "replicas-identical/different-after-restore"
	leaseReads   = "seeds: 1\nduration: 1s\ncluster: {check_quorum: true, reads: lease}\n" +
		"clients: {count: 2, rate: 15/s}"
)

var plainCounter = setup{subject: "counter"}

var applicationPairs = []pair{{
	name: "unstable-snapshots", correct: setup{"counter numbered-snapshots", leaseReads},
	denied: setup{subject: "counter numbered-snapshots varies-at-restore"}, falseAlarm: wrongRestore,
	twins: []twin{
		{bug: "restore-forgets", fails: wrongRestore},
		{bug: "restore-reverses", exposedIn: plainCounter, fails: wrongRestore},
	},
}, {
	name: "unordered-snapshots", correct: setup{"counter rotated-snapshots", leaseReads},
	denied: setup{subject: "counter rotated-snapshots varies-at-restore"}, falseAlarm: wrongRestore,
	twins: []twin{
		{bug: "restore-forgets", fails: wrongRestore},
		{bug: "restore-reverses", exposedIn: plainCounter, fails: wrongRestore},
	},
}, {
	name: "clock-limited", correct: setup{"counter children certificate", leaseReads},
	denied: setup{subject: "counter certificate-invalid-in-runs"}, falseAlarm: "no-panic/panic",
	twins: []twin{{
		bug: "expires", exposedIn: setup{subject: "counter children"}, fails: "replicas-identical/nondeterministic-apply",
	}},
}, {
	name: "no-model", correct: setup{"counter no-model", leaseReads},
	notAGuard: "there is no model whose verdict could be ignored",
	twins:     []twin{{bug: "miscounts", exposedIn: plainCounter, fails: "linearizability/wrong-result"}},
}, {
	name: "no-queries", correct: setup{"counter no-queries", leaseReads},
	notAGuard: "it reports a count of zero, which no check reads",
	twins:     []twin{{bug: "query-writes", exposedIn: plainCounter, fails: "replicas-identical/query-changes-state"}},
}}

// counter records each command but the query 0, and returns how many it has recorded.
type counter struct {
	switches []string
	items    []string
	used     time.Time
	restores int
}

var snapshotsTaken atomic.Int64

func (c *counter) has(name string) bool { return slices.Contains(c.switches, name) }

func (c *counter) Apply(command int) int {
	if c.has("expires") && time.Since(c.used) > 24*time.Hour {
		c.items = nil
	}
	c.used = time.Now()
	if command != 0 {
		c.items = append(c.items, strconv.Itoa(command))
	} else if c.has("query-writes") && len(c.items) > 0 {
		c.items[0] += "r"
	}
	if c.has("miscounts") {
		return len(c.items) + 1
	}
	return len(c.items)
}

// Snapshot writes a header, which Restore ignores, and each item with its position.
func (c *counter) Snapshot() ([]byte, error) {
	header, number := "counter", int(snapshotsTaken.Add(1))
	if c.has("varies-at-restore") { // no control sees this, because repeated snapshots are equal
		number = c.restores
	}
	if c.has("numbered-snapshots") {
		header += strconv.Itoa(number)
	}
	data := []byte(header)
	for i := range c.items {
		if c.has("rotated-snapshots") {
			i = (i + number) % len(c.items)
		}
		data = fmt.Appendf(data, " %d=%s", i, c.items[i])
	}
	return data, nil
}

func (c *counter) Restore(data []byte) error {
	c.restores++
	records := strings.Fields(string(data))[1:]
	c.items = make([]string, len(records))
	for _, record := range records {
		position, item, _ := strings.Cut(record, "=")
		i, err := strconv.Atoi(position)
		if err != nil {
			return err
		}
		c.items[i] = item
	}
	if c.has("restore-reverses") {
		slices.Reverse(c.items)
	}
	if c.has("restore-forgets") {
		c.items = nil
	}
	return nil
}

func openCounter(t *testing.T, switches []string) *subject.Subject {
	app := subject.Application[int, int]{
		Name: "counter", Generate: func(t subject.Turn[int]) int { return t.Draw(2) * t.Serial },
	}
	app.New = func() subject.StateMachine[int, int] {
		c := &counter{switches: switches, used: time.Now()}
		if c.has("certificate") && c.used.Year() < 2020 || c.has("certificate-invalid-in-runs") {
			panic("the certificate is not valid yet")
		}
		return c
	}
	if !slices.Contains(switches, "no-queries") {
		app.ReadOnly = func(command int) bool { return command == 0 }
	}
	if !slices.Contains(switches, "no-model") {
		app.Model = porcupine.Model{Init: func() any { return 0 }, Step: func(state, input, output any) (bool, any) {
			count := state.(int) + min(input.(int), 1)
			return output == count, count
		}}
	}
	under := app.Subject()
	if slices.Contains(switches, "children") {
		child.AttachToTest(t, under)
	}
	return under
}
