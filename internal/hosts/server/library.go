package server

import (
	"debug/buildinfo"
	"runtime/debug"
	"slices"

	"raftsim/internal/model/library"
	"raftsim/internal/wire/record"
	"raftsim/raft"
)

// recognizeLibrary returns the Raft library that the nodes embed, or nil.
func (s *server) recognizeLibrary() *library.Library {
	programs := []string{s.desc.programs.Main()}
	for _, p := range s.file.Layout.Descriptions() {
		if p.Root != nil && p.Node != raft.None {
			programs = append(programs, programsOf(p)...)
		}
	}
	var modules []*debug.Module
	for i, program := range programs {
		if slices.Index(programs, program) < i {
			continue
		}
		if info, err := buildinfo.ReadFile(program); err == nil { // only Go programs have this record
			modules = append(modules, info.Deps...)
		}
	}
	var protocol record.Protocol
	if p := s.found.Protocol; p != nil {
		protocol = p.Learned.Protocol()
	}
	return library.Recognize(modules, protocol)
}

// joinHint returns advice for nodes that link a Raft library and start in different ways, but have exchanged no Raft
// message. Otherwise it returns "".
func (u *trial) joinHint() string {
	if u.decoder == nil || u.file.Nodes == nil || u.undecoded() == nil {
		return ""
	}
	l := u.server.recognizeLibrary()
	if l == nil {
		return ""
	}
	return "\nno message of " + l.Name + " was seen, so the cluster may not have formed. If a node asks to join only " +
		"once, delay it until there is a leader, with depends_on and a healthcheck"
}

// libraryNotes names a library whose version is known. Otherwise the line about the protocol already names it.
func libraryNotes(l *library.Library) []string {
	if l == nil || l.Version == "" {
		return nil
	}
	return []string{"library: " + l.String()}
}
