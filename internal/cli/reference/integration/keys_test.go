package integration_test

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/cli/full"
	"raftsim/internal/hosts/serverfile"
)

// schemaKeys calls visit with the name and description of every property in a JSON Schema.
func schemaKeys(schema any, visit func(key, description string)) {
	switch schema := schema.(type) {
	case []any:
		for _, item := range schema {
			schemaKeys(item, visit)
		}
	case map[string]any:
		properties, _ := schema["properties"].(map[string]any)
		for key, property := range properties {
			description, _ := property.(map[string]any)["description"].(string)
			visit(key, description)
		}
		schemaKeys(slices.Collect(maps.Values(schema)), visit)
	}
}

func TestEveryServerKeyIsListed(t *testing.T) {
	text, err := serverfile.Schema()
	require.NoError(t, err)
	var schema any
	require.NoError(t, json.Unmarshal(text, &schema))
	visited := 0
	schemaKeys(schema, func(key, description string) {
		visited++
		var meanings []string
		for _, table := range full.Topics()[0].Tables {
			for _, row := range table.Find(key).Rows {
				meanings = append(meanings, strings.TrimSuffix(row[1], " Required."))
			}
		}
		require.NotEmpty(t, meanings, "the key %s is not listed", key)
		if description != "" {
			require.Contains(t, meanings, description, key)
		}
	})
	require.Greater(t, visited, 100)
}
