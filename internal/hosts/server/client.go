package server

import (
	"errors"
	"slices"

	"raftsim/internal/hosts/serverclient"
	"raftsim/internal/hosts/serverfile"
	"raftsim/internal/wire/framing"
)

// ProbeKey may be written at any time in a trial, because the steps of its client do not read it.
const ProbeKey = "k3"

// Client describes how to send requests to a node. It does not change.
type Client struct{ server *server }

// Client returns the server's client, as a profile completes it.
func (s *Description) Client(found Profile) (*Client, error) {
	c, err := s.with(found)
	return &Client{c}, err
}

// Spec returns the key client of the server file.
func (c *Client) Spec() *serverfile.Client { return &c.server.file.Client }

// Schema returns the gRPC descriptors.
func (c *Client) Schema() *framing.Schema { return c.server.schema }

// With returns a client that also has the keys of some JSON objects.
func (c *Client) With(objects ...string) (*Client, error) {
	extended := *c.server
	for _, keys := range objects {
		if err := extended.addClientKeys(keys); err != nil {
			return nil, err
		}
	}
	return &Client{&extended}, nil
}

// addClientKeys adds an element of [Profile.ClientKeys] to the client of a server that is not shared yet.
func (s *server) addClientKeys(keys string) error {
	file, err := s.file.WithClient(keys)
	if err != nil {
		return err
	}
	s.file = file
	return errors.Join(serverclient.CheckMessages(&file.Client), s.findMethods())
}

// findMethods looks up the methods of a gRPC client.
func (s *server) findMethods() (err error) {
	if s.file.Client.GRPC != nil {
		s.methods, err = serverclient.FindMethods(s.file.Client.GRPC, s.schema.Method)
	}
	return err
}

// withOnlyClient returns a server that serves only to send the requests of a guessed client.
func (s *server) withOnlyClient(client string) (*server, error) {
	const header = `{"name": "guess", "size": 1, "command": ["guess"], "port": 1, "client": `
	f, err := serverfile.Parse("guess", []byte(header+client+"}"))
	if err != nil {
		return nil, err
	}
	guessed := &server{file: f, found: &Profile{}, schema: s.schema}
	return guessed, guessed.findMethods()
}

// acceptEarlyAnswer drops the elements of client.unknown that stand for client.writes: early.
func (s *server) acceptEarlyAnswer() {
	if answer := s.found.EarlyAnswer; answer != nil {
		matches := func(m serverfile.Match) bool { return m.Matches(answer.Status, answer.Body) }
		s.file.Client.Unknown = slices.DeleteFunc(slices.Clone(s.file.Client.Unknown), matches)
	}
}
