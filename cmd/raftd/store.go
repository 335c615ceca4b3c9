package main

import (
	"context"
	"io"
	"os"
	"time"
	"unicode/utf8"

	"github.com/spf13/cobra"

	"raftsim/raft/kv"
	"raftsim/raft/server/client"
)

// done is an operation as --json prints it.
type done struct {
	Operation string `json:"operation"`
	Key       string `json:"key"`
	// Value is what get found, or cas before it wrote; "" is a key that is not there.
	Value string `json:"value"`
	// ValueBase64 is there instead of Value for bytes that are not UTF-8, which JSON has no text for.
	ValueBase64 []byte `json:"value_base64,omitempty"`
	Swapped     bool   `json:"swapped"`
	TookMS      int64  `json:"took_ms"`
}

// operation runs one operation of the store.
func operation(ctx context.Context, s streams, f *clientFlags, q kv.Request) error {
	return f.with(ctx, func(ctx context.Context, c *client.Client) error {
		began := time.Now()
		r, err := c.Session().Do(ctx, q)
		if err != nil {
			return err
		}
		missed := q.Op == kv.CAS && !r.Swapped
		if f.json {
			d := done{Operation: q.Op.String(), Key: q.Key, Value: r.Value, Swapped: r.Swapped, TookMS: time.Since(began).Milliseconds()}
			if !utf8.ValidString(r.Value) {
				d.Value, d.ValueBase64 = "", []byte(r.Value)
			}
			if err := s.printJSON(d); err != nil {
				return err
			}
		} else if q.Op == kv.Get {
			s.value(r.Value)
		}
		if missed {
			s.sayf("raftd: nothing was written: the value is %s\n", quoted(r.Value))
			return exit(exitNot)
		}
		return nil
	})
}

// storeCommand is a command for one operation, whose arguments are the key and what make takes.
func storeCommand(s streams, cmd *cobra.Command, names []string, make func(args []string) (kv.Request, error)) *cobra.Command {
	var f clientFlags
	f.add(cmd, 5*time.Second)
	cmd.Args = wantArgs(names...)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		q, err := make(args)
		if err != nil {
			return err
		}
		check := q
		check.Session, check.Seq = 1, 1
		if err := check.Validate(); err != nil {
			return usageError{err}
		}
		return operation(cmd.Context(), s, &f, q)
	}
	return settled(s, cmd)
}

func getCommand(s streams) *cobra.Command {
	return storeCommand(s, &cobra.Command{
		Use:   "get KEY",
		Short: "Print the value of a key",
		Long: "Print the value of a key, or an empty line if the key is absent. The read is linearizable.\n" +
			"With --json, a value that is not UTF-8 is printed as value_base64.",
		Example: "  raftd get color",
	}, []string{"KEY"}, func(args []string) (kv.Request, error) {
		return kv.Request{Op: kv.Get, Key: args[0]}, nil
	})
}

func putCommand(s streams) *cobra.Command {
	return storeCommand(s, &cobra.Command{
		Use:   "put KEY VALUE",
		Short: "Set the value of a key",
		Long: `Set the value of a key, up to 1 MiB. "-" reads the value from standard input. When the command
succeeds, the value is durable on a majority of the nodes.`,
		Example: "  raftd put color blue\n  raftd put photo - <photo.jpg",
	}, []string{"KEY", "VALUE"}, func(args []string) (kv.Request, error) {
		value, err := argument(args[1])
		return kv.Request{Op: kv.Put, Key: args[0], Value: value}, err
	})
}

func appendCommand(s streams) *cobra.Command {
	return storeCommand(s, &cobra.Command{
		Use:   "append KEY SUFFIX",
		Short: "Append to the value of a key",
		Long: `Append to the value of a key. "-" reads the suffix from standard input. Retries never append twice.
If the value would exceed 8,323,072 bytes, nothing is written and the exit code is 1.`,
		Example: "  raftd append colors ,blue",
	}, []string{"KEY", "SUFFIX"}, func(args []string) (kv.Request, error) {
		value, err := argument(args[1])
		return kv.Request{Op: kv.Append, Key: args[0], Value: value}, err
	})
}

func casCommand(s streams) *cobra.Command {
	return storeCommand(s, &cobra.Command{
		Use:   "cas KEY EXPECT VALUE",
		Short: "Compare and swap the value of a key",
		Long: `Set the value of a key if it currently has the expected value; "" expects the key to be absent.
On a mismatch, nothing is written and the exit code is 3.`,
		Example: "  raftd cas lock \"\" mine\n  raftd cas lock mine \"\"",
	}, []string{"KEY", "EXPECT", "VALUE"}, func(args []string) (kv.Request, error) {
		return kv.Request{Op: kv.CAS, Key: args[0], Expect: args[1], Value: args[2]}, nil
	})
}

func deleteCommand(s streams) *cobra.Command {
	return storeCommand(s, &cobra.Command{
		Use:     "delete KEY",
		Short:   "Delete a key",
		Long:    "Delete a key. Deleting an absent key is not an error.",
		Example: "  raftd delete color",
	}, []string{"KEY"}, func(args []string) (kv.Request, error) {
		return kv.Request{Op: kv.Delete, Key: args[0]}, nil
	})
}

// argument is a value from the command line, or what the standard input holds.
func argument(text string) (string, error) {
	if text != "-" {
		return text, nil
	}
	b, err := io.ReadAll(io.LimitReader(os.Stdin, kv.MaxValue+1))
	if len(b) > kv.MaxValue {
		return "", usagef("standard input has more than %d bytes, the maximum size of a value", kv.MaxValue)
	}
	return string(b), err
}
