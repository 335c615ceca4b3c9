package main

import (
	"os"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"
)

func TestConcurrentPackagesAndTheirTestsAreChosen(t *testing.T) {
	tree := fstest.MapFS{"go.mod": {Data: []byte("module m\ngo 1.26")}}
	for name, text := range map[string]string{
		"direct/x.go":                  `func f() { go f() }`,
		"direct/x_test.go":             ``,
		"direct/integration/x_test.go": ``,
		"group/x.go":                   `func f() { wg.Go(f) }`,
		"timer/x.go":                   `func f() { time.AfterFunc(0, f) }`,
		"middle/x.go":                  `import _ "m/timer"`,
		"user/x.go":                    `import _ "m/middle"`,
		"user/x_test.go":               ``,
		"sequential/x.go":              `import (_ "m/user"; _ "m/direct"); var s = "go f()" + build.Go`,
		"sequential/x_test.go":         `func f() { go f() }`,
	} {
		tree[name] = &fstest.MapFile{Data: []byte("package x\n" + text)}
	}
	t.Chdir(t.TempDir())
	require.NoError(t, os.CopyFS(".", tree))
	got, err := raced("./...")
	require.NoError(t, err)
	require.Equal(t, strings.Fields("m/direct m/direct/integration m/group m/middle m/timer m/user"), got)
}
