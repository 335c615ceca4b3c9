package compose

import (
	"errors"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"

	"raftsim/internal/linux/rootfs"
)

// resolveVolume replaces a named volume by the mount that its driver_opts describe. The result has a Volume field
// exactly if it was a volume. Keys that name the same volume all become the first of them.
func (p *Project) resolveVolume(v types.ServiceVolumeConfig) types.ServiceVolumeConfig {
	declared, ok := p.model.Volumes[v.Source]
	switch {
	case v.Type != types.VolumeTypeVolume:
		v.Volume = nil
	case v.Volume == nil:
		v.Volume = &types.ServiceVolumeVolume{}
	}
	if !ok || v.Volume == nil {
		return v
	}
	keys := slices.Sorted(maps.Keys(p.model.Volumes))
	v.Source = keys[slices.IndexFunc(keys, func(key string) bool { return p.model.Volumes[key].Name == declared.Name })]
	if bool(declared.External) || !isLocal(declared) {
		return v
	}
	options, device := strings.Split(declared.DriverOpts["o"], ","), declared.DriverOpts["device"]
	switch {
	case declared.DriverOpts["type"] == "tmpfs":
		v.Type = types.VolumeTypeTmpfs
	case (slices.Contains(options, "bind") || slices.Contains(options, "rbind")) && filepath.IsAbs(device):
		v.Type, v.Source = types.VolumeTypeBind, filepath.Clean(device)
	default:
		return v
	}
	v.ReadOnly = v.ReadOnly || slices.Contains(options, "ro")
	return v
}

func isLocal(v types.VolumeConfig) bool { return v.Driver == "" || v.Driver == "local" }

func missing(name string) bool {
	_, err := os.Stat(name)
	return errors.Is(err, fs.ErrNotExist)
}

// volume translates a result of volumesOf.
func (p *Project) volume(c container, v types.ServiceVolumeConfig, h mapping) {
	target := path.Join("/", v.Target)
	// Docker copies the image's files into an empty volume. It creates the missing source of a bind mount, empty.
	copies := v.Volume != nil && !v.Volume.NoCopy
	switch {
	case v.Type == types.VolumeTypeTmpfs && !v.ReadOnly:
		set(h, "tmpfs", []string{target})
	case v.Type == types.VolumeTypeBind && !missing(v.Source) && (!copies || !empty(v.Source)):
		set(h, "mounts", []string{p.mount(v.Source, target, v.ReadOnly)})
	default:
		var options []string
		if v.ReadOnly {
			options = append(options, "ro")
		}
		if !copies && p.images[c.Name].Root.Lookup(target).Is(rootfs.TypeDir) {
			options = append(options, "nocopy")
		}
		set(h, "data", []string{strings.TrimSuffix(target+":"+strings.Join(options, ","), ":")})
	}
}

func (c *keyChecker) volumes(s *types.ServiceConfig) {
	for i, source := range s.VolumesFrom {
		if strings.HasPrefix(source, types.ContainerPrefix) {
			c.refuse(s, "volumes_from/"+strconv.Itoa(i), "names a container outside the project")
		}
	}
	all := c.volumesOf(s)
	for i, v := range all {
		key := "volumes/" + strconv.Itoa(i)
		if problem := c.volumeProblem(v, all[:i]); problem != "" {
			c.refuse(s, key, problem)
			continue
		}
		c.sharing(s, key, v)
		if v.Type == types.VolumeTypeBind && v.Volume != nil && missing(v.Source) {
			c.note("Docker needs the directories that driver_opts name to exist; here, missing ones start empty")
		}
		for _, outer := range all {
			if v.Type == types.VolumeTypeBind && outer.Type == types.VolumeTypeBind && !v.ReadOnly && seenTwice(v, outer) {
				c.note("changes to " + v.Target + " do not show below " + outer.Target + ", which mounts its parent")
			}
		}
	}
}

// seenTwice reports whether a bind mount's source is also visible, at another path, inside a second bind mount.
func seenTwice(inner, outer types.ServiceVolumeConfig) bool {
	below, inside := strings.CutPrefix(inner.Source, outer.Source+string(filepath.Separator))
	return inside && path.Join(outer.Target, filepath.ToSlash(below)) != path.Clean(inner.Target)
}

// volumeProblem says why a mount cannot be simulated, or returns "". earlier holds the service's preceding mounts.
func (c *keyChecker) volumeProblem(v types.ServiceVolumeConfig, earlier []types.ServiceVolumeConfig) string {
	bind, named := v.Type == types.VolumeTypeBind, v.Type == types.VolumeTypeVolume
	declared := c.model.Volumes[v.Source]
	twin := slices.IndexFunc(earlier, func(w types.ServiceVolumeConfig) bool {
		return v.Source != "" && w.Source == v.Source && (!bind || !v.ReadOnly || !w.ReadOnly)
	})
	switch {
	case !bind && !named && v.Type != types.VolumeTypeTmpfs:
		return "has the type " + v.Type + ", which is not supported"
	case bind && isSpecial(v.Source):
		return "mounts " + v.Source + ", but a simulated program cannot use a real socket or device"
	case bind && v.Bind != nil && !bool(v.Bind.CreateHostPath) && missing(v.Source):
		return "mounts " + c.relative(v.Source) + ", which does not exist, and create_host_path is false"
	case named && bool(declared.External):
		return "mounts the external volume " + v.Source + ", whose contents raftsim cannot read"
	case named && !isLocal(declared):
		return "mounts the volume " + v.Source + ", whose driver " + declared.Driver + " is not supported"
	case named && len(declared.DriverOpts) > 0:
		return "mounts the volume " + v.Source + ", whose driver_opts are supported only for a tmpfs, " +
			"and for a bind mount of an absolute device"
	case v.Volume != nil && v.Volume.Subpath != "":
		return "has a subpath, which is not supported"
	case twin >= 0:
		return "mounts " + c.relative(v.Source) + " at both " + earlier[twin].Target + " and " + v.Target +
			", but a simulated directory has one path"
	}
	return ""
}

// isSpecial reports whether a path is neither a regular file nor a directory, or would be so on a machine with Docker.
func isSpecial(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().Type()&^fs.ModeDir != 0 || strings.HasSuffix(path, "/docker.sock")
}

// sharing examines a volume that other services mount too. Each simulated host has its own copy, which is wrong if a
// job prepares the volume for the service, and worth a note otherwise.
func (c *keyChecker) sharing(s *types.ServiceConfig, key string, v types.ServiceVolumeConfig) {
	for _, other := range c.services() {
		writes := slices.ContainsFunc(c.volumesOf(other), func(w types.ServiceVolumeConfig) bool {
			return v.Source != "" && w.Source == v.Source && !w.ReadOnly
		})
		switch {
		case !writes || other.Name == s.Name && s.GetScale() == 1:
		case s.DependsOn[other.Name].Condition == types.ServiceConditionCompletedSuccessfully:
			c.refuse(s, key, "is written by "+other.Name+", but simulated hosts cannot share a volume")
		default:
			c.note(c.copiesNote(v))
		}
	}
}

// volumesOf returns the volumes of a service, followed by those of its volumes_from. See resolveVolume.
func (p *Project) volumesOf(s *types.ServiceConfig) []types.ServiceVolumeConfig {
	var volumes []types.ServiceVolumeConfig
	for _, v := range s.Volumes {
		volumes = append(volumes, p.resolveVolume(v))
	}
	for _, source := range s.VolumesFrom {
		name, mode, _ := strings.Cut(source, ":")
		if other, ok := p.model.Services[name]; ok { // the library has refused cycles
			for _, v := range p.volumesOf(&other) {
				v.ReadOnly = v.ReadOnly || mode == "ro"
				if !slices.ContainsFunc(volumes, func(w types.ServiceVolumeConfig) bool { return w.Target == v.Target }) {
					volumes = append(volumes, v)
				}
			}
		}
	}
	return volumes
}
