package container

import "io/fs"

// This file has the arguments and replies of the container's calls. Package rpc needs them exported.

const (
	// insideVariable tells raftsim that [Run] has started it.
	insideVariable = "RAFTSIM_IN_CONTAINER"
	// service changes with the protocol, so that a Linux build of another release is refused.
	service = "host2"
	// chunkSize bounds the reply to one read.
	chunkSize = 1 << 20
)

// Start is the command that the container runs. Its paths are the container's.
type Start struct {
	Args, Env []string
	Caller    Caller
	// TempDir is the host's temporary directory.
	TempDir string
	// Outputs has the absolute path of each output, and whether its directory exists on the host.
	Outputs map[string]bool
}

// Text is a write to stdout or stderr.
type Text struct {
	Stderr bool
	Data   []byte
}

// Chunk is the next part of a stream. Stream 0 is stdin, and the others are the output of docker commands.
type Chunk struct {
	Data []byte
	End  bool
}

// File is an output that the host already has, or an entry of one.
type File struct {
	// Name is relative to the output, and "." for the output itself.
	Name string
	Data []byte
	// Omitted is set if the file is too large to be copied.
	IsDir, Omitted bool
}

// Change updates one file of an output.
type Change struct {
	// Output is an absolute path. Name is relative to it, and "." if the output is itself the file.
	Output, Name string
	Mode         fs.FileMode
	// Data is a file's contents or a symbolic link's target.
	Data           []byte
	Append, Remove bool
}

// None stands for no argument, or no reply.
type None bool
