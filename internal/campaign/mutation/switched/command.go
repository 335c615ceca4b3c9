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
	files, err := Files(c.Root, mutants)
	if err != nil {
		return "", err
	}
	files["internal/cli/mutant/raftsim_switch.go"] = fmt.Appendf(nil,
		"package mutant\nimport \"os\"\nfunc init() { Built = os.Getenv(%q) }\n", Variable)
	return c.BuildFiles(ctx, "switched", files)
}

// Files is like [Overlay] without a rewrite, and has slash-separated paths relative to root.
func Files(root string, mutants []*mutation.Mutant) (map[string][]byte, error) {
	overlay, err := Overlay(root, mutants, func(_ string, text []byte) ([]byte, error) { return text, nil })
	if err != nil {
		return nil, err
	}
	files := map[string][]byte{}
	for path, text := range overlay {
		relative, err := filepath.Rel(root, path)
		if err != nil {
			return nil, err
		}
		files[filepath.ToSlash(relative)] = text
	}
	return files, nil
}
