package script_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/script"
)

func TestActivitiesRoundTrip(t *testing.T) {
	for text, want := range map[string]string{
		"count: 0, api: [watches, past-reads]": "watches past-reads",
		"api: leases":                          "leases",
		"api: none":                            script.NoAPI,
		"api: []":                              script.NoAPI,
		"count: 2":                             "",
	} {
		sc := read(t, "clients: {"+text+"}\n")
		require.Equal(t, want, sc.Clients.API, text)
		again, err := script.Read("again.yaml", script.Format(sc))
		require.NoError(t, err, text)
		require.Equal(t, sc.Clients, again.Clients, text)
	}
}

func TestBadActivities(t *testing.T) {
	for text, want := range map[string]string{
		"[watches, watches]": "listed twice",
		"[none, watches]":    "not the name of an activity",
		"watches leases":     "not the name of an activity",
		"{watches: true}":    "a list of activities",
	} {
		_, err := script.Read("bad.yaml", []byte("name: bad\nduration: 1s\nclients: {api: "+text+"}\n"))
		require.ErrorContains(t, err, want, text)
	}
}
