package preempt

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// rewriteCompile returns compiler arguments that name instrumented copies of the source files. The copies are in the
// package's work directory, which the go command removes.
func rewriteCompile(args []string, goos string) ([]string, error) {
	importPath, output := flagValue(args, "-p"), flagValue(args, "-o")
	standard, patch := slices.Contains(args, "-std"), patchFor(importPath, goos)
	if output == "" || standard && patch == nil {
		return args, nil
	}
	var files []*source
	position := map[*source]int{}
	for i := len(args) - 1; i >= 0 && strings.HasSuffix(args[i], ".go"); i-- {
		if strings.HasPrefix(filepath.Base(args[i]), "_cgo_") {
			continue
		}
		path, err := filepath.Abs(args[i])
		if err != nil {
			return nil, err
		}
		text, err := os.ReadFile(path)
		if err != nil {
			return nil, err
		}
		file, err := parseSource(path, text)
		if err != nil {
			return nil, err
		}
		files, position[file] = append(files, file), i
	}
	if len(files) == 0 {
		return nil, fmt.Errorf("package %s: no source files among the compiler's arguments", importPath)
	}
	contents := map[int][]byte{} // by position in args
	args = slices.Clone(args)
	addFile := func(text string) {
		contents[len(args)] = []byte(text)
		args = append(args, "")
	}
	if importPath != "runtime" {
		addFile(declarations(files[0].syntax.Name.Name))
	}
	if standard {
		if err := patch.apply(files); err != nil {
			return nil, fmt.Errorf("package %s: %w", importPath, err)
		}
		if patch.file != "" {
			addFile(patch.file)
		}
	}
	for _, file := range files {
		if !standard {
			instrument(file)
		}
		if len(file.insertions) > 0 {
			contents[position[file]] = file.render()
		}
	}
	// determinism: each index has its own file
	for i, text := range contents {
		// Numbering from the end keeps the names, and so the binary, independent of the number of flags.
		args[i] = filepath.Join(filepath.Dir(output), fmt.Sprintf("raftsim_%d.go", len(args)-i))
		if err := os.WriteFile(args[i], text, 0o666); err != nil {
			return nil, err
		}
	}
	return args, nil
}

func flagValue(args []string, name string) string {
	if i := slices.Index(args, name); i >= 0 && i+1 < len(args) {
		return args[i+1]
	}
	return ""
}
