package switched

import (
	"context"
	"fmt"
	"path/filepath"

	"raftsim/internal/campaign/mutation"
)

// Command returns the path of a cached raftsim with all built-in mutants of a checkout. With [Variable] set, it behaves
// like the build that --mutant makes, except for its line numbers.
func Command(ctx context.Context, c *mutation.Checkout) (string, error) {
	mutants, err := c.Shipped()
	if err != nil {
		return "", err
	}
	overlay, err := Overlay(c.Root, mutants, func(_ string, text []byte) ([]byte, error) { return text, nil })
	if err != nil {
		return "", err
	}
	files := map[string][]byte{
		"internal/cli/mutant/raftsim_switch.go": fmt.Appendf(nil,
			"package mutant\nimport \"os\"\nfunc init() { Built = os.Getenv(%q) }\n", Variable),
	}
	for path, text := range overlay {
		relative, err := filepath.Rel(c.Root, path)
		if err != nil {
			return "", err
		}
		files[filepath.ToSlash(relative)] = text
	}
	return c.BuildFiles(ctx, "switched", files)
}
