package wasi

import (
	"context"
	"maps"
	"slices"

	"github.com/tetratelabs/wazero"
	"github.com/tetratelabs/wazero/api"
)

// namespace is what WASI preview 1 calls itself.
const namespace = "wasi_snapshot_preview1"

// call is a function of WASI: the types of its parameters, and what it does.
type call struct {
	params []api.ValueType
	run    func(i *instance, a []uint64) Errno
	// silent functions return nothing.
	silent bool
}

func (c call) results() []api.ValueType {
	if c.silent {
		return nil
	}
	return []api.ValueType{i32}
}

func params(t ...api.ValueType) []api.ValueType { return t }

// calls are all functions of WASI preview 1, and one extension.
var calls map[string]call

func init() {
	calls = map[string]call{
		"args_get":                {params(i32, i32), (*instance).argsGet, false},
		"args_sizes_get":          {params(i32, i32), (*instance).argsSizesGet, false},
		"environ_get":             {params(i32, i32), (*instance).environGet, false},
		"environ_sizes_get":       {params(i32, i32), (*instance).environSizesGet, false},
		"clock_res_get":           {params(i32, i32), (*instance).clockResGet, false},
		"clock_time_get":          {params(i32, i64, i32), (*instance).clockTimeGet, false},
		"random_get":              {params(i32, i32), (*instance).randomGet, false},
		"poll_oneoff":             {params(i32, i32, i32, i32), (*instance).pollOneoff, false},
		"sched_yield":             {params(), nothing, false},
		"proc_exit":               {params(i32), procExit, true},
		"proc_raise":              {params(i32), notSupported, false},
		"sock_accept":             {params(i32, i32, i32), notSupported, false},
		"sock_recv":               {params(i32, i32, i32, i32, i32, i32), notSupported, false},
		"sock_send":               {params(i32, i32, i32, i32, i32), notSupported, false},
		"sock_shutdown":           {params(i32, i32), notSupported, false},
		"fd_advise":               {params(i32, i64, i64, i32), nothing, false},
		"fd_allocate":             {params(i32, i64, i64), (*instance).fdAllocate, false},
		"fd_close":                {params(i32), (*instance).fdClose, false},
		"fd_datasync":             {params(i32), (*instance).fdSync, false},
		"fd_fdstat_get":           {params(i32, i32), (*instance).fdStatGet, false},
		"fd_fdstat_set_flags":     {params(i32, i32), (*instance).fdStatSetFlags, false},
		"fd_fdstat_set_rights":    {params(i32, i64, i64), nothing, false},
		"fd_filestat_get":         {params(i32, i32), (*instance).fdFilestatGet, false},
		"fd_filestat_set_size":    {params(i32, i64), (*instance).fdFilestatSetSize, false},
		"fd_filestat_set_times":   {params(i32, i64, i64, i32), (*instance).fdFilestatSetTimes, false},
		"fd_pread":                {params(i32, i32, i32, i64, i32), (*instance).fdPread, false},
		"fd_prestat_get":          {params(i32, i32), (*instance).fdPrestatGet, false},
		"fd_prestat_dir_name":     {params(i32, i32, i32), (*instance).fdPrestatDirName, false},
		"fd_pwrite":               {params(i32, i32, i32, i64, i32), (*instance).fdPwrite, false},
		"fd_read":                 {params(i32, i32, i32, i32), (*instance).fdRead, false},
		"fd_readdir":              {params(i32, i32, i32, i64, i32), (*instance).fdReaddir, false},
		"fd_renumber":             {params(i32, i32), (*instance).fdRenumber, false},
		"fd_seek":                 {params(i32, i64, i32, i32), (*instance).fdSeek, false},
		"fd_sync":                 {params(i32), (*instance).fdSync, false},
		"fd_tell":                 {params(i32, i32), (*instance).fdTell, false},
		"fd_write":                {params(i32, i32, i32, i32), (*instance).fdWrite, false},
		"path_create_directory":   {params(i32, i32, i32), (*instance).pathCreateDirectory, false},
		"path_filestat_get":       {params(i32, i32, i32, i32, i32), (*instance).pathFilestatGet, false},
		"path_filestat_set_times": {params(i32, i32, i32, i32, i64, i64, i32), (*instance).pathFilestatSetTimes, false},
		"path_link":               {params(i32, i32, i32, i32, i32, i32, i32), (*instance).pathLink, false},
		"path_open":               {params(i32, i32, i32, i32, i32, i64, i64, i32, i32), (*instance).pathOpen, false},
		"path_readlink":           {params(i32, i32, i32, i32, i32, i32), (*instance).pathReadlink, false},
		"path_remove_directory":   {params(i32, i32, i32), (*instance).pathRemoveDirectory, false},
		"path_rename":             {params(i32, i32, i32, i32, i32, i32), (*instance).pathRename, false},
		"path_symlink":            {params(i32, i32, i32, i32, i32), (*instance).pathSymlink, false},
		"path_unlink_file":        {params(i32, i32, i32), (*instance).pathUnlinkFile, false},
		"raftsim_poll_sync":       {params(i32, i64), (*instance).pollSync, false},
	}
}

// export makes the functions known to a runtime.
func export(ctx context.Context, r wazero.Runtime) error {
	b := r.NewHostModuleBuilder(namespace)
	for _, name := range slices.Sorted(maps.Keys(calls)) {
		c := calls[name]
		f := func(ctx context.Context, _ api.Module, stack []uint64) {
			i := ctx.Value(instanceKey{}).(*instance)
			i.passes()
			e := c.run(i, stack)
			if !c.silent {
				stack[0] = uint64(e)
			}
		}
		b.NewFunctionBuilder().WithGoModuleFunction(api.GoModuleFunc(f), c.params, c.results()).Export(name)
	}
	_, err := b.Instantiate(ctx)
	return err
}

func nothing(*instance, []uint64) Errno { return Success }

func notSupported(*instance, []uint64) Errno { return NotSupported }

// ---- the program's memory, at the addresses that it gives ----

// at returns n bytes of memory, nil when the program has none there.
func (i *instance) at(address uint64, n uint32) []byte {
	p, _ := i.memory.Read(uint32(address), n)
	return p
}

func (i *instance) put32(address uint64, v uint32) Errno {
	if !i.memory.WriteUint32Le(uint32(address), v) {
		return Fault
	}
	return Success
}

func (i *instance) put64(address uint64, v uint64) Errno {
	if !i.memory.WriteUint64Le(uint32(address), v) {
		return Fault
	}
	return Success
}

// text returns a copy of a string of the program's.
func (i *instance) text(address, n uint64) (string, Errno) {
	p, ok := i.memory.Read(uint32(address), uint32(n))
	if !ok {
		return "", Fault
	}
	return string(p), Success
}
