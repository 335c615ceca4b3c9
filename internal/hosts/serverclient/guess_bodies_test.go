package serverclient

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/hosts/serverfile"
)

func TestGuessedBodies(t *testing.T) {
	writing := func(path, body string) *serverfile.Client {
		client := httpRoute("PUT", path, body)[0].AtPort("1").JSON()
		f, err := serverfile.Parse("server.yaml", []byte("name: a\ncommand: [a]\nclient: "+client))
		require.NoError(t, err)
		return &f.Client
	}
	reads := func(client *serverfile.Client) (all string) {
		for _, guess := range GuessOperation(serverfile.OpRead, client, nil, &Routes{}) {
			all += guess.JSON()
		}
		return all
	}
	const getWithBody = `"body":"{\"key\": \"{key}\"}","method":"GET"`
	require.Contains(t, reads(writing("/kv", pairBody)), getWithBody)
	require.NotContains(t, reads(writing("/kv/{key}", pairBody)), getWithBody)
}
