// Package manifests tests the Kubernetes example without a cluster; run it with make kubernetes. It is a separate
// module under testdata, so that neither raftsim's users nor the other checks download the Kubernetes API.
package manifests

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	batch "k8s.io/api/batch/v1"
	core "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer/json"
)

// read returns a file of the example, after replacing pairs of strings.
func read(t *testing.T, name string, replace ...string) string {
	data, err := os.ReadFile(filepath.Join("..", name))
	require.NoError(t, err)
	for i := 0; i < len(replace); i += 2 {
		require.Contains(t, string(data), replace[i])
	}
	return strings.NewReplacer(replace...).Replace(string(data))
}

func decode(t *testing.T, text string) (runtime.Object, error) {
	scheme := runtime.NewScheme()
	require.NoError(t, core.AddToScheme(scheme))
	require.NoError(t, batch.AddToScheme(scheme))
	options := json.SerializerOptions{Yaml: true, Strict: true}
	return runtime.Decode(json.NewSerializerWithOptions(json.DefaultMetaFactory, scheme, scheme, options), []byte(text))
}

func load[T runtime.Object](t *testing.T, name string, replace ...string) T {
	object, err := decode(t, read(t, name, replace...))
	require.NoError(t, err, name)
	typed, ok := object.(T)
	require.True(t, ok, "%s is a %T", name, object)
	return typed
}

func TestDecodingIsStrict(t *testing.T) {
	for right, wrong := range map[string]string{
		"fsGroup:": "fsgroup:", `"16"`: "16", "batch/v1": "batch/v2", "parallelism:": "completions:", "256Mi": "256MB",
	} {
		_, err := decode(t, read(t, "k8s-job.yml", right, wrong))
		require.Error(t, err, wrong)
	}
}

func TestManifestsAgree(t *testing.T) {
	claim := load[*core.PersistentVolumeClaim](t, "volume.yml")
	require.Contains(t, claim.Spec.AccessModes, core.ReadWriteMany)
	fuzz, merge := load[*batch.Job](t, "k8s-job.yml").Spec, load[*batch.Job](t, "merge.yml").Spec
	for _, pod := range []core.PodSpec{fuzz.Template.Spec, merge.Template.Spec, load[*core.Pod](t, "fetch.yml").Spec} {
		require.Equal(t, core.RestartPolicyNever, pod.RestartPolicy)
		require.Equal(t, claim.Name, pod.Volumes[0].PersistentVolumeClaim.ClaimName)
		require.Equal(t, pod.Volumes[0].Name, pod.Containers[0].VolumeMounts[0].Name)
	}
	worker := fuzz.Template.Spec.Containers[0]
	require.Equal(t, worker.Image, merge.Template.Spec.Containers[0].Image)
	require.Contains(t, worker.Env, core.EnvVar{Name: "JOB_COMPLETIONS", Value: strconv.Itoa(int(*fuzz.Completions))})
}
