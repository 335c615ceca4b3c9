//go:build !mutated

package full

import (
	"errors"
	"time"

	"github.com/spf13/cobra"

	"raftsim/internal/cli/console"
	"raftsim/internal/hosts/server/survey"
	"raftsim/internal/hosts/server/tap"
)

func wireCommand(s console.Streams) *cobra.Command {
	var o tap.CaptureOptions
	cmd := &cobra.Command{
		Use:   "wire server",
		Short: "Show the bytes between a server's nodes, and what they decode to",
		Long: `Run a built-in server or a server file without faults, and print the bytes that its nodes send each
other. Each piece is followed by the record that was decoded from it, and by the Raft message that
was recognized in the record. Use it to write a decoder for wire.decoder, or to find the names for
wire.fields. A decoder's print() appears here.`,
		Example: `  raftsim wire nats
  raftsim wire my-server.yaml --count 200 --bytes 256`,
		RunE: func(cmd *cobra.Command, args []string) error {
			switch {
			case len(args) != 1:
				return errors.New("wire takes the name of one built-in server or server file")
			case o.Count < 1 || o.Bytes < 0 || o.Duration <= 0:
				return errors.New("--count and --duration must be positive, and --bytes must not be negative")
			}
			return inContainer(s, survey.Capture(cmd.Context(), args[0], s.Out, o))
		},
	}
	cmd.Flags().IntVar(&o.Count, "count", 40, "stop after `n` pieces")
	cmd.Flags().IntVar(&o.Bytes, "bytes", 64, "show the first `n` bytes of each piece")
	cmd.Flags().DurationVar(&o.Duration, "duration", 30*time.Second, "stop after this much virtual `time`")
	addContainerFlag(cmd.Flags(), new(bool))
	return cmd
}
