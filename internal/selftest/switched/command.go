package switched

import (
	"bytes"
	"context"
	"fmt"
	"path/filepath"

	"raftsim/internal/campaign/mutation"
)

// EditVariable makes the mutant a user's own mistake: the command does not know its name, so it remembers failures and
// writes no mutant into files. The value is [Unedited] or [Edited].
const EditVariable = "RAFTSIM_SWITCHED_EDIT"

// Edited draws each election timeout from the other end of its range. That is harmless, and gives a seed another run.
const Unedited, Edited = "none", "timeouts"

const drawTimeout = `return env.Draw("election-timeout", n)`

func addEdit(_ string, text []byte) ([]byte, error) {
	const edited = `if _raftsimEdited { return n - 1 - env.Draw("election-timeout", n) }; `
	return bytes.Replace(text, []byte(drawTimeout), []byte(edited+drawTimeout), 1), nil
}

// Command returns the path of a cached raftsim with all built-in mutants of a checkout, and further ones. With
// [Variable] set, it behaves like the build that --mutant makes, except for its line numbers.
func Command(ctx context.Context, c *mutation.Checkout, further ...*mutation.Mutant) (string, error) {
	mutants, err := c.Shipped()
	if err != nil {
		return "", err
	}
	files, err := rewrittenFiles(c.Root, append(mutants, further...), addEdit)
	if err != nil {
		return "", err
	}
	files["internal/cli/mutant/raftsim_switch.go"] = fmt.Appendf(nil,
		"package mutant\nimport \"os\"\nfunc init() { Built = os.Getenv(%q); if os.Getenv(%q) != `` { Built = `` } }\n",
		Variable, EditVariable)
	files["raft/replica/raftsim_edit.go"] = fmt.Appendf(nil,
		"package replica\nimport \"os\"\nvar _raftsimEdited = os.Getenv(%q) == %q\n", EditVariable, Edited)
	return c.BuildFiles(ctx, "switched", files)
}

// Files is like [Overlay] without a rewrite, and has slash-separated paths relative to root.
func Files(root string, mutants []*mutation.Mutant) (map[string][]byte, error) {
	return rewrittenFiles(root, mutants, func(_ string, text []byte) ([]byte, error) { return text, nil })
}

func rewrittenFiles(root string, mutants []*mutation.Mutant, rewrite Rewrite) (map[string][]byte, error) {
	overlay, err := Overlay(root, mutants, rewrite)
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
