package scenarios

import (
	"fmt"
	"os"
	"regexp"
	"strconv"

	"raftsim/internal/model/script"
	"raftsim/scenarios/subject"
)

var pinnedName = regexp.MustCompile(`^seed-(\d+):(.+)$`)

// loadPinned loads a name such as "seed-7:fuzz", which runs the scenario that seed 7 generates with every seed. It
// reports false for any other name, and for the name of an existing file.
func loadPinned(under *subject.Subject, name string) (f File, ok bool, err error) {
	match := pinnedName.FindStringSubmatch(name)
	if match == nil {
		return File{}, false, nil
	}
	if _, err := os.Stat(name); err == nil {
		return File{}, false, nil
	}
	seed, err := strconv.ParseUint(match[1], 10, 64)
	if err != nil {
		return File{}, true, fmt.Errorf("%s: the seed is too large", name)
	}
	f, err = LoadFor(under, match[2])
	if err != nil {
		return File{}, true, err
	}
	draw := f.Draw
	if draw == nil || f.pinned != nil {
		return File{}, true, fmt.Errorf("%s: %s is the same for every seed; remove the prefix", name, match[2])
	}
	f.Path, f.pinned = name, &seed
	f.Draw = func(uint64) *script.Scenario { return draw(seed) }
	return f, true, nil
}
