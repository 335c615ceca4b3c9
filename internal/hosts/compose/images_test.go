package compose

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/linux/image"
)

func TestAnInterruptionIsNotBlamedOnDocker(t *testing.T) {
	inProject(t, "compose.yaml", "services: {a: {image: x}}")
	p, err := Load(t.Context(), Options{Files: []string{"compose.yaml"}})
	require.NoError(t, err)
	t.Setenv("PATH", "")
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	require.ErrorContains(t, p.OpenImages(ctx, image.Options{}), "unpacking the image of the service a was interrupted")
}
