// Package serverbench holds the workloads of `raftsim bench` that run real servers.
//
// Each runs server-faults.yaml with all default checks. The scenario and the programs in the servers directory are
// frozen, so that figures stay comparable between releases.
package serverbench

import (
	"context"
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"raftsim/internal/hosts/native"
	"raftsim/internal/hosts/server/project"
	"raftsim/internal/util/cputime"
	"raftsim/scenarios"
)

//go:embed server-faults.yaml
var scenario []byte

//go:embed servers
var servers embed.FS

const packages = "/usr/lib/python3/dist-packages/"

// Workload is one server.
type Workload struct {
	Name string
	// About is a one-line description.
	About string
	// runs is the number of seeds that are measured.
	runs uint64
	// program is that of a built-in server. The other servers have a directory, and need the listed files.
	program string
	needs   []string
	// install says how to get what the server needs.
	install string
}

// Workloads returns all workloads in display order.
func Workloads() []Workload {
	return []Workload{
		{Name: "etcd", About: "the etcd on PATH", runs: 5, program: "etcd", install: "apt-get install etcd-server"},
		{Name: "raftd", About: "the raftd on PATH", runs: 10, program: "raftd", install: "go install ./cmd/raftd"},
		{
			Name: "pysyncobj", About: "a store built on PySyncObj", runs: 3,
			needs: []string{packages + "pysyncobj"}, install: "apt-get install python3-pysyncobj",
		},
		{
			Name: "python-grpc", About: "a small Raft in Python with gRPC", runs: 2,
			needs:   []string{packages + "grpc", packages + "google/protobuf"},
			install: "apt-get install python3-grpcio python3-protobuf",
		},
		{
			Name: "zookeeper", About: "ZooKeeper, with a client in Python", runs: 1,
			needs:   []string{"/usr/bin/java", "/usr/share/java/zookeeper.jar", packages + "kazoo"},
			install: "apt-get install default-jre-headless libzookeeper-java python3-kazoo",
		},
	}
}

// Figures holds the measurements of one workload.
type Figures struct {
	Workload string `json:"workload"`
	// CPUSPerRun is the CPU time of raftsim and its guests together, in seconds.
	CPUSPerRun float64 `json:"cpu_s_per_run"`
	// GuestPercent is the part of that time which the guests spent in user mode.
	GuestPercent    float64 `json:"guest_percent"`
	VirtualSPerCPUS float64 `json:"virtual_s_per_cpu_s"`
	EventsPerRun    float64 `json:"events_per_run"`
}

// Missing returns the reason why the workload cannot run on this machine, or nil.
func (w Workload) Missing() error {
	if _, err := native.Probe(); err != nil {
		return err
	}
	programs, err := native.NewPrograms("")
	if err == nil && w.program != "" {
		_, err = programs.Resolve([]string{w.program})
	}
	for _, path := range w.needs {
		if err == nil {
			_, err = os.Stat(path)
		}
	}
	if err != nil {
		return fmt.Errorf("%s is not installed; try %s", w.Name, w.install)
	}
	return nil
}

// Run measures the workload, without its start-up check. That takes up to half a minute.
func (w Workload) Run(ctx context.Context) (f Figures, err error) {
	if err := w.Missing(); err != nil {
		return f, err
	}
	if w.program != "" {
		return w.measure(ctx, w.program)
	}
	dir, err := os.MkdirTemp("", "raftsim-bench")
	if err != nil {
		return f, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	if err := w.unpack(dir); err != nil {
		return f, err
	}
	return w.measure(ctx, filepath.Join(dir, "server.yaml"))
}

func (w Workload) unpack(dir string) error {
	source := "servers/" + w.Name
	files, err := servers.ReadDir(source)
	for _, file := range files {
		data, readErr := fs.ReadFile(servers, source+"/"+file.Name())
		err = errors.Join(err, readErr, os.WriteFile(filepath.Join(dir, file.Name()), data, 0o755))
	}
	return err
}

func (w Workload) measure(ctx context.Context, name string) (Figures, error) {
	file, err := scenarios.Parse("server-faults.yaml", scenario)
	if err != nil {
		return Figures{}, err
	}
	under, _, err := project.OpenContext(ctx, name)
	if err != nil {
		return Figures{}, err
	}
	var virtual, events float64
	own, guests := cputime.Used(), cputime.Children()
	for seed := uint64(1); seed <= w.runs; seed++ {
		r := file.Run(seed, scenarios.Options{Subject: under, Canceled: ctx.Err})
		if ctx.Err() != nil {
			return Figures{}, ctx.Err()
		}
		if r.Verdict != scenarios.Pass { // a run that ends early would look fast
			return Figures{}, fmt.Errorf("%s: %s", w.Name, r.Line())
		}
		virtual, events = virtual+file.Scenario.Duration.Seconds(), events+float64(r.Events)
	}
	after := cputime.Children()
	user := (after.User - guests.User).Seconds()
	total, runs := user+(after.System-guests.System+cputime.Used()-own).Seconds(), float64(w.runs)
	return Figures{w.Name, total / runs, 100 * user / total, virtual / total, events / runs}, nil
}
