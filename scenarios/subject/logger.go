package subject

import "fmt"

// Logger adapts a node's log to the leveled methods of common logging libraries. It skips formatting when logging is
// off and drops debug lines. Fatal methods panic, which fails the run.
type Logger struct{ node *node }

// Logger returns the node's log for a core that wants a logger with levels.
func (h *Host) Logger() *Logger { return &Logger{h.node} }

func (l *Logger) print(v []any) {
	if l.node.env.Logging() {
		l.node.env.Log(fmt.Sprint(v...))
	}
}

func (l *Logger) printf(format string, v []any) {
	if l.node.env.Logging() {
		l.node.env.Log(fmt.Sprintf(format, v...))
	}
}

func (l *Logger) Debug(...any)                     {}
func (l *Logger) Debugf(string, ...any)            {}
func (l *Logger) Info(v ...any)                    { l.print(v) }
func (l *Logger) Infof(format string, v ...any)    { l.printf(format, v) }
func (l *Logger) Warning(v ...any)                 { l.print(v) }
func (l *Logger) Warningf(format string, v ...any) { l.printf(format, v) }
func (l *Logger) Error(v ...any)                   { l.print(v) }
func (l *Logger) Errorf(format string, v ...any)   { l.printf(format, v) }
func (l *Logger) Fatal(v ...any)                   { panic(fmt.Sprint(v...)) }
func (l *Logger) Fatalf(format string, v ...any)   { panic(fmt.Sprintf(format, v...)) }
func (l *Logger) Panic(v ...any)                   { panic(fmt.Sprint(v...)) }
func (l *Logger) Panicf(format string, v ...any)   { panic(fmt.Sprintf(format, v...)) }
