package simtest

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"lightcone/internal/host/retest"
	"lightcone/internal/search"
	"lightcone/sim"
)

// Log is a destination for a library's logger:
//
//	log.SetOutput(simtest.Log)
//
// It discards the output of a search. When [Run] or [Hunt] reports a failure, the output of the minimized run goes to a file
// that the summary names, with the virtual time and the node on each line. Log is safe for parallel tests, and does not need
// [Main]. It keeps only what the run's own goroutine writes, so the logger must not buffer, and a sim.Script is left out.
var Log io.Writer = &logs

var logs logRouter

// logRouter passes each write to the run that the writing goroutine records, if any.
type logRouter struct {
	used      atomic.Bool
	recording atomic.Int64 // the number of runs; while it is 0, a write need not identify its goroutine
	runs      sync.Map     // *runLog, by goroutineID
}

func (r *logRouter) Write(p []byte) (int, error) {
	if !r.used.Load() { // a store for each line would make the cores contend
		r.used.Store(true)
	}
	retest.Logged(p)
	if r.recording.Load() > 0 {
		if run, ok := r.runs.Load(goroutineID()); ok {
			run.(*runLog).write(p)
		}
	}
	return len(p), nil
}

// goroutineID returns the number in the first line of a stack trace, such as "goroutine 7 [running]:".
func goroutineID() string {
	var header [40]byte
	n := runtime.Stack(header[:], false)
	return strings.Fields(string(header[:n]))[1]
}

// runLog is the output of one run. It observes the run to know who is writing.
type runLog struct {
	text    bytes.Buffer
	now     sim.Time
	writer  string // a node, or "-" between handlers
	midLine bool
}

// record collects the calling goroutine's output in a run of cfg, until stop is called. l may be nil.
func (l *runLog) record(cfg *sim.Config) (stop func()) {
	if l == nil {
		return func() {}
	}
	create := cfg.New
	cfg.New = func(id sim.NodeID) sim.Process { // New precedes the node's first event
		l.switchTo(id.String())
		return create(id)
	}
	cfg.Observers = append(slices.Clip(cfg.Observers), l)
	id := goroutineID()
	logs.runs.Store(id, l)
	logs.recording.Add(1)
	return func() {
		logs.recording.Add(-1)
		logs.runs.Delete(id)
	}
}

func (l *runLog) Observe(e *sim.Event) {
	l.now = e.Time
	if e.Kind.Handler() {
		l.switchTo(e.Node.String())
	}
}

func (l *runLog) Stepped(sim.View) { l.switchTo("-") }

func (l *runLog) switchTo(writer string) {
	if l.midLine {
		l.write([]byte("\n"))
	}
	l.writer = writer
}

func (l *runLog) write(p []byte) {
	for line := range bytes.Lines(p) {
		if !l.midLine {
			fmt.Fprintf(&l.text, "%14v  %-3s ", l.now, l.writer)
		}
		l.text.Write(line)
		l.midLine = !bytes.HasSuffix(line, []byte("\n"))
	}
}

// saveLog repeats a failed run, and writes its output next to its diagram. It returns the line that names the file, or no
// line if the run has no output.
func (s *swarm) saveLog(failed search.Run) []string {
	if !logs.used.Load() {
		return nil
	}
	a := attemptOf(failed.Outcome)
	output := &runLog{writer: "-"}
	_, err := s.execute(failed.Trial, watch{strict: a.strict, output: output, withoutCheck: true})
	if err != nil || output.text.Len() == 0 { // the line about the diagram has the error
		return nil
	}
	name := s.outputName(fmt.Sprint("seed-", a.res.Seed)) + ".log"
	if err := os.WriteFile(name, output.text.Bytes(), 0o644); err != nil {
		return []string{fmt.Sprint("log: not written: ", err)}
	}
	return []string{"log: " + name}
}
