package tap

import (
	"slices"
	"time"

	"raftsim/internal/wire/framing"
	"raftsim/raft/raftdef"
)

// A secret may reach wire.keylog after the records that need it: Node appends to the file asynchronously, and a side
// that logs alone learns some secrets only from its peer's bytes. Such records wait, and are tried again at each event
// of the network. Their messages are then reported late, which is sound as long as the receiver has not acted on them
// and the sender has not restarted. Otherwise the connection is abandoned.

// secretPatience is how long records may wait once their receiver has read them.
const secretPatience = time.Second

// lateSecret is the state of a connection whose records have waited.
type lateSecret struct {
	// deadline is 0 until a receiver has read such records.
	deadline time.Duration
	// outlived marks the directions whose sender has stopped while its records waited.
	outlived [2]bool
}

// undecrypted reports whether records of a direction wait for a secret, and whether their receiver may have acted.
func (c *connection) undecrypted(dir framing.Direction) (waiting, read bool) {
	offset, waiting := c.framer.Undecrypted(dir)
	return waiting, waiting && c.streams[dir].read >= offset
}

// awaitsSecret is [connection.undecrypted] for either direction.
func (c *connection) awaitsSecret() (waiting, read bool) {
	clientWaits, clientRead := c.undecrypted(framing.FromClient)
	serverWaits, serverRead := c.undecrypted(framing.FromServer)
	return clientWaits || serverWaits, clientRead || serverRead
}

// noteWaiting adds a connection to the list of those that wait, if it does.
func (d *Decoder) noteWaiting(c *connection) {
	if waiting, _ := c.awaitsSecret(); waiting && !slices.Contains(d.waiting, c) {
		d.waiting = append(d.waiting, c)
	}
}

// retryWaiting decodes the records whose secrets have appeared.
func (d *Decoder) retryWaiting() {
	for _, c := range slices.Clone(d.waiting) {
		d.retry(c, framing.FromClient)
		d.retry(c, framing.FromServer)
		waiting, read := c.awaitsSecret()
		switch {
		case !slices.Contains(d.waiting, c):
		case !waiting, !read && c.closed == len(c.streams):
			d.waiting, c.late = slices.DeleteFunc(d.waiting, func(other *connection) bool { return other == c }), lateSecret{}
			d.releaseIfClosed(c)
		case !read:
		case c.late.deadline == 0:
			c.late.deadline = d.keyLog.now() + secretPatience
		case d.keyLog.now() > c.late.deadline:
			d.abandon(c, d.keyLog.missing(c.dialed))
		}
	}
}

func (d *Decoder) retry(c *connection, dir framing.Direction) {
	if waiting, _ := c.undecrypted(dir); !waiting || !slices.Contains(d.waiting, c) {
		return
	}
	records, err := c.framer.Feed(dir, nil)
	if len(records) > 0 && c.late.outlived[dir] {
		d.abandon(c, errLateSecret)
		return
	}
	d.report(c, dir, records, err)
}

// abandonReadBy abandons the connections from which a node has read records that still wait. It must precede the
// report of the node's next message. With [raftdef.None], it applies to every node.
func (d *Decoder) abandonReadBy(node raftdef.NodeID) {
	for _, c := range slices.Clone(d.waiting) {
		for _, dir := range []framing.Direction{framing.FromClient, framing.FromServer} {
			_, read := c.undecrypted(dir)
			if read && (node == raftdef.None || d.link(c, dir).To == node) && slices.Contains(d.waiting, c) {
				d.abandon(c, d.keyLog.missing(c.dialed))
			}
		}
	}
}

// abandon treats a connection like one whose protocol is unknown.
func (d *Decoder) abandon(c *connection, reason error) {
	d.keyLog.noteUnknown(c.dialed)
	d.drop(c)
	d.report(c, framing.FromClient, nil, secretsError{reason})
}

// stopping notes that a node's program is about to end, or has just ended.
func (d *Decoder) stopping(node raftdef.NodeID) {
	d.retryWaiting()
	for _, c := range d.waiting {
		for dir := range c.late.outlived {
			waiting, _ := c.undecrypted(framing.Direction(dir))
			c.late.outlived[dir] = c.late.outlived[dir] || waiting && d.link(c, framing.Direction(dir)).From == node
		}
	}
}
