package rootfs_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"raftsim/internal/linux/rootfs"
)

func TestResolveStaysInTheTree(t *testing.T) {
	link := func(target string) *rootfs.File { return &rootfs.File{Mode: rootfs.TypeSymlink, Target: target} }
	root, usr, lib := rootfs.NewDir(), rootfs.NewDir(), rootfs.NewDir()
	root.Entries = map[string]*rootfs.File{"usr": usr, "lib": link("usr/lib"), "loop": link("loop")}
	usr.Entries["lib"] = lib
	lib.Entries = map[string]*rootfs.File{"f": {Mode: rootfs.TypeRegular}, "top": link("/"), "up": link("../../../..")}
	for name, want := range map[string]string{
		"/lib/f": "/usr/lib/f", "lib/..": "/usr", "/../lib/top/lib/up/usr": "/usr", "": "/",
		"/loop": "", "/lib/f/x": "", "/none/..": "",
	} {
		file, got := root.Resolve(name, nil)
		assert.Equal(t, want, got, name)
		assert.Equal(t, want == "", file == nil, name)
	}
}

const (
	passwd = "# comment\nbroken\nroot:x:0:0::/root:/bin/sh\r\napp:x:70:71::/home/app:/bin/sh"
	group  = "root:x:0:\napp:x:71:app\nstaff:x:50:other,app\nwheel:x:10:application\n"
)

func TestParseUser(t *testing.T) {
	app := rootfs.User{UID: 70, GID: 71, Groups: []uint32{71, 50}, Home: "/home/app"}
	for spec, want := range map[string]rootfs.User{
		"":         {Groups: []uint32{0}, Home: "/root"},
		"app":      app,
		"70":       app,
		"app:root": {UID: 70, Groups: []uint32{0}, Home: "/home/app"},
		"9":        {UID: 9, Groups: []uint32{0}, Home: "/"},
		"9:8":      {UID: 9, GID: 8, Groups: []uint32{8}, Home: "/"},
	} {
		got, err := rootfs.ParseUser(spec, passwd, group)
		require.NoError(t, err)
		assert.Equal(t, want, got, spec)
	}
	for _, spec := range []string{"absent", "app:absent", "-1", "4294967295"} {
		_, err := rootfs.ParseUser(spec, passwd, group)
		assert.ErrorContains(t, err, "is not in /etc/", spec)
	}
}

func FuzzParseUser(f *testing.F) {
	f.Add("app:staff", passwd, group)
	f.Fuzz(func(t *testing.T, spec, passwd, group string) {
		if u, err := rootfs.ParseUser(spec, passwd, group); err == nil {
			require.Contains(t, u.Groups, u.GID)
			require.NotEmpty(t, u.Home)
		}
	})
}
