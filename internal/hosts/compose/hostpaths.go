package compose

import "github.com/compose-spec/compose-go/v2/types"

// HostPaths returns the real files and directories that the services are built from or mount. Some may not exist.
func (p *Project) HostPaths() []string {
	paths := p.SourceDirs()
	for _, s := range p.services() {
		for _, v := range p.volumesOf(s) {
			if v.Type == types.VolumeTypeBind {
				paths = append(paths, v.Source)
			}
		}
		for _, use := range s.Configs {
			paths = append(paths, p.model.Configs[use.Source].File)
		}
		for _, use := range s.Secrets {
			paths = append(paths, p.model.Secrets[use.Source].File)
		}
	}
	return paths
}
