package serverfile

import (
	"path"
	"reflect"
	"strings"
	"time"

	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
)

// WorkloadHost names the host that runs the commands of workload.commands.
const WorkloadHost = "workload"

// Values of workload.ready.
const (
	ReadyCluster = "cluster"
	ReadySignal  = "signal"
)

const (
	maxParallel                  = 64
	minInterval, longestWorkload = 10 * time.Millisecond, 24 * time.Hour
)

// Workload describes executables that drive and check the cluster. The embedded Host is the one on which they run.
type Workload struct {
	Host
	Directory Text          `key:"commands" doc:"Directory of executables named first_*, parallel_driver_* and so on."`
	Template  Text          `key:"template" doc:"The only template to run, if there are several."`
	Ready     Text          `key:"ready" doc:"When the set-up is complete: cluster (it has a leader) or signal."`
	Parallel  int           `key:"parallel" doc:"The most parallel drivers that run at once. Default: 4."`
	Interval  time.Duration `key:"interval" doc:"Average time between rounds of drivers. Default: 2s."`
	Timeout   time.Duration `key:"timeout" doc:"Time that a command may need without faults. Default: 10m."`
}

// workload checks the key workload, and adds its host to the services.
func (v validator) workload(f *File) {
	w := f.Workload
	if w == nil {
		return
	}
	if w.Ready.Line > 0 {
		v.words("value of ready", []Text{w.Ready}, []string{ReadyCluster, ReadySignal})
	}
	if w.Parallel > maxParallel {
		v.errorf(w.Position, "workload.parallel must be at most %d", maxParallel)
	}
	if w.Interval != 0 && w.Interval < minInterval || max(w.Interval, w.Timeout) > longestWorkload {
		v.errorf(w.Position, "workload.interval must be at least %v, and it and workload.timeout at most 24h", minInterval)
	}
	host := w.Host
	host.Position = script.Position{}
	if w.Directory.Line == 0 && reflect.ValueOf(host).IsZero() {
		return // it only tunes the templates in the images of other hosts
	}
	if other := f.Services[WorkloadHost]; other != nil {
		v.errorf(other.Position, "the name %s belongs to the host of the key workload; choose another", WorkloadHost)
		return
	}
	if f.Services == nil {
		f.Services = map[string]*Host{}
	}
	w.Idle, f.Services[WorkloadHost] = true, &w.Host
}

// View is an entry of the key views: a directory of a node's host that another host sees at Path.
type View struct {
	Source    *Placement
	Dir, Path string
}

// View parses an entry of views, and reports whether it is valid.
func (l *Layout) View(entry Text) (View, bool) {
	parts := strings.Split(entry.Text, ":")
	if len(parts) != 3 || !path.IsAbs(parts[1]) || !path.IsAbs(parts[2]) {
		return View{}, false
	}
	v := View{l.Named(parts[0]), path.Clean(parts[1]), path.Clean(parts[2])}
	return v, v.Source != nil && v.Source.Node != raftdef.None && v.Path != "/"
}

func (v validator) views(l *Layout) {
	for _, p := range l.Descriptions() {
		for _, entry := range p.Views {
			if _, ok := l.View(entry); !ok {
				v.errorf(entry.Position, "expected a node's host, its directory and a path here, such as n1:/node:/mnt/n1")
			}
		}
	}
}
