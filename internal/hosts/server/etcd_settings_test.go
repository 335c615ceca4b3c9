package server

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/hosts/serverfile"
)

func TestEtcdSettingsFitTheRelease(t *testing.T) {
	s := &server{file: &serverfile.File{}, found: &Profile{}}
	s.file.Client.Etcd = &serverfile.Template{}
	s.noteUnknownSetting(`W | pkg/flags: unrecognized environment variable ETCD_OLD_LOG=4`)
	s.noteUnknownSetting(`{"msg":"unrecognized environment variable","environment-variable":"ETCD_JSON_LOG=1s"}`)
	s.checked = true
	s.noteUnknownSetting(`unrecognized environment variable ETCD_KNOWN=1`)

	env := []string{"HOME=/", "ETCD_OLD_LOG=4", "ETCD_JSON_LOG=1s", "ETCD_KNOWN=1"}
	require.Equal(t, []string{
		"HOME=/", "ETCD_OLD_LOG=4", "ETCD_EXPERIMENTAL_OLD_LOG=4", "ETCD_JSON_LOG=1s", "ETCD_EXPERIMENTAL_JSON_LOG=1s",
		"ETCD_KNOWN=1",
	}, s.etcdSettings(env, []string{"etcd", "--name", "known", "--home"}))
	require.Equal(t, []string{"HOME=/"},
		s.etcdSettings(env, []string{"etcd", "--experimental-old-log=1", "-json-log", "2s", "--known"}))
}
