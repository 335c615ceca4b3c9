package console

import (
	"bytes"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"
)

func TestStatusFitsTheTerminal(t *testing.T) {
	tty, err := os.OpenFile("/dev/ptmx", os.O_RDWR, 0)
	require.NoError(t, err)
	defer func() { require.NoError(t, tty.Close()) }()
	require.NoError(t, unix.IoctlSetWinsize(int(tty.Fd()), unix.TIOCSWINSZ, &unix.Winsize{Row: 24, Col: 50}))

	var shown bytes.Buffer
	remote := Streams{Err: &shown}.OnBehalfOf(Streams{Err: tty, Live: true}.Caller(), nil)
	remote.ShowStatus("%s", strings.Repeat("ä", 55))
	require.Equal(t, "\r\x1b[K"+strings.Repeat("ä", 48)+"…", shown.String())
}
