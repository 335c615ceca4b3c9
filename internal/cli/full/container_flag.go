package full

import (
	"runtime"

	"github.com/spf13/pflag"
)

// containerFlag forces the route that other systems than Linux take for native programs.
const containerFlag = "container"

func addContainerFlag(f *pflag.FlagSet, forced *bool) {
	f.BoolVar(forced, containerFlag, false, "run native programs in a Docker container (the default except on Linux)")
}

func needsContainer(forced bool) bool { return forced || runtime.GOOS != "linux" }
