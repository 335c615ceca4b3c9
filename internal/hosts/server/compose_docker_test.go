package server_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/hosts/native/nativetest"
	"raftsim/internal/hosts/server/project"
	"raftsim/internal/linux/image"
	"raftsim/internal/linux/image/imagetest"
	"raftsim/internal/util/tier"
)

// probeImage provides an image of testdata/probe under a name of its own, and returns that name and its archive.
func probeImage(t *testing.T) (name, archive string) {
	t.Helper()
	nativetest.Require(t)
	t.Setenv("CGO_ENABLED", "0")
	binary := filepath.Join(t.TempDir(), "probe")
	nativetest.Build(t, binary, "./testdata/probe")
	entries := []imagetest.Entry{imagetest.Copy(t, "probe", binary)}
	for dir := range strings.FieldsSeq("plain nocopy ro missing missing-ro device fresh-device memory") {
		entries = append(entries, imagetest.Dir(dir), imagetest.File(dir+"/image", ""))
	}
	name = fmt.Sprint("raftsim-probe-", os.Getpid())
	useImages(t, imagetest.Image{
		Tags: []string{name + ":latest"}, Layers: [][]byte{imagetest.Tar(t, entries...)},
		Config: image.Config{Entrypoint: []string{"/probe"}, Env: []string{"PROBE_UNSET=image", "PROBE_KEPT=image"}},
	})
	return name, os.Getenv(image.SourcesVariable)
}

// writeProject writes texts by file name to a new directory. A name that ends with a slash is a directory.
func writeProject(t *testing.T, files map[string]string) string {
	t.Helper()
	dir := t.TempDir()
	for name, text := range files {
		parent, base := filepath.Split(dir + "/" + name)
		require.NoError(t, os.MkdirAll(parent, 0o755))
		if base != "" {
			require.NoError(t, os.WriteFile(parent+base, []byte(text), 0o644))
		}
	}
	return dir
}

var observation = regexp.MustCompile(`observed: (.*) end`)

// observed returns the probe's line in some output. A project of probes is no cluster, so its error has that output.
func observed(t *testing.T, output string) string {
	t.Helper()
	match := observation.FindStringSubmatch(output)
	require.NotNil(t, match, output)
	return match[1]
}

// dockerCompose returns the command of Docker Compose, and skips the test if there is no daemon to compare with.
func dockerCompose(t *testing.T) []string {
	t.Helper()
	if exec.Command("docker", "version").Run() != nil {
		t.Skip("needs Docker")
	}
	if exec.Command("docker", "compose", "version").Run() == nil {
		return []string{"docker", "compose"}
	}
	if _, err := exec.LookPath("docker-compose"); err != nil {
		t.Skip("needs Docker Compose")
	}
	return []string{"docker-compose"}
}

const probeProject = `services:
  probe:
    image: ${PROBE_IMAGE}
    command: /plain /nocopy /ro /missing /missing-ro /device /fresh-device /memory PROBE_UNSET PROBE_KEPT PROBE_FILE
    environment: [PROBE_UNSET]
    volumes:
      - plain:/plain
      - {type: volume, source: nocopy, target: /nocopy, volume: {nocopy: true}}
      - ro:/ro:ro
      - ./missing:/missing
      - ./missing-too:/missing-ro:ro
      - device:/device
      - fresh-device:/fresh-device
      - {type: volume, source: memory, target: /memory, volume: {nocopy: true}}
  twice: {image: "${PROBE_IMAGE}", command: /a /b, volumes: ["twice:/a", "twice:/b"]}
networks: {default: {internal: true}}
volumes:
  plain: {}
  nocopy: {}
  ro: {}
  twice: {}
  device: {driver: local, driver_opts: {type: none, o: bind, device: ./device}}
  fresh-device: {driver: local, driver_opts: {type: none, o: bind, device: ./fresh-device}}
  memory: {driver_opts: {type: tmpfs, device: tmpfs}}
`

func TestComposeBehavesAsDocker(t *testing.T) {
	tier.Require(t, tier.CI)
	name, archive := probeImage(t)
	dir := writeProject(t, map[string]string{
		".env":         "COMPOSE_FILE=base.yaml:more.yaml\nCOMPOSE_PROJECT_NAME=" + name + "\nPROBE_IMAGE=" + name + "\n",
		"base.yaml":    probeProject,
		"more.yaml":    "services: {probe: {environment: {PROBE_FILE: more}}}",
		"compose.yaml": "services: {probe: {image: ignored}}",
		"device/real":  "", "fresh-device/": "",
	})
	const want = "/plain [image] rw; /nocopy [] rw; /ro [image] ro; /missing [] rw; /missing-ro [] ro; " +
		"/device [real] rw; /fresh-device [image] rw; /memory [] rw; PROBE_UNSET unset; PROBE_KEPT=image; PROBE_FILE=more"

	_, _, err := project.Compose{Files: []string{dir}}.Open(t.Context())
	require.ErrorContains(t, err, "services.twice.volumes.1 mounts twice at both /a and /b")
	_, _, err = project.Compose{Files: []string{dir}, SkipServices: []string{"twice"}}.Open(t.Context())
	require.Equal(t, want, observed(t, fmt.Sprint(err)))
	require.NoFileExists(t, dir+"/device/written")

	t.Run("Docker", func(t *testing.T) {
		program := dockerCompose(t)
		run := func(command ...string) string {
			cmd := exec.Command(command[0], command[1:]...)
			cmd.Dir = dir
			output, err := cmd.CombinedOutput()
			require.NoError(t, err, "%s", output)
			return string(output)
		}
		run("docker", "load", "--input", archive)
		t.Cleanup(func() { run("docker", "image", "rm", name) })
		t.Cleanup(func() { run(append(program, "down", "--volumes")...) })
		require.Equal(t, want, observed(t, run(append(program, "run", "--rm", "-T", "probe")...)))
		require.Equal(t, "/a [] rw; /b [written] rw", observed(t, run(append(program, "run", "--rm", "-T", "twice")...)),
			"the reason for the refusal")
	})
}

// Compose 1 lacks the key required, so these cases follow the Compose specification.
func TestOptionalDependenciesMayFail(t *testing.T) {
	name, _ := probeImage(t)
	start := func(required bool) error {
		_, _, err := project.Compose{Files: []string{writeProject(t, map[string]string{"compose.yaml": fmt.Sprintf(`
services:
  a:
    image: %[1]s
    command: STARTED
    env_file: [{path: absent.env, required: false}]
    depends_on:
      job: {condition: service_completed_successfully, required: %[2]t}
      sick: {condition: service_healthy, required: %[2]t}
      absent: {condition: service_started, required: false}
  job: {image: %[1]s, command: fail}
  sick:
    image: %[1]s
    command: wait
    healthcheck: {test: [CMD, /probe, fail], interval: 1s, retries: 2}
  absent: {image: %[1]s, profiles: [other]}
`, name, required)})}}.Open(t.Context())
		return err
	}
	require.Equal(t, "STARTED unset", observed(t, fmt.Sprint(start(false))))
	require.ErrorContains(t, start(true), "not healthy")
}
