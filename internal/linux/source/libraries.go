package source

import (
	"debug/elf"
	"errors"
	"path"
)

// Libraries returns the real paths of the mapped shared libraries, by the names under which a debugger looks for them.
func (s *Snapshot) Libraries() map[string]string {
	libraries := map[string]string{}
	for _, m := range s.Mappings {
		if m.Program || m.Path == "" || m.Flags&elf.PF_X == 0 {
			continue
		}
		image, err := elf.Open(m.Path)
		if err != nil {
			continue // generated code
		}
		names, err := image.DynString(elf.DT_SONAME)
		if errors.Join(err, image.Close()) != nil || len(names) == 0 {
			names = []string{m.Path}
		}
		libraries[path.Base(names[0])] = m.Path
	}
	return libraries
}
