package manifests

import (
	"crypto/rand"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	batch "k8s.io/api/batch/v1"
	core "k8s.io/api/core/v1"
)

// run runs a command in the checkout, requires an exit code, and returns the output.
func run(t *testing.T, code int, words ...string) string {
	t.Helper()
	cmd := exec.Command(words[0], words[1:]...)
	cmd.Dir, cmd.Env = "../../..", append(os.Environ(), "CGO_ENABLED=0", "GOOS=linux")
	out, err := cmd.CombinedOutput()
	require.Equal(t, code, cmd.ProcessState.ExitCode(), "%v: %v\n%s", words, err, out)
	return string(out)
}

func uniqueName() string { return "raftsim-test-" + strings.ToLower(rand.Text()) }

func buildImage(t *testing.T, dir, dockerfile string) string {
	name := uniqueName()
	require.NoError(t, os.WriteFile(dir+"/Dockerfile", []byte(dockerfile), 0o666))
	run(t, 0, "docker", "build", "-q", "--force-rm", "-t", name, dir)
	t.Cleanup(func() { run(t, 0, "docker", "image", "rm", name) })
	return name
}

// campaign runs the Pods of Jobs as Docker containers. A Docker volume stands for the claim.
type campaign struct {
	t             *testing.T
	image, volume string
}

func newCampaign(t *testing.T, image string) campaign {
	volume := uniqueName()
	run(t, 0, "docker", "volume", "create", volume)
	t.Cleanup(func() { run(t, 0, "docker", "volume", "rm", volume) })
	return campaign{t, image, volume}
}

func container(job *batch.Job) *core.Container { return &job.Spec.Template.Spec.Containers[0] }

// pod returns the command that runs one index of a Job, as the image's user.
func (c campaign) pod(job *batch.Job, index int, more ...string) []string {
	spec, volumes := container(job), job.Spec.Template.Spec.Volumes
	require.True(c.t, *spec.SecurityContext.ReadOnlyRootFilesystem)
	require.Empty(c.t, spec.Command)
	words := strings.Fields("docker run --rm --pull never --network none --read-only --cap-drop ALL " +
		"--security-opt no-new-privileges")
	for _, mount := range spec.VolumeMounts {
		i := slices.IndexFunc(volumes, func(v core.Volume) bool { return v.Name == mount.Name })
		require.NotEqual(c.t, -1, i, "no volume is named %s", mount.Name)
		if volumes[i].EmptyDir != nil {
			words = append(words, "-v", mount.MountPath)
		} else {
			words = append(words, "-v", c.volume+":"+mount.MountPath)
		}
	}
	env := slices.Clone(spec.Env)
	if mode := job.Spec.CompletionMode; mode != nil && *mode == batch.IndexedCompletion {
		env = append(env, core.EnvVar{Name: "JOB_COMPLETION_INDEX", Value: strconv.Itoa(index)})
	}
	var references []string
	for _, v := range env {
		words = append(words, "-e", v.Name+"="+v.Value)
		references = append(references, "$("+v.Name+")", v.Value)
	}
	words = append(words, c.image)
	for _, arg := range spec.Args {
		words = append(words, strings.NewReplacer(references...).Replace(arg))
	}
	return append(words, more...)
}

func TestPods(t *testing.T) {
	dir := t.TempDir()
	require.NoError(t, os.MkdirAll(dir+"/bin/image/tmp", 0o777))
	run(t, 0, "go", "build", "-o", dir+"/bin/image/raftsim", "./cmd/raftsim")
	image := buildImage(t, dir, read(t, "Dockerfile"))
	require.Equal(t, "65532:65532\n", run(t, 0, "docker", "inspect", "-f", "{{.Config.User}}", image))
	merge := load[*batch.Job](t, "merge.yml")
	smallJob := func(t *testing.T, replace ...string) *batch.Job {
		return load[*batch.Job](t, "k8s-job.yml", append(replace, `"16"`, `"2"`, "=100000", "=20")...)
	}

	t.Run("pass", func(t *testing.T) {
		c, fuzz := newCampaign(t, image), smallJob(t)
		run(t, 0, c.pod(fuzz, 0)...)
		require.Contains(t, run(t, 5, c.pod(merge, 0)...), "missing: shard 2/2")
		run(t, 0, c.pod(fuzz, 1)...)
		require.Contains(t, run(t, 0, c.pod(fuzz, 1)...), "resuming /results/part-1.jsonl after 20 runs")
		require.Contains(t, run(t, 0, c.pod(merge, 0)...), "2 files: 40 runs")
	})

	t.Run("saved scenario", func(t *testing.T) {
		// Raft does not survive lying disks. With --nodes, the scenario of each failure is saved.
		failing := []string{"--nodes=3", "--faults=crash,lying-sync", "--first"}
		c, fuzz := newCampaign(t, image), load[*batch.Job](t, "k8s-job.yml")
		beside := run(t, 1, c.pod(fuzz, 0, failing...)...)
		require.Contains(t, beside, "replay /results/part-0.jsonl:")
		for _, report := range []string{beside, run(t, 1, c.pod(merge, 0)...)} {
			container(fuzz).Args = replayOf(t, report)
			run(t, 1, c.pod(fuzz, 0)...)
		}
		container(fuzz).Args = []string{"fuzz", "--count=100000"}
		require.Contains(t, run(t, 1, c.pod(fuzz, 0, failing...)...), "replay /tmp/raftsim-fuzz-")
	})

	t.Run("compose project", func(t *testing.T) {
		project := t.TempDir()
		run(t, 0, "go", "-C", "examples/compose", "build", "-o", project+"/kv", ".")
		kv := buildImage(t, project, read(t, "../compose/Dockerfile"))
		run(t, 0, "docker", "save", "-o", project+"/images.tar", kv)
		compose := read(t, "../compose/compose.yaml", "kv-example", kv)
		require.NoError(t, os.WriteFile(filepath.Join(project, "compose.yaml"), []byte(compose), 0o666))
		c := newCampaign(t, buildImage(t, project, read(t, "../compose/Dockerfile.fuzz", "raftsim/raftsim", image)))
		fuzz := smallJob(t, "# - --", "- --")
		run(t, 1, c.pod(fuzz, 1, "cases/log-inconsistency", "--first")...)
		report := run(t, 1, c.pod(merge, 0)...)
		require.Contains(t, report, "log-matching (accepted-without-previous)")
		container(fuzz).Args = replayOf(t, report)
		require.Contains(t, run(t, 1, c.pod(fuzz, 1)...), "accepted-without-previous")
	})
}

func replayOf(t *testing.T, report string) []string {
	match := regexp.MustCompile(`raftsim (replay .*)`).FindStringSubmatch(report)
	require.NotNil(t, match, report)
	return strings.Fields(match[1])
}
