package source

import (
	"debug/buildinfo"
	"path"
	"slices"
	"strings"
)

// This file tells the user's source files from those of libraries and generators, by their paths.

// goOwner decides for a Go program. With -trimpath, a path starts with that of its package instead of a directory.
type goOwner struct {
	// roots holds the paths of the main module and of the modules that it replaces by directories.
	roots []string
	// goroot is the directory of the standard library's packages, or "" with -trimpath.
	goroot string
	// gopath is set for a build without modules, in which libraries lie beside the user's code.
	gopath bool
	// dir is the main package's directory, if such a build was made outside GOPATH.
	dir string
}

func newGoOwner(info *buildinfo.BuildInfo, goroot string) goOwner {
	o := goOwner{goroot: goroot}
	switch parts := strings.Split(info.Path, "/"); {
	case info.Main.Path != "":
		o.roots = []string{info.Main.Path}
	case parts[0] == "_":
		// A directory outside GOPATH has this prefix, as do the packages that it imports by relative paths.
		o.roots, o.gopath, o.dir = []string{"_"}, true, strings.TrimPrefix(info.Path, "_")
	case info.Path != "command-line-arguments" && info.Path != "":
		length := 1
		if slices.Contains([]string{"github.com", "gitlab.com", "bitbucket.org"}, parts[0]) {
			length = 3
		} else if strings.Contains(parts[0], ".") {
			length = 2
		}
		o.roots, o.gopath = []string{path.Join(parts[:min(length, len(parts))]...)}, true
	}
	for _, module := range info.Deps {
		// A program that was built from a list of files has its own module among the dependencies.
		if r := module.Replace; module.Version == "(devel)" || r != nil && (r.Version == "" || r.Version == "(devel)") {
			o.roots = append(o.roots, module.Path)
		}
	}
	return o
}

func (o *goOwner) owns(file string) bool {
	if !strings.HasSuffix(file, ".go") || isGenerated(file) {
		return false
	}
	if strings.Contains("/"+file, "/vendor/") || o.goroot != "" && strings.HasPrefix(file, o.goroot) {
		return false
	}
	for _, root := range o.roots {
		if strings.HasPrefix(file, root+"/") || strings.Contains("/"+file, "/"+root+"@") ||
			o.gopath && strings.Contains(file, "/src/"+root+"/") {
			return true
		}
	}
	if o.dir != "" && path.IsAbs(file) {
		// The binary does not record GOPATH, but its packages are below a src that does not contain the program.
		parent, _, inSrc := strings.Cut(file, "/src/")
		return !inSrc || strings.HasPrefix(file, o.dir+"/") || strings.HasPrefix(o.dir+"/", parent+"/src/")
	}
	return !o.gopath && (path.IsAbs(file) || strings.HasPrefix(file, "./")) && !strings.Contains(file, "@v")
}

var generatedSuffixes = []string{
	".pb.go", ".pb.gw.go", ".gen.go", "_gen.go", "_generated.go", ".connect.go", "_cgo_gotypes.go",
	".pb.cc", ".pb.h", ".pb-c.c", "_pb2.py", "_pb2_grpc.py",
}

func isGenerated(file string) bool {
	return slices.ContainsFunc(generatedSuffixes, func(suffix string) bool { return strings.HasSuffix(file, suffix) })
}

// libraryDirectories are where compilers, package managers and build systems keep the code of others.
var libraryDirectories = []string{
	"/usr/include/", "/usr/local/include/", "/usr/lib/", "/usr/local/lib/", "/nix/store/", "/include/c++/",
	"/sysdeps/", "/libgcc/", "/libstdc++-v3/", "/glibc-", "/musl-",
	"/rustc/", "/rust/deps/", "/.rustup/", "/cargo/registry/", "/.cargo/", "/cargo/git/",
	"/vendor/", "/third_party/", "/third-party/", "/_deps/", "/.conan", "/vcpkg",
	"/site-packages/", "/dist-packages/", "/lib/python3",
}

// isOwn decides for the languages other than Go. Assembly is left out, because the tracer itself executes some of it.
func isOwn(file string) bool {
	switch path.Ext(file) {
	case ".s", ".S", ".asm":
		return false
	}
	// Cargo's build scripts write to target/PROFILE/build/CRATE/out.
	generated := isGenerated(file) || strings.Contains(file, "/build/") && strings.HasSuffix(path.Dir(file), "/out")
	return file != "" && !generated && !strings.HasPrefix(path.Base(file), "<") &&
		!slices.ContainsFunc(libraryDirectories, func(dir string) bool { return strings.Contains(file, dir) })
}
