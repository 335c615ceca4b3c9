package serverclient

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestTemplateForAPortWithTLS(t *testing.T) {
	require.Contains(t, TemplateWithTLS("http", "7000"), `url: "https://{ip}:7000/PATH"`)
	require.Contains(t, TemplateWithTLS("grpc", "7000"), "{tls: {}, grpc: {")
	require.Equal(t, Template("", "7000"), TemplateWithTLS("", "7000"))
}
