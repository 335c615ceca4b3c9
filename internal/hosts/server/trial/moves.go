package trial

import (
	"context"

	"raftsim/internal/hosts/server"
	"raftsim/internal/hosts/serverfile"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/operator"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

// GuessMove tests whether members.add also changes the address of a member, as AddVoter of hashicorp/raft does. It
// follows a start-up check that has passed.
func GuessMove(ctx context.Context, d *server.Description, found server.Profile) (server.Profile, error) {
	file := d.File()
	add := file.Members.Add
	named := serverfile.StepsUse(add, "member") || serverfile.StepsUse(add, "member_id")
	if !named || file.Members.CanMove() || file.AddressGap().Open() || file.StartupNodes() != 3 ||
		found.Protocol == nil || found.Operations&capability.Writes == 0 || found.WritesOnlyAccepted {
		return found, nil
	}
	u, err := New(ctx, d, found, Options{})
	if err != nil {
		return found, err
	}
	defer u.Close()
	found.AddMoves = !u.cluster.Skips(subject.FaultCrash) && u.AwaitService("trying a new address") && u.addMoves()
	if ctx.Err() != nil {
		return found, u.Interrupted()
	}
	return found, nil
}

// addMoves moves a follower, and stops the leader, which may have the bug that the rule looks for. If the third node
// then leads and commits, the configuration has the new address, and the moved node is still one of three voters.
func (u *Trial) addMoves() bool {
	leader := u.stopwatch.leader
	if leader == raftdef.None {
		return false
	}
	id := raftdef.NodeID(3)
	if id == leader {
		id--
	}
	mover := u.cluster.Node(leader).Server.(operator.Mover)
	var answered, accepted bool
	u.world.Crash(id)
	mover.AnnounceMove(id, func(err error) { answered, accepted = true, err == nil })
	limit := u.found.Timing.Startup + probeRounds*max(u.found.Timing.ElectionMax, u.options.Timeouts.ElectionMax)
	writes := func() bool { return u.Within(limit, u.startTrial(capability.Writes).Done) }
	if !u.Within(limit, func() bool { return answered }) || !accepted || !writes() {
		return false
	}
	mover.Relocate(id)
	u.world.Crash(leader)
	u.world.Restart(id)
	moved := u.world.Now()
	return writes() && u.stopwatch.leader != id && u.stopwatch.heard[id] > moved
}
