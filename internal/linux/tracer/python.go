//go:build linux && (amd64 || arm64)

package tracer

import (
	"encoding/binary"
	"os"

	"golang.org/x/sys/unix"

	"raftsim/internal/linux/source"
	"raftsim/internal/linux/tracer/inproc"
)

// pythonWatch connects a Python interpreter to its listener. Package source describes the script that reports lines.
type pythonWatch struct {
	listener source.Listener
	table    *source.Table
	// main is the address of a trap at which the process is made to call run, and to which that call returns. interrupted
	// holds the registers during the call.
	main, run   uint64
	interrupted *inproc.Registers
	// switchAddress is that of the byte that turns reports on.
	switchAddress uint64
	// sites maps a report to its site.
	sites map[string]int
}

// watchPython reports the interpreter to the process's observer, if a mapping of a file's code contains one.
func (t *Thread) watchPython(file *os.File, m codeMapping) {
	if t.observer == nil || t.python != nil {
		return
	}
	lines := &m.sites.lines
	lines.findInterpreter.Do(func() { lines.interpreter, lines.isInterpreter = source.FindInterpreter(file) })
	main, run := lines.interpreter.Main-m.offset, lines.interpreter.Run-m.offset
	if !lines.isInterpreter || main >= m.size || run >= m.size {
		return
	}
	table := &source.Table{Language: source.Python}
	if listener := t.observer(table, nil); listener != nil {
		t.python = &pythonWatch{
			listener: listener, table: table, main: m.address + main, run: m.address + run, sites: map[string]int{},
		}
		t.patch(t.python.main, trapCode)
	}
}

// startPythonTracing handles the trap at the interpreter's main function, and reports whether the thread is there.
func (t *Thread) startPythonTracing() bool {
	w, r := t.python, &t.regs
	if w == nil || w.main == 0 || r.IP != w.main {
		return false
	}
	if w.interrupted == nil {
		w.interrupted = new(*r)
		script := []byte(source.PythonTracer() + "\x00")
		r.SP = (r.SP - uint64(len(script))) &^ 15
		if t.Write(r.SP, script) && t.enterFunction(w.run, w.main, r.SP, 0) {
			t.setRegs(r)
			return true
		}
	}
	t.unpatch(w.main)
	*r, w.main = *w.interrupted, 0
	t.setRegs(r)
	return true
}

// switchPythonReports tells the script whether the listener wants lines.
func (t *Thread) switchPythonReports() {
	if w := t.python; w.switchAddress != 0 {
		t.Write(w.switchAddress, []byte{byte(min(w.listener.Round(), 1))})
	}
}

// answerPythonReport executes a call if it is a report of the script, and reports whether it was.
func (t *Thread) answerPythonReport(call uint64, args [6]uint64) bool {
	w := t.python
	if w == nil || call != unix.SYS_GETPRIORITY {
		return false
	}
	address := uint64(uint16(args[0]))<<32 | uint64(uint32(args[1]))
	switch uint32(args[0]) >> 16 {
	case source.PythonSwitch:
		w.switchAddress = address
		t.switchPythonReports()
	case source.PythonLine:
		t.reportPythonLine(address)
	default:
		return false
	}
	t.Return(1)
	return true
}

func (t *Thread) reportPythonLine(address uint64) {
	var length [2]byte
	if !t.Read(address, length[:]) {
		return
	}
	w, report := t.python, make([]byte, binary.LittleEndian.Uint16(length[:]))
	if !t.Read(address+uint64(len(length)), report) {
		return
	}
	site, ok := w.sites[string(report)]
	if !ok {
		if site, ok = w.table.AddPythonLine(string(report)); !ok {
			return
		}
		w.sites[string(report)] = site
	}
	w.listener.Hit(site, t.Context())
}
