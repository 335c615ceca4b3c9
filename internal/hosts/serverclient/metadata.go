package serverclient

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"raftsim/internal/model/operator"
)

// maxAttributes bounds the attributes of a response.
const maxAttributes = 256

// Metadata returns the headers of the response, and the scalars of its body if that is a JSON object or array. It
// leaves out the length, which reflects every other part.
func (r Response) Metadata() (all []operator.Attribute) {
	for _, name := range slices.Sorted(maps.Keys(r.Header)) {
		if name != "Content-Length" {
			all = append(all, operator.Attribute{Name: "header " + name, Value: strings.Join(r.Header[name], ", ")})
		}
	}
	decoder := json.NewDecoder(bytes.NewReader(r.Body))
	decoder.UseNumber() // a float64 would drop the last digits of a timestamp
	var body any
	if decoder.Decode(&body) == nil {
		all = appendScalars(all, nil, body)
	}
	return all
}

func appendScalars(all []operator.Attribute, path []string, value any) []operator.Attribute {
	switch v := value.(type) {
	case map[string]any:
		for _, name := range slices.Sorted(maps.Keys(v)) {
			all = appendScalars(all, append(path, name), v[name])
		}
	case []any:
		for i, element := range v {
			all = appendScalars(all, append(path, strconv.Itoa(i)), element)
		}
	default:
		if len(path) > 0 && len(all) < maxAttributes {
			all = append(all, operator.Attribute{Name: "field " + strings.Join(path, "."), Value: fmt.Sprint(v)})
		}
	}
	return all
}
