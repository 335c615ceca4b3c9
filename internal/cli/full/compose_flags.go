package full

import (
	"errors"
	"slices"

	"github.com/spf13/pflag"
)

// composeFlags select a compose project.
type composeFlags struct {
	files, profiles, skip []string
	build                 bool
	// images also applies to server files.
	images []string
}

// buildFlag is left out of replay commands, because a new build could be another subject.
const buildFlag = "build"

func (c *composeFlags) declare(f *pflag.FlagSet) {
	f.StringArrayVar(&c.files, "compose", nil, "run the services of a compose `file`; repeat it to merge several")
	f.StringSliceVar(&c.profiles, "profile", nil, "with --compose, also start the services of this `profile`")
	f.StringSliceVar(&c.skip, "skip-services", nil, "with --compose, leave out the services in this `list`")
	f.StringArrayVar(&c.images, "images", nil, "take images from this archive or OCI directory `path`, not Docker")
	f.BoolVar(&c.build, buildFlag, false, "with --compose, build the project's images first")
}

func (c *composeFlags) check() error {
	for _, file := range c.files {
		if file == "" {
			return errors.New("--compose needs a compose file, or its directory")
		}
	}
	if slices.Contains(c.images, "") {
		return errors.New("--images needs an archive of docker save, or a directory")
	}
	if c.files == nil && (c.profiles != nil || c.skip != nil || c.build) {
		return errors.New("--profile, --skip-services and --build need --compose")
	}
	return nil
}
