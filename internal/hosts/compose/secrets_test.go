package compose

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestPrivateValues(t *testing.T) {
	inProject(t, "compose.yaml", `include: [db/compose.yaml]
services: {a: {image: x, command: $TEST_A, environment: {OWN: literal}, env_file: a.env, secrets: [f, e]}}
secrets: {f: {file: f.txt}, e: {environment: TEST_E}}`,
		".env", "TEST_A=dot\nTEST_E=variable\nTEST_UNUSED=unused", "a.env", "B=service", "f.txt", "file\n",
		"db/compose.yaml", "services: {b: {image: x, command: $TEST_C}}", "db/.env", "TEST_C=included")
	require.Equal(t, []string{"dot", "file", "included", "service", "variable"}, mustLoad(t, Options{}).PrivateValues())
}
