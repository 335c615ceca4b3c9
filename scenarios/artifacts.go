package scenarios

import (
	"bufio"
	"fmt"
	"path/filepath"
	"time"

	"raftsim/internal/engine/verdict"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// Names of the files that [File.WriteArtifacts] creates.
const (
	TraceFile   = "trace.txt"
	ReportFile  = "run.html"
	HistoryFile = verdict.HistoryFile
	PictureFile = verdict.PictureFile
)

// WriteArtifacts replays a run and writes its trace ([TraceFile]), its HTML report ([ReportFile]) and the files of
// [Result.WriteHistory] to an existing directory. It returns their paths.
func (f File) WriteArtifacts(folder string, seed uint64, o Options) (paths []string, err error) {
	var res Result
	path := filepath.Join(folder, TraceFile)
	err = verdict.FillFile(path, func(w *bufio.Writer) error {
		fmt.Fprint(w, f.TraceHeadOf(seed, o, "go test"))
		o.Trace = func(e *sim.Event) { fmt.Fprintln(w, TraceLine(e)) }
		o.Log = func(_ time.Duration, id raftdef.NodeID, line string) { fmt.Fprintf(w, "    %s\n", line) }
		res = f.Run(seed, o)
		fmt.Fprintln(w, TraceEnd(&res))
		if len(res.Nodes) > 0 {
			fmt.Fprintf(w, "%s, concerns %v\n", res.Line(), res.Nodes)
		} else {
			fmt.Fprintln(w, res.Line())
		}
		if res.Stack != "" {
			fmt.Fprintln(w, res.Stack)
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	paths = []string{path}
	if res.Verdict != Error {
		path = filepath.Join(folder, ReportFile)
		err = verdict.FillFile(path, func(w *bufio.Writer) error {
			var commands []ReportCommand
			if line := res.Replay(); line != "" {
				commands = append(commands, ReportCommand{Does: "replay this run", Line: line})
			}
			return f.Again(&res, o).WriteReport(w, commands...)
		})
		if err != nil {
			return paths, err
		}
		paths = append(paths, path)
	}
	more, err := res.WriteHistory(folder)
	return append(paths, more...), err
}
