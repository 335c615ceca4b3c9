package guess_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/hosts/server/project"
	"raftsim/internal/util/tier"
)

func TestDescribedReadKeepsTheGuessedWrite(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	const read = `client: {http: {read: {url: "http://{ip}:8000/kv/{key}", missing: 404, value: item.value}}}`
	file := notesFiles(t)
	under, err := project.Open(file("http", read))
	require.NoError(t, err)
	require.Equal(t, readWrite, under.Capabilities().Have&readWrite)

	_, err = project.Open(file("http", strings.Replace(read, "/kv/", "/wrong/", 1)))
	require.ErrorContains(t, err, "correct the read")
	require.ErrorContains(t, err, `"method":"PUT"`)
}
