package clustertest

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"lightcone/internal/host/kernel"
	"lightcone/internal/host/program"
	"lightcone/internal/host/stack"
	"lightcone/sim"
)

// logs holds what the nodes have written to standard output and standard error.
type logs struct {
	lines []logLine
	size  int
	fresh bool // there is new output, which may be that of t.Error
}

type logLine struct {
	time   sim.Time
	node   sim.NodeID
	text   []byte // ends with a newline once the line is complete
	remark bool   // the simulator has written it
	hit    bool   // the kernel has written it, to report a failpoint and its stack
}

const (
	maxLog   = 64 << 20 // bytes; beyond this, the older half is dropped
	lastLogs = 10       // lines in a failure report
)

// log records a node's output.
func (s *simulation) log(node sim.NodeID, now sim.Time, text []byte) {
	l := &s.logs
	l.fresh = true
	if from, ok := s.machine.Handler(); ok && s.cluster.nodes[node].program != nil {
		s.reports.Read(from, text)
		text = program.WithoutSDK(text)
	} else if _, after, found := bytes.Cut(text, []byte(program.HandlerPanic)); found {
		s.failOnNode(program.HandlerPanicked(node, after))
	}
	hit := bytes.HasPrefix(text, []byte(kernel.HitPrefix))
	for line := range bytes.Lines(text) {
		if n := len(l.lines) - 1; n >= 0 && l.lines[n].node == node && !bytes.HasSuffix(l.lines[n].text, []byte("\n")) {
			l.lines[n].text = append(l.lines[n].text, line...)
		} else {
			l.lines = append(l.lines, logLine{time: now, node: node, text: slices.Clip(line), hit: hit})
		}
		if s.job.Verbose && bytes.HasSuffix(line, []byte("\n")) {
			s.send(message{Event: s.formatLog(l.lines[len(l.lines)-1])})
		}
	}
	if l.size += len(text); l.size > maxLog {
		l.lines, l.size = slices.Clone(l.lines[len(l.lines)/2:]), l.size/2
	}
}

// logAt adds a line about an earlier time to the log, ahead of the other nodes' reactions at that time.
func (s *simulation) logAt(at sim.Time, node sim.NodeID, text string) {
	l, line := &s.logs, logLine{time: at, node: node, text: []byte(text + "\n"), remark: true}
	i := len(l.lines)
	for i > 0 && (l.lines[i-1].time > at || l.lines[i-1].time == at && l.lines[i-1].node != node) {
		i--
	}
	l.lines, l.size = slices.Insert(l.lines, i, line), l.size+len(line.text)
	if s.job.Verbose {
		s.send(message{Event: s.formatLog(line)})
	}
}

func (s *simulation) formatLog(l logLine) string {
	return fmt.Sprintf("%11.6fs %s | %s", time.Duration(l.time).Seconds(), s.names[l.node], bytes.TrimRight(l.text, "\n"))
}

// observers returns the observers that the job needs.
func (s *simulation) observers() []sim.Observer {
	s.watcher = &faultWatcher{s: s, crashes: map[sim.NodeID]crash{}}
	list := []sim.Observer{s.watcher}
	s.timeline = &timeline{s: s}
	if s.job.ListTimes || s.job.Critical != nil {
		list = append(list, s.timeline)
	}
	if s.job.Files != "" {
		s.recording = newRecording(s)
		list = append(list, s.recording)
	}
	if s.job.Verbose {
		list = append(list, sim.ObserverFunc(func(e *sim.Event) {
			if e = kernel.Presented(e); e != nil {
				s.send(message{Event: fmt.Sprintf("%11.6fs %s", time.Duration(e.Time).Seconds(), s.sentence(e))})
			}
		}))
	}
	return list
}

func (s *simulation) endOfLog() (lines []string) {
	for _, l := range s.logs.lines[max(len(s.logs.lines)-lastLogs, 0):] {
		lines = append(lines, s.formatLog(l))
	}
	return lines
}

// explain adds the stacks and the end of the log to the outcome of a failed run, and writes the run's files.
func (s *simulation) explain(o *outcome) {
	all := s.goroutines()
	o.Stacks = s.stacksThatMatter(all)
	o.Sightings = s.sightings()
	o.Log = s.endOfLog()
	if s.job.Files == "" {
		return
	}
	if err := s.writeFiles(all); err != nil {
		o.Log = append(o.Log, fmt.Sprint("cannot write the files of this failure: ", err))
	} else {
		o.Written = true
	}
}

// writeFiles writes the diagrams, the nodes' log, all stacks and, for a failed consistency check, its counterexample.
func (s *simulation) writeFiles(all []stack.Goroutine) error {
	name := s.job.Files
	if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
		return err
	}
	var log, stacks, witness bytes.Buffer
	for _, l := range s.logs.lines {
		fmt.Fprintln(&log, s.formatLog(l))
	}
	for _, g := range all {
		fmt.Fprintf(&stacks, "goroutine %d on %s [%s]:%s\n\n", g.ID, s.names[g.Node], g.State, stack.Format(g.Frames))
	}
	errs := []error{
		s.writeDiagrams(name),
		os.WriteFile(name+".log", log.Bytes(), 0o644),
		os.WriteFile(name+"-stacks.txt", stacks.Bytes(), 0o644),
	}
	if s.witness != nil {
		errs = append(errs, s.witness.WriteHTML(&witness), os.WriteFile(name+"-history.html", witness.Bytes(), 0o644))
	}
	return errors.Join(errs...)
}
