package clustertest

import (
	"fmt"
	"iter"
	"slices"

	"lightcone/internal/host/program"
	"lightcone/internal/search"
	"lightcone/internal/text/spell"
	"lightcone/sim"
	"lightcone/sim/check"
)

// This file describes a run, so that failing runs can be compared with passing ones.

// effect is something that a crash has destroyed, or that has happened at a failpoint.
type effect struct {
	at   sim.Time
	node sim.NodeID
	text string // does not name the node, so that runs can share it
}

// describedLines is the number of lines at the end of the log that become facts. It bounds the cost of a flood.
const describedLines = 20_000

// facts returns the facts that only the worker knows, in any order.
func (s *simulation) facts() []fact {
	facts := search.Facts{}
	for _, e := range s.effects {
		facts.Add(search.Effect, e.text)
	}
	if s.machine.FailedSyncs > 0 {
		facts.Add(search.Effect, "a sync failed")
	}
	if s.cluster.Stall > 0 {
		facts.Add(search.Setting, fmt.Sprint("Cluster.Stall=", s.cluster.Stall))
	}
	if s.cluster.IOErrors {
		facts.Add(search.Setting, "Cluster.IOErrors")
	}
	for _, op := range s.reports.History {
		if op.Outcome == check.OK {
			facts.Add(search.Milestone, fmt.Sprint("a successful ", op.Op.Kind))
		}
	}
	for _, l := range s.describedLog() {
		if l.isOwn() {
			facts.Add(search.Logged, s.messageOf(l))
		}
	}
	var all []fact
	for f, example := range facts {
		all = append(all, fact{f, example})
	}
	return all
}

// fact is an entry of search.Facts.
type fact struct {
	search.Fact
	Example string `json:",omitempty"`
}

func (s *simulation) describedLog() []logLine {
	return s.logs.lines[max(len(s.logs.lines)-describedLines, 0):]
}

// isOwn reports whether a node's code has written the line, and not the simulator.
func (l logLine) isOwn() bool { return !l.remark && !l.hit }

// outputOf returns what a node has logged, starting with the latest line.
func (s *simulation) outputOf(node sim.NodeID) iter.Seq[program.Output] {
	return func(yield func(program.Output) bool) {
		for _, l := range slices.Backward(s.describedLog()) {
			if l.node == node && l.isOwn() && !yield(program.Output{At: l.time, Text: l.text}) {
				return
			}
		}
	}
}

// lastLine returns the last line that a node has logged, or "".
func (s *simulation) lastLine(node sim.NodeID) string {
	for out := range s.outputOf(node) {
		return string(out.Text)
	}
	return ""
}

// messageOf returns the text of a line's fact.
func (s *simulation) messageOf(l logLine) string { return s.peers.Mask(search.LogMessage(l.text)) }

// untested reports whether the consistency checks had no successful operation to check.
func (s *simulation) untested() bool {
	succeeded := func(op check.Operation) bool { return op.Outcome == check.OK }
	return len(s.cluster.checks) > 0 && !slices.ContainsFunc(s.reports.History, succeeded)
}

// factsOf returns all facts about the run of a job.
func factsOf(j job, o *outcome) search.Facts {
	facts := search.Facts{}
	for _, f := range o.Facts {
		facts[f.Fact] = f.Example
	}
	for _, setting := range addedSettings(j, o) {
		facts.Add(search.Setting, setting)
	}
	for name, held := range o.Reached {
		if held {
			facts.Add(search.Milestone, name)
		}
	}
	facts.AddFaults(scheduleOf(o))
	return facts
}

// addedSettings describes the settings that make a run harsher than the default.
func addedSettings(j job, o *outcome) (list []string) {
	if j.Stall > 0 {
		list = append(list, fmt.Sprint("Cluster.Stall=", j.Stall))
	}
	if j.biasesSelect() {
		list = append(list, "select statements that prefer one case")
	}
	if j.shortensReads() {
		list = append(list, "short reads from TCP connections")
	}
	return append(list, o.Disk.weaknesses()...)
}

// sightings returns, for each of the job's clues, the last effect or log line of the run that it describes.
func (s *simulation) sightings() []string {
	const longest = 240
	var lines []search.Line
	for _, c := range s.job.Clues {
		if l, ok := s.lastSighting(c); ok {
			lines = append(lines, search.Line{At: l.time, Text: spell.Shorten(s.formatLog(l), longest, "...")})
		}
	}
	return search.InTimeOrder(lines)
}

func (s *simulation) lastSighting(c search.Clue) (logLine, bool) {
	switch c.Kind {
	case search.Effect:
		for _, e := range slices.Backward(s.effects) {
			if c.Describes(e.text) {
				return logLine{time: e.at, node: e.node, text: []byte(e.text)}, true
			}
		}
	case search.Logged:
		for _, l := range slices.Backward(s.describedLog()) {
			if c.Describes(s.messageOf(l)) {
				return l, true
			}
		}
	}
	return logLine{}, false
}
