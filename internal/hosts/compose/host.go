package compose

import (
	"cmp"
	"fmt"
	"maps"
	"net/netip"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/compose-spec/compose-go/v2/types"

	"raftsim/internal/hosts/serverfile"
)

// mapping is a YAML mapping of a server file. Its values are mappings, lists ([]any) and scalars.
type mapping = map[string]any

// set adds an entry, unless the value is empty. Text is literal, so it is escaped.
func set(m mapping, key string, value any) {
	switch v := value.(type) {
	case string:
		if v != "" {
			m[key] = serverfile.Escape(v)
		}
	case []string:
		for _, element := range v {
			list, _ := m[key].([]any)
			m[key] = append(list, serverfile.Escape(element))
		}
	case time.Duration:
		if v > 0 {
			m[key] = v.String()
		}
	case int:
		if v > 0 {
			m[key] = v
		}
	case mapping:
		if len(v) > 0 {
			m[key] = v
		}
	}
}

// host translates a container.
func (p *Project) host(c container) mapping {
	img := p.images[c.Name]
	h := mapping{"service": c.name, "image": img.Name}
	if c.Entrypoint != nil || c.Command != nil {
		set(h, "command", img.Command(c.Entrypoint, c.Command))
	}
	env := mapping{}
	for _, name := range slices.Sorted(maps.Keys(c.Environment)) {
		inImage := func(entry string) bool { return strings.HasPrefix(entry, name+"=") }
		if value := c.Environment[name]; value != nil {
			env[name] = serverfile.Escape(*value)
		} else if slices.ContainsFunc(img.Config.Env, inImage) { // passing an unset variable through unsets it
			set(h, "unset_env", []string{name})
		}
	}
	set(h, "env", env)
	set(h, "workdir", c.WorkingDir)
	set(h, "user", c.User)
	p.network(c, h)
	p.storage(c, h)
	p.lifecycle(c, h)
	return h
}

func (p *Project) network(c container, h mapping) {
	own := c.hostname()
	if slices.ContainsFunc(p.containers(), func(other container) bool {
		return other.name != c.name && (other.name == own || other.hostname() == own)
	}) {
		own = c.name // a host name identifies one host, so a shared one becomes an alias
	}
	if own != c.name {
		set(h, "hostnames", []string{own})
	}
	set(h, "aliases", slices.DeleteFunc(p.aliases(c), func(name string) bool { return name == own || name == c.name }))
	for _, key := range c.NetworksByPriority() {
		if n := c.Networks[key]; n != nil && n.Ipv4Address != "" {
			set(h, "ip", []string{n.Ipv4Address})
		}
	}
	extra := mapping{}
	// determinism: it fills a map under the same keys
	for name, addresses := range c.ExtraHosts {
		if i := slices.IndexFunc(addresses, func(a string) bool { return !strings.Contains(a, ":") }); i >= 0 {
			set(extra, name, addresses[i])
		}
	}
	set(h, "extra_hosts", extra)
	set(h, "ports", publishedPorts(c))
}

// publishedPorts returns the container's fixed TCP ports on the real host, as OUTER:INNER.
func publishedPorts(c container) []string {
	var ports []string
	for _, port := range c.Ports {
		outer, err := strconv.Atoi(port.Published)
		text := fmt.Sprintf("%d:%d", outer, port.Target)
		// Only one replica can have a fixed port. A port that is bound to loopback cannot be reached from a container.
		bound, _ := netip.ParseAddr(port.HostIP)
		if err == nil && outer > 0 && c.number == 1 && cmp.Or(port.Protocol, "tcp") == "tcp" &&
			(!bound.IsValid() || bound.IsUnspecified()) && !slices.Contains(ports, text) {
			ports = append(ports, text)
		}
	}
	return ports
}

// subnet returns the first IPv4 subnet that the project declares for a network of its services, or "".
func (p *Project) subnet() string {
	for _, s := range p.services() {
		for _, key := range s.NetworksByPriority() {
			for _, pool := range p.model.Networks[key].Ipam.Config {
				if prefix, err := netip.ParsePrefix(pool.Subnet); err == nil && prefix.Addr().Is4() {
					return pool.Subnet
				}
			}
		}
	}
	return ""
}

func (p *Project) storage(c container, h mapping) {
	if c.ReadOnly {
		h["read_only"] = true
	}
	for _, v := range p.volumesOf(c.ServiceConfig) {
		p.volume(c, v, h)
	}
	for _, entry := range c.Tmpfs {
		target, _, _ := strings.Cut(entry, ":")
		set(h, "tmpfs", []string{target})
	}
	var generated []any
	for _, f := range p.filesOf(c.ServiceConfig) {
		if f.File != "" {
			set(h, "mounts", []string{p.mount(f.File, f.target, true)})
		} else {
			generated = append(generated, mapping{"path": f.target, "text": serverfile.Escape(f.Content)})
		}
	}
	if generated != nil {
		h["files"] = generated
	}
}

func (p *Project) mount(source, target string, readOnly bool) string {
	if readOnly {
		target += ":ro"
	}
	return p.relative(source) + ":" + target
}

// relative returns a path within the project's repository as a relative one, so that the server file does not depend
// on where the project is. It leaves other paths and the names of volumes alone.
func (p *Project) relative(name string) string {
	rel, err := filepath.Rel(p.Dir(), name)
	rel = filepath.ToSlash(rel)
	switch {
	case err != nil || filepath.Join(p.Dir(), strings.Repeat("../", strings.Count(rel+"/", "../"))) == "/":
		return name
	case rel == "." || rel == ".." || strings.HasPrefix(rel, "../"):
		return rel
	}
	return "./" + rel
}

func (p *Project) lifecycle(c container, h mapping) {
	dependencies := mapping{}
	for _, other := range p.containers() {
		if d, ok := c.DependsOn[other.Name]; ok {
			dependencies[other.name] = condition(d)
		}
	}
	set(h, "depends_on", dependencies)
	if p.awaitsHealth(c.Name) {
		set(h, "healthcheck", p.healthcheck(c))
	}
	if policy := restartPolicy(c); policy != types.RestartPolicyNo {
		set(h, "restart", policy)
	}
	set(h, "stop_signal", c.StopSignal)
	if c.StopGracePeriod != nil {
		h["stop_grace_period"] = c.StopGracePeriod.String()
	}
}

// awaitsHealth reports whether a service waits for the named one to be healthy. Docker acts on health in no other way.
func (p *Project) awaitsHealth(name string) bool {
	return slices.ContainsFunc(p.services(), func(s *types.ServiceConfig) bool {
		return s.DependsOn[name].Condition == types.ServiceConditionHealthy
	})
}

// condition translates a dependency. One that is not required is awaited too, but may fail.
func condition(d types.ServiceDependency) string {
	switch {
	case d.Condition == types.ServiceConditionHealthy && d.Required:
		return serverfile.Healthy
	case d.Condition == types.ServiceConditionHealthy:
		return serverfile.Checked
	case d.Condition == types.ServiceConditionCompletedSuccessfully && d.Required:
		return serverfile.Completed
	case d.Condition == types.ServiceConditionCompletedSuccessfully:
		return serverfile.Ended
	}
	return serverfile.Started
}

// healthcheck merges the service's check into the image's, field by field. It returns nil if there is none.
func (p *Project) healthcheck(c container) mapping {
	h, config := mapping{}, &p.images[c.Name].Config
	var test []string
	if base := config.Healthcheck; base != nil {
		test = base.Test
		set(h, "interval", base.Interval)
		set(h, "timeout", base.Timeout)
		set(h, "start_period", base.StartPeriod)
		set(h, "retries", base.Retries)
	}
	if own := c.HealthCheck; own != nil {
		if own.Disable {
			return nil
		}
		if len(own.Test) > 0 {
			test = own.Test
		}
		durations := map[string]*types.Duration{
			"interval": own.Interval, "timeout": own.Timeout, "start_period": own.StartPeriod,
		}
		for _, key := range slices.Sorted(maps.Keys(durations)) {
			set(h, key, time.Duration(*cmp.Or(durations[key], new(types.Duration))))
		}
		set(h, "retries", int(min(*cmp.Or(own.Retries, new(uint64)), 1<<20)))
	}
	switch {
	case len(test) < 2:
		return nil
	case test[0] == "CMD-SHELL" && len(config.Shell) > 0:
		set(h, "command", slices.Concat(config.Shell, test[1:]))
	case test[0] == "CMD-SHELL":
		set(h, "command", slices.Concat([]string{"/bin/sh", "-c"}, test[1:]))
	default:
		set(h, "command", test[1:])
	}
	return h
}

// restartPolicy returns the value of restart, which deploy.restart_policy overrides.
func restartPolicy(c container) string {
	if c.Deploy == nil || c.Deploy.RestartPolicy == nil {
		return c.Restart
	}
	switch policy := c.Deploy.RestartPolicy; {
	case policy.Condition == "none" || policy.Condition == types.RestartPolicyNo:
		return types.RestartPolicyNo
	case policy.Condition != types.RestartPolicyOnFailure:
		return types.RestartPolicyAlways
	case policy.MaxAttempts != nil && *policy.MaxAttempts > 0:
		return fmt.Sprintf("%s:%d", types.RestartPolicyOnFailure, *policy.MaxAttempts)
	}
	return types.RestartPolicyOnFailure
}
