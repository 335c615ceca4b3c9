package survey

import (
	"errors"
	"fmt"

	"raftsim/internal/hosts/server"
	"raftsim/internal/hosts/server/trial"
)

// SharedLocalhostNote tells the user about [server.Profile.SharedLocalhost].
const SharedLocalhostNote = "the nodes look for each other at localhost, so localhost: shared is assumed"

// withEitherLocalhost runs a trial. If that fails after refused connections at localhost, and the file leaves the key
// localhost open, it runs the trial again as if all hosts were one machine.
func (s *survey) withEitherLocalhost(assumed server.Profile, try Attempt) (server.Profile, error) {
	found, err := try(assumed)
	failed, ok := errors.AsType[*trial.Error](err)
	if !ok || !failed.MissesPeer || !s.mayShareLocalhost(&found) || s.ctx.Err() != nil {
		return found, err
	}
	assumed.SharedLocalhost = true
	found, second := try(assumed)
	if second == nil {
		return found, nil
	}
	if apart := s.separationOf(&found, second); apart != nil && apart.Certain {
		return found, fmt.Errorf("with localhost: shared, %w", second)
	}
	return found, fmt.Errorf("%w\nlocalhost: shared was tried, and is not enough: %s", err, trial.Disproof(second))
}

// mayShareLocalhost reports whether localhost: shared is neither in effect nor ruled out.
func (s *survey) mayShareLocalhost(found *server.Profile) bool {
	return s.desc.File().Localhost.Text == "" && !s.desc.File().SharesLocalhost() && !found.SharedLocalhost
}
