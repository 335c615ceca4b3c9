// Package abi describes the architectures on which native programs run: linux/amd64 and linux/arm64. A program must
// have the architecture of the raftsim binary.
package abi

import (
	"debug/elf"
	"runtime"
	"strings"
)

// Architecture holds the names of a CPU architecture.
type Architecture struct {
	// Name is Go's and Docker's name, and Uname the kernel's.
	Name, Uname string
	ELF         elf.Machine
}

var architectures = [...]Architecture{
	{Name: "amd64", Uname: "x86_64", ELF: elf.EM_X86_64},
	{Name: "arm64", Uname: "aarch64", ELF: elf.EM_AARCH64},
}

// Native returns the architecture of the programs that this binary can run. On other CPUs, where none can, it returns
// amd64.
func Native() Architecture {
	for _, a := range architectures {
		if a.Name == runtime.GOARCH {
			return a
		}
	}
	return architectures[0]
}

// Named returns the architecture with a name, and whether there is one.
func Named(name string) (Architecture, bool) {
	for _, a := range architectures {
		if a.Is(name) {
			return a, true
		}
	}
	return Architecture{}, false
}

// Is reports whether name is one of the architecture's names.
func (a Architecture) Is(name string) bool { return name == a.Name || name == a.Uname }

// Platform returns the value of Docker's --platform flag.
func (a Architecture) Platform() string { return "linux/" + a.Name }

// VersionSuffix ends the version of a native subject, so that traces and results record the architecture. It is empty
// for amd64, which earlier releases implied.
func (a Architecture) VersionSuffix() string {
	if a == architectures[0] {
		return ""
	}
	return " on " + a.Name
}

// OfVersion returns the architecture that the version of a native subject records.
func OfVersion(version string) Architecture {
	for _, a := range architectures[1:] {
		if strings.HasSuffix(version, a.VersionSuffix()) {
			return a
		}
	}
	return architectures[0]
}
