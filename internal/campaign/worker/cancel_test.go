package worker

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestCanceledRequestKillsItsWorker(t *testing.T) {
	c := newEcho(t)
	_, err := c.CallUnless(func() error { return context.Canceled }, "hang")
	require.ErrorIs(t, err, ErrCanceled)
	reply, err := c.CallUnless(t.Context().Err, "again")
	require.NoError(t, err)
	require.Equal(t, "again", reply)
}
