package compose

import (
	"cmp"
	"maps"
	"os"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"

	"raftsim/internal/linux/abi"
	"raftsim/internal/model/script"
	"raftsim/sim"
)

// translatedKeys become keys of the server file. Some of their values are refused.
const translatedKeys = "name profiles extends image build platform command entrypoint environment env_file " +
	"working_dir user volumes volumes_from tmpfs configs secrets read_only container_name hostname domainname " +
	"networks network_mode links extra_hosts ports depends_on healthcheck restart deploy scale stop_signal " +
	"stop_grace_period sysctls #extensions"

// ignoredKeys govern resources, privileges, or Docker's own bookkeeping. A program that works in Docker behaves alike
// without them.
const ignoredKeys = "annotations attach blkio_config cap_add cap_drop cgroup cgroup_parent cpu_count cpu_percent " +
	"cpu_period cpu_quota cpu_rt_period cpu_rt_runtime cpu_shares cpus cpuset develop dns dns_opt dns_search expose " +
	"group_add init isolation label_file labels log_driver log_opt logging mac_address mem_limit mem_reservation " +
	"mem_swappiness memswap_limit oom_kill_disable oom_score_adj pids_limit privileged pull_policy " +
	"pull_refresh_after security_opt shm_size stdin_open storage_opt tty ulimits userns_mode"

// keyChecker collects what is unsupported in a project.
type keyChecker struct {
	*Project
	errs script.Errors
}

// checkKeys refuses every key that is neither translated nor known to be harmless, including those that a later
// version of the library adds.
func (p *Project) checkKeys() error {
	c := &keyChecker{Project: p}
	if len(p.model.Jobs) > 0 {
		c.errs = append(c.errs, p.errorf([]string{"jobs"}, "jobs is not supported; move the jobs to a profile"))
	}
	containers := 0
	for _, s := range p.services() {
		if containers += min(s.GetScale(), sim.MaxNodes+1); containers > sim.MaxNodes {
			return script.Errors{p.errorf([]string{"services", s.Name}, "the project has more than %d containers; "+
				"leave some out with --skip-services", sim.MaxNodes)}
		}
		known := strings.Fields(translatedKeys + " " + ignoredKeys)
		for _, key := range keysOf(s) {
			if !slices.Contains(known, key) {
				c.refuse(s, key, "is not supported")
			}
		}
		c.platform(s)
		c.network(s)
		c.volumes(s)
		c.files(s)
	}
	if len(c.errs) == 0 {
		c.names()
	}
	if len(c.errs) == 0 {
		return nil
	}
	slices.SortStableFunc(c.errs, func(a, b *script.Error) int { return cmp.Compare(a.Line, b.Line) })
	// Services that share a YAML anchor would repeat its error.
	return slices.CompactFunc(c.errs, func(a, b *script.Error) bool {
		return a.Line > 0 && a.File == b.File && a.Line == b.Line && a.Column == b.Column
	})
}

// keysOf returns the keys that a service sets.
func keysOf(s *types.ServiceConfig) []string {
	var keys []string
	service := reflect.ValueOf(s).Elem()
	for _, field := range reflect.VisibleFields(service.Type()) {
		key, _, _ := strings.Cut(field.Tag.Get("yaml"), ",")
		value := service.FieldByIndex(field.Index)
		empty := value.IsZero() || (value.Kind() == reflect.Map || value.Kind() == reflect.Slice) && value.Len() == 0
		if key != "" && key != "-" && !empty {
			keys = append(keys, key)
		}
	}
	return keys
}

// refuse reports a key of a service. Slashes separate the steps of a nested key.
func (c *keyChecker) refuse(s *types.ServiceConfig, key, problem string) {
	path := append([]string{"services", s.Name}, strings.Split(key, "/")...)
	c.errs = append(c.errs, c.errorf(path, "%s %s; change it in a second --compose file, or add --skip-services %s",
		strings.Join(path, "."), problem, s.Name))
}

func (c *keyChecker) platform(s *types.ServiceConfig) {
	architecture, _, _ := strings.Cut(strings.TrimPrefix(s.Platform, "linux/"), "/")
	if native := abi.Native(); s.Platform != "" && s.Platform != "linux" && !native.Is(architecture) {
		c.refuse(s, "platform", "is "+s.Platform+", but raftsim runs only "+native.Platform()+" on this machine")
	}
	for _, name := range slices.Sorted(maps.Keys(s.Sysctls)) {
		if name != "net.core.somaxconn" && name != "net.ipv4.ip_unprivileged_port_start" &&
			!strings.HasSuffix(name, ".disable_ipv6") {
			c.refuse(s, "sysctls/"+name, "is not supported")
		}
	}
}

func (c *keyChecker) network(s *types.ServiceConfig) {
	onHost := func(s *types.ServiceConfig) bool { return s.NetworkMode == "host" }
	switch mode := s.NetworkMode; {
	case mode != "" && mode != "bridge" && mode != "default" && mode != "host":
		c.refuse(s, "network_mode", "is "+mode+", which is not supported")
	case onHost(s) && slices.ContainsFunc(c.services(), func(other *types.ServiceConfig) bool { return !onHost(other) }):
		c.refuse(s, "network_mode", "is host, which is supported only if all services have it")
	}
	for _, name := range slices.Sorted(maps.Keys(s.Networks)) {
		if n := s.Networks[name]; n != nil && n.Ipv6Address != "" {
			c.refuse(s, "networks/"+name+"/ipv6_address", "is not supported, because hosts have only IPv4 addresses")
		} else if n != nil && n.Ipv4Address != "" && s.GetScale() > 1 {
			c.refuse(s, "networks/"+name+"/ipv4_address", "cannot be the address of several replicas")
		}
	}
}

func (c *keyChecker) names() {
	all := c.containers()
	var aliases [][]string
	for _, to := range all {
		aliases = append(aliases, c.aliases(to))
	}
	for _, from := range all {
		if name := c.ambiguousName(from, all, aliases); name != "" {
			c.refuse(from.ServiceConfig, "networks", "decides which service the name "+name+
				" means, but the simulation has one network")
			return
		}
	}
}

func (c *keyChecker) files(s *types.ServiceConfig) {
	for _, f := range c.filesOf(s) {
		if f.External || f.Driver != "" || f.TemplateDriver != "" {
			c.refuse(s, f.key, "is external or has a driver, so raftsim cannot read it")
		} else if _, err := os.Stat(f.File); f.File != "" && err != nil {
			c.refuse(s, f.key, "needs the file "+c.relative(f.File)+", which does not exist")
		}
	}
}

// attachedFile is a config or a secret of a service.
type attachedFile struct {
	types.FileObjectConfig
	key, target string
}

func (p *Project) filesOf(s *types.ServiceConfig) []attachedFile {
	var files []attachedFile
	add := func(key, dir string, use types.FileReferenceConfig, object types.FileObjectConfig) {
		target := cmp.Or(use.Target, use.Source)
		if !strings.HasPrefix(target, "/") {
			target = dir + target
		}
		if object.Environment != "" && object.Content == "" { // the library has applied the variables of an include
			object.Content = p.model.Environment[object.Environment]
		}
		files = append(files, attachedFile{object, key, target})
	}
	for i, use := range s.Configs {
		add("configs/"+strconv.Itoa(i), "/", types.FileReferenceConfig(use),
			types.FileObjectConfig(p.model.Configs[use.Source]))
	}
	for i, use := range s.Secrets {
		add("secrets/"+strconv.Itoa(i), "/run/secrets/", types.FileReferenceConfig(use),
			types.FileObjectConfig(p.model.Secrets[use.Source]))
	}
	return files
}
