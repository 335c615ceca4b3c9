package source

import (
	"debug/elf"
	"errors"
	"fmt"
)

// ErrRuntime is wrapped by the reason why a language's runtime has no table. Its own lines are not the user's.
var ErrRuntime = errors.New("for which raftsim shows only the frames of an uncaught exception")

// checkRuntime returns an error if a program is the launcher of the JVM or Node.js.
func checkRuntime(image *elf.File) error {
	symbols, err := image.DynamicSymbols()
	if err != nil {
		return nil //nolint:nilerr // a static program is neither
	}
	for _, symbol := range symbols {
		switch symbol.Name {
		case "JLI_Launch":
			return fmt.Errorf("runs Java, %w", ErrRuntime)
		case "_ZN4node5StartEiPPc":
			return fmt.Errorf("runs JavaScript, %w", ErrRuntime)
		}
	}
	return nil
}
