package nativetests

import (
	"io"
	"math/rand/v2"
	"net"
	"os/exec"
	"testing"
	"time"
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestKernel(t *testing.T) {
	for network, address := range map[string]string{"tcp": "localhost:0", "unix": t.TempDir() + "/socket"} {
		l, err := net.Listen(network, address)
		check(t, err)
		c, err := net.Dial(network, l.Addr().String())
		check(t, err)
		check(t, Greet(l))
		text, err := io.ReadAll(c)
		check(t, err)
		t.Logf("%s says %s", network, text)
	}
	start := time.Now()
	check(t, exec.Command("sh", "-c", "sleep 120").Run())
	t.Log("slept", time.Since(start).Round(time.Second))
}

func TestFlaky(t *testing.T) {
	if n := rand.Int(); n%2 == 0 {
		t.Fatal(n, "is even")
	}
}
