package serverclient

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"
)

// Block merges the JSON objects of some guesses, and formats them as the key client of a server file.
func Block(objects ...string) (string, error) {
	client := object{}
	for _, text := range objects {
		var keys object
		if err := json.Unmarshal([]byte(text), &keys); err != nil {
			return "", err
		}
		merge(client, keys)
	}
	var block strings.Builder
	writeKeys(&block, object{"client": client}, "")
	return strings.TrimSuffix(block.String(), "\n"), nil
}

func merge(into, keys object) {
	for _, key := range slices.Sorted(maps.Keys(keys)) {
		old, _ := into[key].(object)
		if more, ok := keys[key].(object); ok && old != nil {
			merge(old, more)
		} else {
			into[key] = keys[key]
		}
	}
}

// writeKeys gives each request a line of its own.
func writeKeys(block *strings.Builder, keys object, indent string) {
	const requestIndent = "    "
	for _, key := range slices.Sorted(maps.Keys(keys)) {
		if inner, ok := keys[key].(object); ok && indent != requestIndent {
			block.WriteString(indent + key + ":\n")
			writeKeys(block, inner, indent+"  ")
		} else {
			block.WriteString(indent + key + ": " + compactJSON(keys[key]) + "\n")
		}
	}
}
