package wasi

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"runtime"
	"slices"
	"strings"

	"github.com/tetratelabs/wazero"
	"github.com/tetratelabs/wazero/api"
	"github.com/tetratelabs/wazero/experimental"

	"raftsim/internal/hosts/wasi/meter"
	"raftsim/internal/util/cachedir"
	"raftsim/internal/util/pages"
)

// Program is a compiled program. Any number of goroutines may run it at the same time.
type Program struct {
	// Sum is the checksum of the file, in hexadecimal digits.
	Sum       string
	runtime   wazero.Runtime
	module    wazero.CompiledModule
	memory    uint64
	renewable bool
	builtByGo bool
	machines  machines
}

// MaxFile is how large a program may be, in bytes.
const MaxFile = 1 << 30

// Open compiles the program in a file; memory is as for [Compile].
func Open(path string, memory uint64) (*Program, error) {
	info, err := os.Stat(path)
	switch {
	case err != nil:
		return nil, err
	case info.IsDir():
		return nil, fmt.Errorf("%s is a directory; pass the file that `go build -o` wrote", path)
	case info.Size() > MaxFile:
		return nil, fmt.Errorf("%s exceeds the size limit of %d MiB", path, MaxFile>>20)
	}
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer func() { _ = file.Close() }()
	code := bytes.NewBuffer(room(info.Size() + bytes.MinRead))
	if _, err := code.ReadFrom(file); err != nil {
		return nil, err
	}
	p, err := Compile(code.Bytes(), memory)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return p, nil
}

// Compile compiles a program with a per-instance memory limit in bytes. Machine code is cached in the user's cache
// directory.
func Compile(code []byte, memory uint64) (*Program, error) {
	if err := recognize(code); err != nil {
		return nil, err
	}
	counted, renewable, err := meter.Add(room(int64(len(code)+len(code)/4)), code)
	if err != nil {
		return nil, compileError(err)
	}
	ctx := experimental.WithCompilationWorkers(context.Background(), runtime.GOMAXPROCS(0))
	config := wazero.NewRuntimeConfig().WithCoreFeatures(features)
	if cache := cache(); cache != nil {
		config = config.WithCompilationCache(cache)
	}
	r := wazero.NewRuntimeWithConfig(ctx, config)
	if err := export(ctx, r); err != nil {
		return nil, err
	}
	module, err := r.CompileModule(ctx, counted)
	if err != nil {
		_ = r.Close(ctx)
		return nil, compileError(err)
	}
	if err := check(module, memory); err != nil {
		_ = r.Close(ctx)
		return nil, err
	}
	sum := sha256.Sum256(code)
	return &Program{
		Sum: hex.EncodeToString(sum[:]), runtime: r, module: module, memory: memory, renewable: renewable,
		builtByGo: bytes.Contains(code, []byte(goProducer)),
	}, nil
}

// goProducer is the entry that Go's linker writes to the producers section, also in stripped builds.
const goProducer = "\x0cprocessed-by\x01\x0eGo cmd/compile"

const features = api.CoreFeaturesV2 | experimental.CoreFeaturesTailCall | experimental.CoreFeaturesExtendedConst

func compileError(err error) error {
	if text := err.Error(); strings.Contains(text, "threads") || strings.Contains(text, "atomic") {
		return errors.New(noThreads)
	}
	return fmt.Errorf("invalid or unsupported WebAssembly: %w", err)
}

// room returns room for so many bytes, which will nearly all be written. To fill it in page by page takes longer than to write it, on some machines.
func room(size int64) []byte {
	p := make([]byte, size)
	pages.Large(p)
	return p[:0]
}

// cache is where compiled code is kept; nil when there is no place for it, which costs only time.
func cache() wazero.CompilationCache {
	dir, err := cachedir.Path("wasm")
	if err != nil {
		return nil
	}
	c, err := wazero.NewCompilationCacheWithDir(dir)
	if err != nil {
		return nil
	}
	return c
}

const howToBuild = "build it with GOOS=wasip1 GOARCH=wasm go build, or another compiler's target for WASI preview 1 (wasm32-wasip1)"

// recognize says what a file is that is no program.
func recognize(code []byte) error {
	switch head := string(code[:min(len(code), 8)]); {
	case head == "\x00asm\x01\x00\x00\x00":
		return nil
	case strings.HasPrefix(head, "\x00asm\x0d\x00\x01\x00"):
		return errors.New("a WebAssembly component, for WASI preview 2; " + howToBuild)
	case strings.HasPrefix(head, "\x00asm"):
		return errors.New("WebAssembly of an unknown version; " + howToBuild)
	case head == "":
		return errors.New("an empty file; " + howToBuild)
	case strings.HasPrefix(head, "MZ"), strings.HasPrefix(head, "\xcf\xfa\xed\xfe"):
		return errors.New("a native executable for Windows or macOS; build it for Linux (GOOS=linux), or " + howToBuild)
	case strings.HasPrefix(head, "\x7fELF"):
		return errors.New("a native executable, not WebAssembly; " + howToBuild)
	}
	return errors.New("not WebAssembly; " + howToBuild)
}

// check says why a module cannot be run.
func check(module wazero.CompiledModule, memory uint64) error {
	var unknown []string
	for _, f := range module.ImportedFunctions() {
		from, name, _ := f.Import()
		switch {
		case from == "gojs" || from == "go":
			return errors.New("built for a browser (GOOS=js); " + howToBuild)
		case name == "thread-spawn":
			return errors.New(noThreads)
		case from == "wasi_unstable":
			return errors.New("built for wasi_unstable; " + howToBuild)
		case from != namespace || calls[name].run == nil:
			unknown = append(unknown, from+"."+name)
		case !slices.Equal(f.ParamTypes(), calls[name].params) || !slices.Equal(f.ResultTypes(), calls[name].results()):
			return fmt.Errorf("import %s does not match its WASI preview 1 signature", name)
		}
	}
	if len(unknown) > 0 {
		more := ""
		if n := len(unknown) - 3; n > 0 {
			unknown, more = unknown[:3], fmt.Sprintf(" and %d more", n)
		}
		return fmt.Errorf("needs functions that WASI preview 1 does not have: %s%s; %s", strings.Join(unknown, ", "), more, howToBuild)
	}
	for _, m := range module.ImportedMemories() {
		from, name, _ := m.Import()
		return fmt.Errorf("imports the memory %s.%s; build it without threads and without --import-memory", from, name)
	}
	if f := module.ExportedFunctions()["_start"]; f == nil || len(f.ParamTypes())+len(f.ResultTypes()) > 0 {
		return errors.New("a library without _start; for Go, build package main without -buildmode=c-shared")
	}
	m := module.ExportedMemories()["memory"]
	if m == nil {
		return errors.New("does not export its memory, which WASI requires")
	}
	if need := uint64(m.Min()) << 16; need > memory {
		return fmt.Errorf("needs %d MiB of initial memory; the limit is %d MiB", need>>20, memory>>20)
	}
	return nil
}

// Close releases the compiled program. No instance may be running.
func (p *Program) Close() error { return p.runtime.Close(context.Background()) }

var (
	i32 = api.ValueTypeI32
	i64 = api.ValueTypeI64
)
