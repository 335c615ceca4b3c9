package main

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"raftsim/raft/server"
	"raftsim/raft/server/client"
)

// tlsFlags say which certificates to use.
type tlsFlags struct{ ca, cert, key string }

func (f *tlsFlags) add(cmd *cobra.Command) {
	pathVar(cmd.Flags(), &f.ca, "tls-ca", "", "TLS CA certificate")
	pathVar(cmd.Flags(), &f.cert, "tls-cert", "", "TLS certificate")
	pathVar(cmd.Flags(), &f.key, "tls-key", "", "TLS private key")
}

// files are those to be read, nil when there is no TLS.
func (f *tlsFlags) files() *server.TLSFiles {
	if f.ca == "" && f.cert == "" && f.key == "" {
		return nil
	}
	return &server.TLSFiles{CA: f.ca, Cert: f.cert, Key: f.key}
}

// clientFlags are those of every command that speaks to a cluster.
type clientFlags struct {
	endpoints []string
	// given says whether somebody said which they are.
	given   func() bool
	cluster string
	timeout time.Duration
	json    bool
	proxy   bool
	tls     tlsFlags
}

func (f *clientFlags) add(cmd *cobra.Command, timeout time.Duration) {
	f.given = func() bool { return cmd.Flags().Changed("endpoints") }
	cmd.Flags().StringSliceVar(&f.endpoints, "endpoints", []string{"127.0.0.1:7100"}, "node addresses, as host:port")
	cmd.Flags().DurationVar(&f.timeout, "timeout", timeout, "time limit for the command, including retries")
	cmd.Flags().BoolVar(&f.json, "json", false, "print one JSON object")
	cmd.Flags().BoolVar(&f.proxy, "proxy", false, "connect through the proxy in HTTPS_PROXY")
	cmd.Flags().StringVar(&f.cluster, "cluster", "", "use only nodes of the cluster with this name")
	f.tls.add(cmd)
}

// with calls f with a client.
func (f *clientFlags) with(ctx context.Context, do func(context.Context, *client.Client) error) error {
	if f.timeout <= 0 {
		return usagef("--timeout %v: want a duration such as 5s", f.timeout)
	}
	var conf *tls.Config
	if files := f.tls.files(); files != nil {
		var err error
		if conf, err = files.ClientTLS(); err != nil {
			return usageError{err}
		}
	}
	c, err := client.New(client.Config{Endpoints: f.endpoints, TLS: conf, Proxy: f.proxy, Cluster: f.cluster})
	if err != nil {
		return usageError{err}
	}
	defer c.Close()
	ctx, cancel := context.WithTimeout(ctx, f.timeout)
	defer cancel()
	err = plainError(do(ctx, c), f.timeout)
	if conflict, ok := errors.AsType[*client.ConflictError](err); ok {
		return fmt.Errorf("%w; stop the old cluster's nodes, and pin clients to the right one with --cluster", conflict)
	}
	if err != nil && !f.given() && strings.Contains(err.Error(), ": dial ") {
		return fmt.Errorf("%w; set the node addresses with --endpoints or RAFTD_ENDPOINTS", err)
	}
	return err
}

// any has one of the nodes do something.
func (f *clientFlags) any(ctx context.Context, do func(context.Context, *grpc.ClientConn) error) error {
	return f.with(ctx, func(ctx context.Context, c *client.Client) error { return c.Any(ctx, do) })
}

// retry is like [client.Client.Any], but starts again until the deadline while no node can serve the call, as during an
// election. It does not start again once begun reports that a call may have had an effect.
func retry(
	ctx context.Context, c *client.Client, begun func() bool, call func(context.Context, *grpc.ClientConn) error,
) error {
	// A call that the deadline cuts off has an unknown outcome, so none is repeated just before it.
	deadline, _ := ctx.Deadline()
	lastStart := deadline.Add(-min(time.Second, time.Until(deadline)/4))
	temporary := func(err error) bool {
		return status.Code(err) == codes.Unavailable || status.Code(err) == codes.DeadlineExceeded
	}
	var answer error // from the latest node that responded
	for {
		err := c.Any(ctx, func(ctx context.Context, conn *grpc.ClientConn) error {
			if answer != nil && time.Now().After(lastStart) {
				return answer
			}
			err := call(ctx, conn)
			if temporary(err) && time.Now().Before(deadline) {
				answer = err
			}
			return err
		})
		if !temporary(err) || begun() {
			return err
		}
		if time.Now().After(lastStart) {
			return status.Error(codes.DeadlineExceeded, client.Plain(status.Convert(cmp.Or(answer, err)).Message()))
		}
		time.Sleep(100 * time.Millisecond)
	}
}

// plainError is an error in the words of whoever answered, and of this program when nobody did.
func plainError(err error, timeout time.Duration) error {
	var unknown *client.UnknownError
	switch st, ok := status.FromError(err); {
	case err == nil:
		return nil
	case errors.As(err, &unknown):
		return err
	case errors.Is(err, context.DeadlineExceeded) || ok && st.Code() == codes.DeadlineExceeded:
		if ok && st.Message() != "" && st.Message() != context.DeadlineExceeded.Error() {
			return fmt.Errorf("timed out after %v: %s", timeout, st.Message())
		}
		text := strings.TrimSuffix(err.Error(), ": "+context.DeadlineExceeded.Error())
		return fmt.Errorf("timed out after %v: %s", timeout, text)
	case ok:
		return errors.New(client.Plain(st.Message()))
	}
	return err
}
