package full

import (
	"bytes"
	"debug/buildinfo"
	"os"
	"runtime/debug"
	"slices"
	"strings"

	"raftsim/internal/cli/console"
	"raftsim/internal/util/cmdline"
)

// This file writes the command that repeats a run of exec. A seed repeats only with the same binary, arguments and
// environment, so the command for a test must make the go command build it in the same way.

// execReplay returns the command that repeats the run of a program with a seed.
func execReplay(s console.Streams, args []string, seed uint64) string {
	run := cmdline.Command{Verb: "exec", Subject: s.SubjectFlags, Seeds: cmdline.Seed(seed)}
	dir, err := os.Getwd() // the go command runs a test in its package's directory
	if err != nil || !startedByGoTest(args) {
		run.Rest = cmdline.Join(args)
		return envPrefix() + s.ForUser(run)
	}
	build := readBuildInfo(args[0])
	words := []string{"go", "-C", cmdline.Quote(dir), "test", "-exec", cmdline.Quote(s.ForUser(run))}
	flags, rest := goTestFlags(args[1:])
	parent := readParentCommand()
	words = slices.Concat(words, buildFlags(build), parent.unrecordedFlags(build, dir), flags,
		testedSources(build, dir, parent))
	if len(rest) > 0 {
		words = append(words, "-args", cmdline.Join(rest))
	}
	return envPrefix() + goEnvPrefix() + strings.Join(words, " ")
}

// startedByGoTest reports whether a command line has the flag that go test always passes.
func startedByGoTest(args []string) bool { return slices.Contains(args, "-test.paniconexit0") }

// isGoTest reports whether a command line runs a Go test binary.
func isGoTest(args []string) bool {
	return startedByGoTest(args) || strings.HasSuffix(readBuildInfo(args[0]).Path, ".test")
}

// goEnvPrefix returns assignments for the variables that decide what the go command builds. The user may have set them
// for one command only.
func goEnvPrefix() string {
	var prefix string
	for _, name := range []string{
		"GOOS", "GOARCH", "GOAMD64", "GO111MODULE", "GOPATH", "GOWORK", "GOFLAGS", "GOEXPERIMENT", "GODEBUG", "CGO_ENABLED",
	} {
		value := os.Getenv(name)
		if value != "" && (name != "GOPATH" || os.Getenv("GO111MODULE") == "off" || os.Getenv("GO111MODULE") == "auto") {
			prefix += name + "=" + cmdline.Quote(value) + " "
		}
	}
	return prefix
}

// readBuildInfo returns what the go command has recorded in a program, which is nothing for any other file.
func readBuildInfo(program string) *debug.BuildInfo {
	if info, err := buildinfo.ReadFile(program); err == nil {
		return info
	}
	// Package buildinfo cannot read WebAssembly, which has the same record between two markers.
	const start = "\x30\x77\xaf\x0c\x92\x74\x08\x02\x41\xe1\xc1\x07\xe6\xd6\x18\xe6"
	const end = "\xf9\x32\x43\x31\x86\x18\x20\x72\x00\x82\x42\x10\x41\x16\xd8\xf2"
	data, err := os.ReadFile(program)
	if err != nil || isNative(program) {
		return &debug.BuildInfo{}
	}
	_, data, _ = bytes.Cut(data, []byte(start+"path\t"))
	record, _, found := bytes.Cut(data, []byte(end))
	if !found {
		return &debug.BuildInfo{}
	}
	info, err := debug.ParseBuildInfo("path\t" + string(record))
	if err != nil {
		return &debug.BuildInfo{}
	}
	return info
}

// buildFlags returns the flags with which a program was built, apart from those in GOFLAGS.
func buildFlags(build *debug.BuildInfo) (flags []string) {
	inherited := strings.Fields(os.Getenv("GOFLAGS"))
	for _, setting := range build.Settings {
		flag := setting.Key
		switch flag {
		case "-asmflags", "-gcflags", "-ldflags", "-tags":
			flag += "=" + cmdline.Quote(setting.Value)
		case "-cover", "-race", "-trimpath":
		default:
			continue
		}
		if !slices.Contains(inherited, flag) {
			flags = append(flags, flag)
		}
	}
	return flags
}

// goTestFlags turns the arguments of a test binary back into flags of go test, and the arguments after -args.
func goTestFlags(args []string) (flags, rest []string) {
	for _, arg := range args {
		flag, isTest := strings.CutPrefix(arg, "-test.")
		switch name, value, hasValue := strings.Cut(flag, "="); {
		case !isTest:
			rest = append(rest, arg)
		case flag == "timeout=10m0s", slices.Contains([]string{"paniconexit0", "testlogfile", coverDir, "outputdir"}, name):
			// go test adds these itself
		case name == "coverprofile":
			flags = append(flags, "-coverprofile="+os.DevNull)
		case flag == "v=true":
			flags = append(flags, "-v")
		case flag == "v=test2json":
			flags = append(flags, "-json")
		case hasValue:
			flags = append(flags, "-"+name+"="+cmdline.Quote(value))
		default:
			flags = append(flags, "-"+name)
		}
	}
	return flags, rest
}

// testedSources returns the arguments with which go test, in dir, builds the same package. A list of files makes
// another binary than their directory does.
func testedSources(build *debug.BuildInfo, dir string, parent parentCommand) []string {
	if strings.TrimSuffix(build.Path, ".test") != "command-line-arguments" {
		return []string{"."}
	}
	if files := parent.sources(dir); len(files) > 0 {
		return []string{cmdline.Join(files)}
	}
	return []string{cmdline.Quote(dir) + "/*.go"}
}
