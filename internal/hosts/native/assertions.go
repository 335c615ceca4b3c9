package native

import (
	"errors"
	"io"
	"maps"

	"raftsim/internal/linux/kernel"
	"raftsim/internal/model/assertion"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// Every route of the Antithesis SDKs leads to this file.
const (
	assertionDir  = "/run/antithesis"
	assertionFile = assertionDir + "/sdk.jsonl"
)

// bootReporting boots a host whose programs report their assertions to a ledger. Its variables override the user's,
// because assertions in another file would be lost. warn is called if a program closes the file within a message.
func bootReporting(
	m *kernel.Machine, env kernel.Env, c kernel.Config, l *assertion.Ledger, node raftdef.NodeID, warn func(string),
) (*kernel.Host, error) {
	library, err := voidstar()
	if err != nil {
		return nil, err
	}
	files := map[string][]byte{}
	maps.Copy(files, c.Files)
	files[voidstarPath], c.Files = library, files
	host, err := m.Boot(env, c)
	if err != nil {
		return nil, err
	}
	variables := []string{"ANTITHESIS_OUTPUT_DIR=" + assertionDir, "ANTITHESIS_SDK_LOCAL_OUTPUT=" + assertionFile}
	host.Capture(assertionFile, variables, func(job kernel.Job) io.WriteCloser {
		return assertionStream{l.Open(assertion.Origin{Host: c.Name, Node: node, Command: job}), warn}
	})
	return host, nil
}

// assertionStream tolerates a last line that is cut short, because its writer may have been killed.
type assertionStream struct {
	*assertion.Stream
	warn func(string)
}

func (s assertionStream) Close() error {
	err := s.Stream.Close()
	if errors.Is(err, assertion.ErrCutShort) {
		s.warn("a program closed its assertion output in the middle of a message, which was ignored")
		return nil
	}
	return err
}

// Assertions implements [assertion.Source].
func (s *simulation) Assertions() *assertion.Ledger { return &s.assertions }

// reportAssertions turns the failed assertions of all hosts into failures of the run, which continues.
func (s *simulation) reportAssertions(world *sim.World) {
	s.assertions.Listen(func(e *assertion.Event) {
		if e.Failed() {
			world.Report(e.Failure())
		}
	})
}
