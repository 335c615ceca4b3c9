package serverclient

import (
	"net/http"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/operator"
)

func TestMetadata(t *testing.T) {
	r := Response{
		Header: http.Header{"Etag": {`"7"`}, "Content-Length": {"52"}},
		Body:   []byte(`{"kvs": [{"at": 1893456010530602401}], "found": true}`),
	}
	require.Equal(t, []operator.Attribute{
		{Name: "header Etag", Value: `"7"`},
		{Name: "field found", Value: "true"},
		{Name: "field kvs.0.at", Value: "1893456010530602401"},
	}, r.Metadata())
	for _, body := range []string{"", "c1-1", "17", `{"cut": `} {
		require.Empty(t, Response{Body: []byte(body)}.Metadata(), body)
	}
}
