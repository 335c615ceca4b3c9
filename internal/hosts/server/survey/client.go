package survey

import (
	"errors"
	"fmt"

	"raftsim/internal/hosts/server"
	"raftsim/internal/hosts/server/guess"
	"raftsim/internal/hosts/server/trial"
	"raftsim/internal/hosts/serverfile"
)

// completeClient follows a start-up check that has passed. It keeps the keys that the file gives, and learns the rest:
// a write, a read, the meaning of their responses, and the optional operations.
func (s *survey) completeClient(found server.Profile) (_ server.Profile, err error) {
	client := &s.desc.File().Client
	if !client.Present() && !client.None && !s.desc.HasWorkload() && found.Protocol != nil {
		found, err = s.addWrite(found)
		if err != nil {
			return found, err
		}
	}
	return guess.Operations(s.ctx, s.desc, found)
}

// addWrite looks for a write, and keeps it if the start-up check passes with it.
func (s *survey) addWrite(without server.Profile) (server.Profile, error) {
	write, err := guess.Write(s.ctx, s.desc, &without)
	if write == nil {
		return without, err
	}
	found := declared(s.desc.File())
	found.SharedLocalhost, found.OutdatedProtos = without.SharedLocalhost, without.OutdatedProtos
	found.Joins, found.Soloists, found.ProtoRoutes = without.Joins, without.Soloists, without.ProtoRoutes
	found.ClientKeys = []string{write.Incomplete().JSON()}
	guessed, err := s.desc.Client(found)
	if err == nil {
		found.Operations = guess.DeclaredOperations(guessed.Spec())
		found, err = s.check(found)
	}
	switch {
	case s.ctx.Err() != nil:
		return found, err
	case err == nil && found.Protocol == nil:
		err = errors.New(found.WireOff)
	case err == nil:
		found.Notef("%s", guess.DescribeWrite(write))
		return found, nil
	case s.desc.File().Client.Declares(serverfile.OpRead) > 0 && found.Bug.Symptom == "":
		// Going on without a client would ignore the user's read, and test less than a file without it.
		return found, fmt.Errorf("%w\ncorrect the read; or if this guess at a write is wrong, adapt it and add it to the "+
			"server file:\n    client: %s", err, write.JSON())
	}
	without.Notef("a request that seemed to append entries is not used: %s", trial.Disproof(err))
	without.WriteRemedy = guess.CompleteWrite + write.JSON()
	return without, nil
}
