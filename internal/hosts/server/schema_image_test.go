package server

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/hosts/serverfile"
	"raftsim/internal/linux/image/imagetest"
)

func TestDescriptorsAreFoundInImages(t *testing.T) {
	proto := func(service string) string {
		return `syntax = "proto3"; message M {} service ` + service + ` { rpc Call(M) returns (M); }`
	}
	img := imagetest.Open(t,
		imagetest.File("srv/api/raft.proto", proto("Own")),
		imagetest.File("usr/include/other.proto", proto("System")),
		imagetest.File("srv/node_modules/x/x.proto", proto("Library")),
		imagetest.File("start.sh", "#!/bin/sh\nsleep 1 && exec /srv/store --id=$ID\n"),
		imagetest.File("bin/sleep", "\x7fELF sleep"),
		imagetest.File("srv/store", "\x7fELF store"))
	f, err := serverfile.Parse("s.yaml", []byte("name: s\nimage: s\ncommand: [/start.sh]"))
	require.NoError(t, err)
	host := f.Layout.Main(1)
	require.NoError(t, host.UseImage(img))

	protos := imageProtos(img.Root, "/")
	require.NotEmpty(t, protos)
	for _, path := range protos {
		require.Equal(t, "raft.proto", filepath.Base(path))
	}
	programs := ProgramsOf(host)
	require.Len(t, programs, 1)
	text, err := os.ReadFile(programs[0])
	require.NoError(t, err)
	require.Equal(t, "\x7fELF store", string(text))
}
