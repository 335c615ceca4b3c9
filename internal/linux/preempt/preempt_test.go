package preempt

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestInstrument(t *testing.T) {
	const local, dependency = "/src/a.go", "/mod/m@v1.0.0/a.go"
	// § marks a preemption point, and ¶ a redirection to a wrapper.
	for _, c := range []struct{ path, code string }{
		{local, "func f() {§g(func() {§})}; func external()"},
		{local, strings.Repeat("func (T) m[E any](E) {§}\n", 20)},
		{local, "//go:nosplit\nfunc f() { mu.Lock() }"},
		{dependency, "func f() { g();\r\n §mu.Lock(); if x { §mu.Unlock() } }"},
		{dependency, "func f() { §loop: for n.Load() { continue loop } }"},
		{dependency, "func f() { switch { case n.Load(): §n.Store(1) }; select { case <-c.Done(): §n.Add(1) } }"},
		{dependency, `import a "sync/atomic"; var n a.Int64; func f() { §a.¶StoreInt32(p, a.¶LoadInt32(p)) }`},
		{dependency, `import "sync/atomic"; func f(atomic T) { §atomic.LoadInt32(p) }`},
		{dependency, `import "other/atomic"; var f = atomic.LoadInt32`},
	} {
		code := "package p\n" + c.code
		s, err := parseSource(c.path, []byte("\uFEFF"+strings.NewReplacer("§", "", "¶", "").Replace(code)))
		require.NoError(t, err)
		instrument(s)
		want := "//line " + c.path + ":1:1\n" + strings.NewReplacer("§", point, "¶", wrapperPrefix).Replace(code)
		require.Equal(t, want, string(s.render()))
	}
}

func TestSyntaxErrorIsReported(t *testing.T) {
	_, err := parseSource("a.go", []byte("package p\nfunc (T) m[E any]() { x := }"))
	require.ErrorContains(t, err, "a.go:2:28: expected operand")
}

func TestUnfamiliarLibraryIsRefused(t *testing.T) {
	s, err := parseSource("mutex.go", []byte("package sync; func (*Mutex) Lock() {}; func RLock() {}"))
	require.NoError(t, err)
	require.ErrorContains(t, patchFor("sync", "linux").apply([]*source{s}), "cannot find Cond.Wait, RWMutex.RLock;")
}

func TestCheckToolchain(t *testing.T) {
	for _, v := range []string{"go1.27.0", "go1.27.3 X:jsonv2", "go1.27.1-X:nodwarf5"} {
		require.NoError(t, CheckToolchain(v, "linux", "arm64"))
		require.NoError(t, CheckToolchain(v, "wasip1", "wasm"))
	}
	for _, v := range []string{"go1.26.8", "go1.28rc1", "devel go1.27-abcdef", ""} {
		require.ErrorContains(t, CheckToolchain(v, "linux", "amd64"), "set GOTOOLCHAIN=go1.27.0")
	}
	require.ErrorContains(t, CheckToolchain("go1.27.0", "darwin", "arm64"), "set GOOS=wasip1")
}
