package server

import (
	"debug/buildinfo"
	"runtime/debug"
	"slices"

	"raftsim/internal/model/library"
	"raftsim/internal/wire/record"
	"raftsim/raft/raftdef"
)

// recognizeLibrary returns the Raft library that the nodes embed, or nil.
func (s *server) recognizeLibrary() *library.Library {
	programs := []string{s.desc.programs.Main()}
	for _, p := range s.file.Layout.Descriptions() {
		if p.Root != nil && p.Node != raftdef.None {
			programs = append(programs, ProgramsOf(p)...)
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

// libraryNotes names a library whose version is known. Otherwise the line about the protocol already names it.
func libraryNotes(l *library.Library) []string {
	if l == nil || l.Version == "" {
		return nil
	}
	return []string{"library: " + l.String()}
}
