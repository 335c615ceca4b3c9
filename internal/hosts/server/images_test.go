package server_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"raftsim/internal/hosts/native/nativetest"
	"raftsim/internal/hosts/server/project"
	"raftsim/internal/linux/image"
	"raftsim/internal/linux/image/imagetest"
	"raftsim/internal/model/script"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/internal/util/tier"
)

// useImages makes the images the only ones that a test finds, in a cache of its own.
func useImages(t *testing.T, images ...imagetest.Image) {
	t.Helper()
	t.Setenv(image.SourcesVariable, imagetest.Save(t, images...))
	t.Setenv(image.CacheVariable, t.TempDir())
}

// programLayer returns a layer with the program beside a server file as /usr/bin/NAME, and with its libraries.
func programLayer(t *testing.T, serverFile string, extra ...imagetest.Entry) []byte {
	t.Helper()
	program := strings.TrimSuffix(serverFile, ".yaml")
	extra = append(extra, imagetest.Libraries(t, program)...)
	return imagetest.Tar(t, append(extra, imagetest.Copy(t, "usr/bin/"+filepath.Base(program), program))...)
}

func TestServerInAnImage(t *testing.T) {
	file := build(t, "store")
	text := strings.Replace(httpStore, `command: [./store, "-name={name}"]`, "image: store:1\nargs: [\"-name={name}\"]", 1)
	store := imagetest.Image{
		Tags: []string{"store:1"}, Layers: [][]byte{programLayer(t, file(""))},
		Config: image.Config{Entrypoint: []string{"store"}, WorkingDir: "/var/lib/store"},
	}
	useImages(t, store)
	o := open(t, file(text))
	first := scenariotest.Play(t, powerFailure, o)
	requirePass(t, first)
	assert.Contains(t, o.Subject.Version, imagetest.Hash(store.ConfigFile(t)).Hex[:12])

	t.Run("a seed replays from another archive and cache", func(t *testing.T) {
		useImages(t, store)
		again := open(t, file(text))
		assert.Equal(t, o.Subject.String(), again.Subject.String())
		assert.Equal(t, first.Fingerprint, scenariotest.Play(t, powerFailure, again).Fingerprint)
	})
	t.Run("a missing fsync in the image's root is found, and another digest is noticed", func(t *testing.T) {
		store.Config.Cmd = []string{"-bug=no-sync"}
		useImages(t, store)
		buggy := open(t, file(text))
		assert.Equal(t, script.Linearizability, scenariotest.Play(t, powerFailure, buggy).Property)
		notice, err := buggy.Subject.Plays(o.Subject.String())
		require.NoError(t, err)
		assert.Contains(t, notice, "but this is store image:"+imagetest.Hash(store.ConfigFile(t)).Hex[:12])
	})
}

// The script stands in for Python, whose header for a source of 3 bytes from 1970 it writes.
func TestBytecodeOfTheStartupCheckIsKept(t *testing.T) {
	tier.Require(t, tier.CI)
	file := build(t, "agent")
	const script = `cd /lib; [ -d __pycache__ ] && echo found __pycache__/*
if [ -z "$PYTHONDONTWRITEBYTECODE" ]; then
	echo compiling; mkdir -p __pycache__
	for name in same other; do printf 'MAGI\0\0\0\0\0\0\0\0\3\0\0\0code' > __pycache__/$name.cpython-311.pyc; done
fi
exec agent serve=:7000 "say=I am $HOSTNAME"`
	files := append(imagetest.Programs(t, "sh", "mkdir"),
		imagetest.File("lib/same.py", "x=1"), imagetest.File("lib/other.py", "longer=1"))
	useImages(t, imagetest.Image{
		Tags: []string{"agent:latest"}, Layers: [][]byte{programLayer(t, file(""), files...)},
		Config: image.Config{Cmd: []string{"sh", "-c", script}},
	})
	_, log := runLogged(t, open(t, file("name: agent\nimage: agent\nlog: {leader: I am n1}\nwire: none\n")), "2s", "")
	assert.Len(t, log.when("found __pycache__/same.cpython-311.pyc$"), 3)
	assert.Empty(t, log.when("compiling"))
}

func TestImageDefaultsAndMounts(t *testing.T) {
	file := build(t, "agent")
	agent := imagetest.Image{
		Tags: []string{"agent:latest"},
		Layers: [][]byte{programLayer(t, file(""),
			imagetest.File("etc/passwd", "app:x:70:70::/home/app:/bin/sh\n"), imagetest.File("state/seeded", "....."),
		)},
		Config: image.Config{
			Entrypoint: []string{"agent", "serve=:7000"}, Cmd: []string{"say=I am $HOSTNAME in $HOME, $A $B {id}"},
			Env: []string{"A=image", "B=image"}, User: "app", WorkingDir: "/state", Volumes: map[string]struct{}{"/state": {}},
			Healthcheck: &v1.HealthConfig{Test: []string{"CMD", "agent", "get=http://localhost:7000", "exit=0"}},
		},
	}
	foreign := imagetest.Image{Tags: []string{"foreign:latest"}, Architecture: "riscv64"}
	empty := imagetest.Image{Tags: []string{"empty:latest"}, Layers: agent.Layers}
	useImages(t, agent, foreign, empty)
	const head = "name: agent\nlog: {leader: I am n1}\nwire: none\n"

	t.Run("settings", func(t *testing.T) {
		name := file(head + `image: agent
read_only: true
env: {B: file}
args: [count=seeded, count=/mnt/real]
mounts: ["./data{id}:/mnt"]
services:
  client: {image: agent, user: "0", command: ["{here}/agent", "say=client in $HOME"], depends_on: {n1: healthy}}
`)
		real := filepath.Join(filepath.Dir(name), "data1", "real")
		require.NoError(t, os.Mkdir(filepath.Dir(real), 0o755))
		require.NoError(t, os.WriteFile(real, []byte(".."), 0o644))
		_, log := runLogged(t, open(t, name), "4s", "{at: 0s, disk: {unsynced: lost}}, {during: 2s..3s, crash: n1}")
		assert.Len(t, log.when(`I am n1 in /home/app, image file \{id\}$`), 2)
		assert.Greater(t, log.once(t, "client in /$"), log.once(t, "n1 raftsim: healthy"))
		assert.Greater(t, log.once(t, "n1 seeded is 7"), 3*time.Second)
		assert.Greater(t, log.once(t, "n1 /mnt/real is 4"), 3*time.Second)
		log.once(t, "n2 /mnt/real is 1")
		data, err := os.ReadFile(real)
		require.NoError(t, err)
		assert.Equal(t, "..", string(data))
	})
	t.Run("mistakes", func(t *testing.T) {
		for text, message := range map[string]string{
			"image: absent":                           "agent.yaml:4: image absent: not found in",
			"image: foreign":                          "it is for linux/riscv64",
			"image: ./absent.tar":                     "absent.tar does not exist",
			"image: empty":                            "neither an ENTRYPOINT nor a CMD",
			"image: agent\ncommand: [sh]":             "cannot start sh: the image has no such program",
			"image: agent\ncommand: [/app/agent]":     "cannot start /app/agent: no such file",
			"image: agent\nuser: absent":              `the user "absent" is not in /etc/passwd`,
			"image: agent\nmounts: [data]":            "expected a file or directory and an absolute path",
			"image: agent\nmounts: [/dev/null:/x]":    "is a socket, pipe or device",
			"command: [./agent]\nread_only: true":     "read_only needs an image",
			"image: agent\nmounts: [.:/etc/passwd/x]": "cannot mount /etc/passwd/x: not a directory",

			"image: empty\ncommand: [agent]\ndepends_on: {n1: healthy}": "nor its image has a healthcheck",
		} {
			_, err := project.Open(file(head + text + "\n"))
			assert.ErrorContains(t, err, message, text)
		}
	})
}

func TestNATSIsRecognizedInAnImage(t *testing.T) {
	tier.Require(t, tier.CI)
	nativetest.Require(t, "nats-server", "--version")
	useImages(t, imagetest.Image{
		Tags: []string{"queue:latest"}, Config: image.Config{Entrypoint: []string{"nats-server"}},
		Layers: [][]byte{imagetest.Tar(t, imagetest.Programs(t, "nats-server")...)},
	})
	text := "services:\n"
	for name := range strings.FieldsSeq("a b c") {
		text += "  " + name + ": {image: queue, command: '--name=" + name + " --port=4333 --js --sd=/data " +
			"--cluster_name=c --cluster=nats://0.0.0.0:3000 --routes=nats://a:3000,nats://b:3000,nats://c:3000'}\n"
	}
	under, summary, err := project.OpenContext(t.Context(), writeProject(t, map[string]string{"compose.yaml": text}))
	require.NoError(t, err)
	require.Subset(t, summary, []string{"nodes: a (n1), b (n2), c (n3)", "client: a JetStream stream"})
	require.NotContains(t, strings.Join(summary, "\n"), "are not used")
	require.NotEmpty(t, under.Excludes, "skip_faults of the built-in file")
}
