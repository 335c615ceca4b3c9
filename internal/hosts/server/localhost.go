package server

import (
	"context"
	"errors"
	"fmt"
	"slices"
)

const sharedLocalhostNote = "the nodes look for each other at localhost, so localhost: shared is assumed"

// missesPeerAtLocalhost reports whether a host was refused at a port of localhost on which only another host listens.
func (d *driver) missesPeerAtLocalhost() bool {
	hosts := d.hosts()
	for _, from := range hosts {
		for _, address := range from.Kernel.Refused() {
			listens := func(h *host) bool { return slices.Contains(h.Kernel.Listening(), address.Port()) }
			if d.Layout.At(address.Addr()) == nil && !listens(from) && slices.ContainsFunc(hosts, listens) {
				return true
			}
		}
	}
	return false
}

// withEitherLocalhost runs a trial. If that fails after refused connections at localhost, and the file leaves the key
// localhost open, it runs the trial again as if all hosts were one machine. shared reports whether that has worked.
func (s *server) withEitherLocalhost(ctx context.Context, trial func() error) (shared bool, err error) {
	initial := s.found
	err = trial()
	failed, ok := errors.AsType[*startupError](err)
	if !ok || !failed.missesPeer || s.Localhost.Text != "" || s.SharesLocalhost() || ctx.Err() != nil {
		return false, err
	}
	s.found = initial
	s.shareLocalhost()
	second := trial()
	if second == nil {
		return true, nil
	}
	s.Localhost.Text = ""
	return false, fmt.Errorf("%w\nlocalhost: shared was tried, and is not enough: %s", err, disproof(second))
}

func (s *server) shareLocalhost() { s.Localhost.Text = "shared" }
