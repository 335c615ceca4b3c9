package server

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"raftsim/internal/hosts/maelstrom"
	"raftsim/internal/hosts/native"
	"raftsim/internal/hosts/serverclient"
	"raftsim/internal/hosts/serverfile"
	"raftsim/internal/linux/kernel"
	"raftsim/raft/kv"
	"raftsim/raft/nodeenv"
)

// Error codes of Maelstrom's protocol.
const (
	codeNotSupported       = 10
	codeUnavailable        = 11
	codeCrash              = 13
	codeKeyDoesNotExist    = 20
	codePreconditionFailed = 22
)

// commandClient passes lin-kv requests to the user's client program. The program starts with the first request, and
// again with the first request after an exit.
type commandClient struct {
	node    *node
	process *kernel.Process
	partial []byte
	// pending holds the unanswered requests by sender. Each request has a sender of its own.
	pending map[nodeenv.ClientID]func(serverclient.Reply)
}

// Do implements [serverclient.Client].
func (c *commandClient) Do(q kv.Request, done func(serverclient.Reply)) {
	if c.process == nil && !c.launch() {
		return
	}
	c.node.cluster.lastSender++
	c.pending[c.node.cluster.lastSender] = done
	c.process.WriteStdin(maelstrom.SharedClients(c.node.env).Request(c.node.cluster.lastSender, c.node.id.String(), &q))
}

// launch starts the program and reports whether that succeeded.
func (c *commandClient) launch() bool {
	output := &native.Tail{}
	stderr := &native.Lines{Each: func(line string) {
		output.Add(line)
		c.node.machine.Log("client: " + line)
	}}
	c.pending, c.partial = map[nodeenv.ClientID]func(serverclient.Reply){}, nil
	c.process = c.node.main.start(kernel.Command{
		Args:  serverfile.ExpandAll(c.node.file.Client.Command, c.node.main.vars()),
		Stdin: true, Stdout: c.stdout, Stderr: stderr.Add,
		Exited: func(exit kernel.Exit) {
			stderr.Flush()
			c.process = nil
			err := &native.ExitError{Program: "the client", Exit: exit, Output: output}
			for _, sender := range slices.Sorted(maps.Keys(c.pending)) {
				c.pending[sender](serverclient.Reply{Response: nodeenv.Response{Status: kv.Unknown}, Err: err})
			}
		},
	})
	if c.process == nil {
		return false
	}
	var names []string
	for _, id := range c.node.cluster.registered() {
		names = append(names, `"`+id.String()+`"`)
	}
	const greeting = `{"src":"c0","dest":"%v","body":{"type":"init","msg_id":1,"node_id":"%[1]v","node_ids":[%s]}}` + "\n"
	c.process.WriteStdin(fmt.Appendf(nil, greeting, c.node.id, strings.Join(names, ",")))
	return true
}

func (c *commandClient) stdout(p []byte) {
	for part := range bytes.Lines(p) {
		c.partial = append(c.partial, part...)
		if part[len(part)-1] != '\n' && len(c.partial) < maxCommandOutput {
			continue
		}
		if line := bytes.TrimSpace(c.partial); len(line) > 0 {
			if err := c.reply(line); err != nil {
				c.node.machine.Abort(fmt.Errorf("the client wrote %.200q to stdout, which is for lin-kv replies only: %w",
					line, err))
			}
		}
		c.partial = c.partial[:0]
	}
}

func (c *commandClient) reply(line []byte) error {
	var message struct {
		Dest string
		Body json.RawMessage
	}
	if err := json.Unmarshal(line, &message); err != nil {
		return err
	}
	var sender nodeenv.ClientID
	if _, err := fmt.Sscanf(message.Dest, "c%d", &sender); err != nil {
		return fmt.Errorf("dest is %q instead of the request's src", message.Dest)
	}
	var body struct {
		Type, Text string
		Code       int
		InReplyTo  uint64 `json:"in_reply_to"`
	}
	if err := json.Unmarshal(message.Body, &body); err != nil {
		return err
	}
	var reply serverclient.Reply
	spec, text := &c.node.file.Client, []byte(body.Text)
	isResult := body.Code == codeKeyDoesNotExist || body.Code == codePreconditionFailed
	if body.Type == "error" && (!isResult || spec.IsUnknown(body.Code, text)) {
		// Client libraries retry internally, so an error is definite only if the server file says so.
		code := codeCrash
		if spec.IsDefinite(body.Code, text) && !spec.IsUnknown(body.Code, text) {
			code = codeUnavailable
		}
		message.Body = fmt.Appendf(nil, `{"type":"error","in_reply_to":%d,"code":%d}`, body.InReplyTo, code)
		reply.Err = fmt.Errorf("error %d: %.200q", body.Code, body.Text)
		if body.Code == codeNotSupported {
			reply.Err = serverclient.ErrUnsupported
		}
	}
	response, err := maelstrom.SharedClients(c.node.env).Reply(sender, message.Body)
	if done := c.pending[sender]; done != nil && response != nil {
		delete(c.pending, sender)
		reply.Response = *response
		done(reply)
	}
	return err
}

// WritesNumbers reports whether the client replaces each value by a small integer, as lin-kv requires.
func (n *node) WritesNumbers() bool { return n.file.Client.Command != nil }
