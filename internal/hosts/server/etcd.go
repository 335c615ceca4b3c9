package server

import (
	"regexp"
	"slices"
	"strings"

	"raftsim/internal/engine/workload"
	"raftsim/internal/hosts/etcd"
	"raftsim/internal/model/capability"
	"raftsim/internal/util/printable"
)

// offerActivities declares etcd's workload, unless it would disturb the data of workload commands.
func (s *server) offerActivities(c *capability.Set) {
	if s.file.Client.Etcd != nil && c.Commands == nil {
		c.Activities = etcd.Activities()
	}
}

// JoinAPI implements [workload.APIHost].
func (n *node) JoinAPI(env workload.Env, activities []string) workload.APIClients {
	type key struct{}
	load := n.env.Shared(key{}, func() any { return etcd.NewLoad(env, activities) }).(*etcd.Load)
	address := n.gateway.address(n.file.Client.Etcd, n.main.spec.Identity())
	member := etcd.Member{
		Node: n.id, Host: n.gateway.grpcHost(), Address: address, Abort: n.machine.Abort,
		Sent: func() { n.cluster.requests++ },
	}
	if n.env.Logging() {
		member.Log = func(line string) { n.env.Log(printable.Text(n.id.String() + " " + line)) }
	}
	load.Attach(member)
	return load
}

// unknownSetting matches etcd's warning in the log formats of all releases.
var unknownSetting = regexp.MustCompile(`unrecognized environment variable\W+(?:environment-variable\W+)?(ETCD_\w+)=`)

// noteUnknownSetting records, during the start-up check, a variable that this release of etcd does not know.
func (s *server) noteUnknownSetting(line string) {
	if s.checked || s.file.Client.Etcd == nil {
		return
	}
	match := unknownSetting.FindStringSubmatch(line)
	if match != nil && !slices.Contains(s.found.UnknownSettings, match[1]) {
		s.found.UnknownSettings = append(s.found.UnknownSettings, match[1])
	}
}

// etcdSettings adapts ETCD_ variables to the release, so that one server file suits all. Releases before 3.6 know some
// settings only as experimental ones, and 3.6 refuses both names together. A variable also yields to its flag, because
// etcd refuses to start with both.
func (s *server) etcdSettings(env, args []string) (adapted []string) {
	for _, variable := range env {
		name, _, _ := strings.Cut(variable, "=")
		setting, ok := strings.CutPrefix(name, "ETCD_")
		flag := strings.ToLower(strings.ReplaceAll(setting, "_", "-"))
		switch {
		case ok && slices.ContainsFunc(args, func(arg string) bool {
			given, _, _ := strings.Cut(strings.TrimLeft(arg, "-"), "=")
			return strings.HasPrefix(arg, "-") && strings.TrimPrefix(given, "experimental-") == flag
		}):
		case s.checked && slices.Contains(s.found.UnknownSettings, name):
			adapted = append(adapted, variable, "ETCD_EXPERIMENTAL_"+strings.TrimPrefix(variable, "ETCD_"))
		default:
			adapted = append(adapted, variable)
		}
	}
	return adapted
}
