//go:build mutated

package full

import (
	"errors"

	"github.com/spf13/cobra"

	"raftsim/internal/cli/console"
)

// liveCommand is what a raftsim with a deliberate fault has in its place: it is built often and played at once, and what real
// nodes want of it would take longer to build than all the rest.
func liveCommand(console.Streams) *cobra.Command {
	return &cobra.Command{Use: "live FILE", Hidden: true, RunE: func(*cobra.Command, []string) error {
		return errors.New("a mutant cannot run real nodes; use an unmutated raftsim")
	}}
}
