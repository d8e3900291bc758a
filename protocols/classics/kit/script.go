package kit

import (
	"fmt"

	"lightcone/protocols/declare"
	"lightcone/sim"
)

// Refused is the note that a process records when it cannot carry out a line of its script in its current state.
type Refused struct {
	Act Act
	Why string
}

func (r Refused) String() string { return fmt.Sprintf("refuses %q: %s", r.Act, r.Why) }

// The metrics that count the lines of a script that were not carried out. A run reports only those that are not 0.
const (
	RefusedWhileDown = "scripted operations refused: node down"
	RefusedByProcess = "scripted operations refused: not possible in that state"
	RefusedAfterEnd  = "scripted operations refused: run ended first"
)

// Watch extends a declare.Instance.Watch so that it accounts for every line of the script.
func (l Load) Watch(inner func() declare.Watcher) func() declare.Watcher {
	if len(l.Script) == 0 {
		return inner
	}
	return func() declare.Watcher {
		return &scriptWatch{Watcher: inner(), script: l.Script, fired: map[sim.NodeID]int{}}
	}
}

type scriptWatch struct {
	declare.Watcher
	script  []Cue
	fired   map[sim.NodeID]int // lines that reached the process
	refused int                // how many of those lines the process refused
}

func (w *scriptWatch) Observe(e *sim.Event) {
	w.Watcher.Observe(e)
	switch e.Value.(type) {
	case Act:
		if e.Kind == sim.Timeout {
			w.fired[e.Node]++
		}
	case Refused:
		w.refused++
	}
}

func (w *scriptWatch) Measures(end sim.View) []declare.Measure {
	lines, later := make([]int, end.Nodes()), make([]int, end.Nodes())
	for _, c := range w.script {
		lines[c.Node]++
		if sim.Time(c.At) >= end.Now() {
			later[c.Node]++
		}
	}
	down, ended := 0, 0
	for id := range sim.NodeID(end.Nodes()) {
		missed := max(0, lines[id]-w.fired[id])
		pending := missed // a slow clock or a pause can also delay a line past the end
		if !end.Up(id) {
			pending = 0
		} else if end.Incarnation(id) > 0 {
			pending = min(missed, later[id])
		}
		down, ended = down+missed-pending, ended+pending
	}
	all := w.Watcher.Measures(end)
	for _, m := range []declare.Measure{
		declare.Count(RefusedWhileDown, "operations", down),
		declare.Count(RefusedByProcess, "operations", w.refused),
		declare.Count(RefusedAfterEnd, "operations", ended),
	} {
		if m.Value > 0 {
			all = append(all, m)
		}
	}
	return all
}
