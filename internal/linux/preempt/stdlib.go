package preempt

import (
	_ "embed" // for the guest files
	"fmt"
	"go/ast"
	"maps"
	"slices"
	"strings"
)

var (
	//go:embed _guest/runtime.go
	guestRuntime string
	//go:embed _guest/fsync.go
	guestFsync string
)

// patch is the change to one package of the standard library.
type patch struct {
	// prologues maps "Func" or "Type.Method" to a statement that runs first.
	prologues map[string]string
	// file is an additional source file, if any.
	file string
}

func (p *patch) add(statement string, functions ...string) {
	for _, name := range functions {
		p.prologues[name] = statement
	}
}

// patchFor returns nil for a package that stays unchanged.
func patchFor(importPath, goos string) *patch {
	p := &patch{prologues: map[string]string{}}
	switch importPath {
	case "runtime":
		p.file = guestRuntime
		p.add("raftsimShuffle(pp);", "runqget")
		p.add("raftsimPointAt(sys.GetCallerPC());",
			"chansend1", "chanrecv1", "chanrecv2", "closechan", "selectnbsend", "selectnbrecv", "selectgo")
	case "sync":
		p.add(point, "Mutex.Lock", "RWMutex.RLock", "Cond.Wait")
	case "sync/atomic":
		for _, t := range []string{"Bool", "Int32", "Int64", "Uint32", "Uint64", "Uintptr", "Pointer", "Value"} {
			p.add(point, t+".Load", t+".Store", t+".Swap", t+".CompareAndSwap")
		}
		for _, t := range []string{"Int32", "Int64", "Uint32", "Uint64", "Uintptr"} {
			p.add(point, t+".Add", t+".And", t+".Or")
		}
		p.file = "package atomic\nimport \"unsafe\"\n" + strings.Join(slices.Sorted(maps.Values(atomicWrappers)), "\n")
	case "internal/poll":
		p.add(point, "FD.Read", "FD.Write", "FD.Pread", "FD.Pwrite", "FD.Fsync", "FD.Accept", "FD.Close")
	case "syscall":
		if goos != "wasip1" {
			return nil
		}
		p.file = guestFsync
		p.add("return raftsimFsync(fd);", "Fsync")
	case "testing":
		p.add("if t.level == 1 {"+startEpoch+"};", "tRunner")
	default:
		return nil
	}
	return p
}

// apply fails if a function is missing, so that an unfamiliar library is never instrumented in part.
func (p *patch) apply(files []*source) error {
	missing := maps.Clone(p.prologues)
	for _, file := range files {
		for _, decl := range file.syntax.Decls {
			if f, ok := decl.(*ast.FuncDecl); ok && f.Body != nil && missing[funcName(f)] != "" {
				file.prepend(f.Body, missing[funcName(f)])
				delete(missing, funcName(f))
			}
		}
	}
	if len(missing) > 0 {
		return fmt.Errorf("cannot find %s; use an unmodified Go release",
			strings.Join(slices.Sorted(maps.Keys(missing)), ", "))
	}
	return nil
}

func funcName(f *ast.FuncDecl) string {
	if f.Recv.NumFields() > 0 {
		for node := range ast.Preorder(f.Recv.List[0].Type) {
			if receiver, ok := node.(*ast.Ident); ok {
				return receiver.Name + "." + f.Name.Name
			}
		}
	}
	return f.Name.Name
}

const wrapperPrefix = "Raftsim"

// atomicWrappers maps each function of sync/atomic to the source of a wrapper with a preemption point. The functions
// cannot be patched, because the compiler replaces calls to them with machine instructions.
var atomicWrappers = func() map[string]string {
	wrappers := map[string]string{}
	for _, suffix := range []string{"Int32", "Int64", "Uint32", "Uint64", "Uintptr", "Pointer"} {
		const update = "(p *$T, v $T) $T { $P return $F(p, v) }"
		templates := map[string]string{
			"Load":           "(p *$T) $T { $P return $F(p) }",
			"Store":          "(p *$T, v $T) { $P $F(p, v) }",
			"CompareAndSwap": "(p *$T, old, v $T) bool { $P return $F(p, old, v) }",
			"Swap":           update,
		}
		operand := "unsafe.Pointer"
		if suffix != "Pointer" {
			operand = strings.ToLower(suffix)
			templates["Add"], templates["And"], templates["Or"] = update, update, update
		}
		// determinism: each operation has its own key
		for op, template := range templates {
			expand := strings.NewReplacer("$T", operand, "$P", point, "$F", op+suffix)
			wrappers[op+suffix] = "func " + wrapperPrefix + op + suffix + expand.Replace(template)
		}
	}
	return wrappers
}()
