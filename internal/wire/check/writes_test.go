package check

import (
	"encoding/base64"
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/wire"
	"raftsim/internal/wire/record"
)

// carrying puts a text into the first entry of an append.
func carrying(m *wire.Message, text string) *wire.Message {
	m.Entries[0].Command = &record.Value{Kind: record.Object, Fields: []record.Field{{Value: record.String(text)}}}
	return m
}

// TestWritesAndRejections runs each exchange twice. The correct variant differs in one respect, and must pass.
func TestWritesAndRejections(t *testing.T) {
	for _, test := range []struct {
		name, code string
		run        func(c *cluster, bug bool)
	}{
		{"answer before the acknowledgement arrives", "answered-before-commit", func(c *cluster, bug bool) {
			c.replicated()
			c.Writing("c1-1...")
			ack := c.send(answer(c.pass(carrying(appends(1, 2, 1, 2, 1, 2, 1), "put k1 c1-1...")), true))
			if !bug {
				c.Delivered(c.now, ack)
			}
			c.Written(c.now, 1, "c1-1...")
		}},
		{"answer before a base64 entry is sent", "answered-before-commit", func(c *cluster, bug bool) {
			c.replicated()
			c.Writing("c1-1")
			if bug {
				c.Written(c.now, 1, "c1-1")
			}
			c.granted(carrying(appends(1, 2, 1, 2, 1, 2, 1), base64.StdEncoding.EncodeToString([]byte("\x04c1-18"))))
			if !bug {
				c.Written(c.now, 1, "c1-1")
			}
		}},
		{"answer for another entry at the index", "answered-before-commit", func(c *cluster, bug bool) {
			c.replicated()
			c.Writing("c1-1")
			c.send(carrying(appends(1, 2, 1, 2, 1, 2, 1), "c1-1"))
			c.granted(ask(2, 3, 2, 2, 1))
			retry := appends(2, 1, 2, 2, 1, 2, 2)
			if !bug {
				carrying(retry, "c1-1")
			}
			c.granted(retry)
			c.send(appends(2, 1, 2, 3, 2, 3))
			c.Written(c.now, 1, "c1-1")
		}},
		{"write that no append carries", "acknowledged-write-in-no-log", func(c *cluster, bug bool) {
			c.replicated()
			for i := range int64(minVisible) {
				value := fmt.Sprint("c1-", i+1)
				c.Writing(value)
				if !bug {
					value = "compressed" // no write is visible, so a missing one means nothing
				}
				c.granted(carrying(appends(1, 2, 1, 2+i, 1, 2, 1), value))
				c.Written(c.now, 1, fmt.Sprint("c1-", i+1))
			}
			c.Writing("c2-1")
			c.Written(c.now, 3, "c2-1")
			c.CheckWrites(c.now, true)
		}},
		{"write whose entry a later leader replaces", "acknowledged-write-replaced", func(c *cluster, bug bool) {
			c.replicated()
			c.Writing("c1-1")
			c.granted(carrying(appends(1, 2, 1, 2, 1, 2, 1), "c1-1"))
			c.Written(c.now, 1, "c1-1")
			c.Writing("c1-2")
			c.send(carrying(appends(1, 2, 1, 3, 1, 2, 1), "cas k1 c1-1 c1-2"))
			if bug {
				c.Erased(2)
				c.pass(appends(1, 2, 1, 0, 0, 0, 1, 1))
				c.granted(ask(2, 3, 2, 2, 1))
				c.granted(appends(2, 3, 2, 0, 0, 2, 1, 1, 2))
				c.send(appends(2, 3, 2, 3, 2, 3))
			}
			c.CheckWrites(c.now, true)
		}},
		{"follower rejects what it has just acknowledged", "entry-deleted", func(c *cluster, bug bool) {
			c.replicated()
			if !bug { // an outdated append may be rejected
				c.granted(appends(1, 2, 1, 2, 1, 0, 1))
			}
			c.pass(answer(c.pass(appends(1, 2, 1, 2, 1, 0, 1)), false))
		}},
		{"vote for a request of an earlier term", "answered-in-earlier-term", func(c *cluster, bug bool) {
			refusal := answer(c.pass(ask(3, 2, 4, 0, 0)), false)
			refusal.Term = 5
			c.pass(refusal)
			reply := answer(c.pass(ask(1, 2, 3, 0, 0)), bug)
			reply.Term = 5
			c.pass(reply)
		}},
		{"campaign in a term that the node has led", "term-forgotten", func(c *cluster, bug bool) {
			c.granted(ask(1, 2, 1, 0, 0))
			if bug {
				c.send(appends(1, 2, 1, 0, 0, 0))
			}
			c.restart(1)
			c.send(ask(1, 2, 1, 0, 0))
		}},
		{"vote without log positions", "vote-without-log-position", func(c *cluster, bug bool) {
			c.Dialect.Fields[wire.Vote] = wire.HasTerm
			c.replicated()
			if !bug {
				c.pass(appends(1, 3, 1, 0, 0, 0, 1, 1))
			}
			c.granted(&wire.Message{Kind: wire.Vote, From: 3, To: 2, Has: wire.HasTerm, Term: 2})
		}},
		{"vote for a node that may have led unseen", "vote-without-log-position", func(c *cluster, bug bool) {
			c.Dialect.Fields[wire.Vote] = wire.HasTerm
			c.granted(ask(1, 2, 1, 0, 0))
			if !bug {
				c.granted(&wire.Message{Kind: wire.Vote, From: 3, To: 4, Has: wire.HasTerm, Term: 2})
			}
			c.granted(appends(1, 2, 1, 0, 0, 0, 1, 1))
			c.granted(&wire.Message{Kind: wire.Vote, From: 3, To: 2, Has: wire.HasTerm, Term: 3})
		}},
		{"election without log positions", "elected-without-entry", func(c *cluster, bug bool) {
			c.Dialect.Fields[wire.Vote] = wire.HasTerm
			blind := func(m *wire.Message) *wire.Message {
				m.Has = wire.HasTerm
				return m
			}
			c.granted(blind(ask(1, 2, 1, 0, 0)))
			c.granted(appends(1, 2, 1, 0, 0, 0, 1))
			c.send(appends(1, 2, 1, 1, 1, 1))
			if !bug {
				c.pass(appends(1, 3, 1, 0, 0, 0, 1))
			}
			c.granted(blind(ask(3, 2, 2, 0, 0)))
			c.send(appends(3, 2, 2, 0, 0, 0))
		}},
	} {
		t.Run(test.name, func(t *testing.T) {
			correct, broken := newCluster(), newCluster()
			test.run(correct, false)
			require.Empty(t, correct.codes)
			test.run(broken, true)
			require.Equal(t, []string{test.code}, broken.codes)
			if correct.FindsWrites() {
				require.True(t, correct.AccountsForWrites())
				require.False(t, broken.AccountsForWrites())
			}
		})
	}
}

func TestWriteAtAnUnknownPositionWasCarried(t *testing.T) {
	c := newCluster()
	c.replicated()
	for i := range int64(minVisible) {
		value := fmt.Sprint("c1-", i+1)
		c.Writing(value)
		c.granted(carrying(appends(1, 2, 1, 2+i, 1, 2, 1), value))
		c.Written(c.now, 1, value)
	}
	c.Writing("c2-1")
	m := carrying(appends(1, 2, 1, 0, 0, 2, 1), "c2-1")
	m.Has &^= wire.HasIndex
	c.send(m)
	c.Written(c.now, 1, "c2-1")
	c.CheckWrites(c.now, true)
	require.Empty(t, c.codes)
}
