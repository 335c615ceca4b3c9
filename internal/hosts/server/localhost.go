package server

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"raftsim/raft"
)

const sharedLocalhostNote = "the nodes look for each other at localhost, so localhost: shared is assumed"

// missesPeerAtLocalhost reports whether a host was refused at a port of localhost on which only another host listens.
func (hosts hostList) missesPeerAtLocalhost() bool {
	for _, from := range hosts {
		for _, address := range from.machine.Kernel.Refused() {
			listens := func(h *host) bool { return slices.Contains(h.machine.Kernel.Listening(), address.Port()) }
			if from.file.Layout.At(address.Addr()) == nil && !listens(from) && slices.ContainsFunc(hosts, listens) {
				return true
			}
		}
	}
	return false
}

// withEitherLocalhost runs a trial. If that fails after refused connections at localhost, and the file leaves the key
// localhost open, it runs the trial again as if all hosts were one machine.
func (s *survey) withEitherLocalhost(assumed findings, try attempt) (findings, error) {
	found, err := try(assumed)
	failed, ok := errors.AsType[*startupError](err)
	if !ok || !failed.missesPeer || !s.mayShareLocalhost(&found) || s.ctx.Err() != nil {
		return found, err
	}
	assumed.SharedLocalhost = true
	found, second := try(assumed)
	if second == nil {
		return found, nil
	}
	if apart := s.separationOf(&found, second); apart != nil && apart.certain {
		return found, fmt.Errorf("with localhost: shared, %w", second)
	}
	return found, fmt.Errorf("%w\nlocalhost: shared was tried, and is not enough: %s", err, disproof(second))
}

// mayShareLocalhost reports whether localhost: shared is neither in effect nor ruled out.
func (s *survey) mayShareLocalhost(found *findings) bool {
	return s.desc.file.Localhost.Text == "" && !s.desc.file.SharesLocalhost() && !found.SharedLocalhost
}

// nodeAtLocalhost returns the node that an address of a shared localhost means, or [raft.None].
func (s *server) nodeAtLocalhost(c *cluster, address string) raft.NodeID {
	host, digits, _ := strings.Cut(address, ":")
	port, err := strconv.ParseUint(digits, 10, 16)
	if err != nil || host != "localhost" && host != "127.0.0.1" && host != "" || !s.file.SharesLocalhost() {
		return raft.None
	}
	for _, n := range c.nodes {
		if n != nil && !n.down && slices.Contains(n.listening(), uint16(port)) {
			return n.id
		}
	}
	return s.file.Layout.NodeAt(c.listeners[uint16(port)])
}
