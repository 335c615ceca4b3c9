package script

import (
	"fmt"
	"strings"

	"raftsim/raft/raftdef"
)

// MessageNames returns the RPC names that `messages` accepts. They also apply to subjects that map their messages to
// Raft RPCs.
func MessageNames() []string {
	var names []string
	for k := raftdef.MsgRequestVote; k.Valid(); k++ {
		names = append(names, k.String())
	}
	return names
}

// mostBandwidth is 1 TiB a second.
const mostBandwidth = 1 << 40

const aBandwidth = "a bandwidth like 1MiB/s"

// bandwidth reads how many bytes pass in a second.
func (r *reports) bandwidth(n *node) (int, bool) {
	s, ok := r.scalar(n, aBandwidth)
	if !ok {
		return 0, false
	}
	v, err := parseBandwidth(s)
	if err != nil {
		r.on(n, "%v", err)
	}
	return v, err == nil
}

func parseBandwidth(s string) (int, error) {
	size, perSecond := strings.CutSuffix(s, "/s")
	if !perSecond {
		return 0, fmt.Errorf("%s is not %s", quote(s), aBandwidth)
	}
	n, err := sizeOf(size)
	switch {
	case err != nil:
		return 0, fmt.Errorf("%s is not %s: %w", quote(s), aBandwidth, err)
	case n < 1 || n > mostBandwidth:
		return 0, fmt.Errorf("%s is outside the range 1B/s to %dGiB/s", quote(s), mostBandwidth>>30)
	}
	return int(n), nil
}

// notice tells of what may not mean what the author had in mind.
func (r *reader) notice(n *node, format string, args ...any) {
	r.to.Notices = append(r.to.Notices, fmt.Sprintf("%s:%d:%d: ", visible(r.reports.file), n.pos.Line, n.pos.Column)+fmt.Sprintf(format, args...))
}
