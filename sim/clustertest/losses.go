package clustertest

import (
	"fmt"
	"slices"
	"strings"

	"lightcone/internal/host/kernel"
	"lightcone/sim"
)

// crash is a node's last crash. What it did to the node's files is known only once the node restarts.
type crash struct {
	time  sim.Time
	event uint64
	after int  // the index of the last action applied before it, or -1
	own   bool // that action is a sim.Crash of this node
}

// faultWatcher observes the events of faults, so that reports and diagrams can describe them.
type faultWatcher struct {
	s         *simulation
	crashes   map[sim.NodeID]crash
	restarted []sim.NodeID // in the current step
	waiting   []string     // faults that have had no event yet, such as one that waits for a role

	powerFailed bool // a node has restarted without its page cache
}

func (*faultWatcher) Wants(k sim.Kind) bool { return k >= sim.Crashed }

func (w *faultWatcher) Observe(e *sim.Event) {
	if !w.Wants(e.Kind) {
		return
	}
	s := w.s
	if s.applying != "" {
		s.mark(e.ID, s.applying)
		s.applying = ""
	}
	picked, announces := e.Action().(sim.Picked)
	switch {
	case e.Kind == sim.Crashed, e.Kind == sim.Custom && e.Text == kernel.PowerFails:
		last := len(s.applied) - 1
		own := last >= 0 && s.applied[last].Time == e.Time && s.applied[last].Action == sim.Action(sim.Crash{Node: e.Node})
		w.crashes[e.Node] = crash{e.Time, e.ID, last, own}
	case announces:
		if i := slices.Index(w.waiting, s.named(picked.By.String())); i >= 0 {
			s.mark(e.ID, w.waiting[i])
			w.waiting = slices.Delete(w.waiting, i, i+1)
		}
	case e.Kind == sim.Recovered:
		w.restarted = append(w.restarted, e.Node)
	}
}

// maxLosses is the number of losses that a report lists for one crash. The log has all of them.
const maxLosses = 3

// reportLosses says what the nodes that have just restarted lost in their crashes: in the log, in the list of faults
// and in the diagram.
func (w *faultWatcher) reportLosses() {
	s := w.s
	for _, node := range w.restarted {
		w.powerFailed = w.powerFailed || s.machine.LostCache(node)
		c, lost := w.crashes[node], s.machine.Lost(node)
		if len(lost) == 0 {
			continue
		}
		action := "crash " + s.names[node]
		for _, text := range lost {
			s.logAt(c.time, node, action+": "+text)
			s.effects = append(s.effects, effect{c.time, node, text})
		}
		if len(lost) > maxLosses {
			lost = append(slices.Clip(lost[:maxLosses]), fmt.Sprintf("and %d more in the log", len(lost)-maxLosses))
		}
		text := ": " + strings.Join(lost, "; ")
		s.mark(c.event, action+text)
		if !c.own {
			text = fmt.Sprintf("\n%v %s%s", c.time, action, text)
		}
		if c.after >= 0 {
			s.send(message{Addition: &addition{c.after, text}})
		}
	}
	w.restarted = w.restarted[:0]
}

// reportHit adds what has happened at a failpoint to the line of its fault.
func (s *simulation) reportHit(h kernel.Hit) {
	s.faultActed = true
	s.effects = append(s.effects, effect{h.At, h.Failpoints.Node, h.Text})
	index := len(s.applied) - 1 // failpoints that were aimed at a role have another action
	for i, e := range s.applied {
		if a, ok := e.Action.(sim.Failpoints); ok && a == h.Failpoints {
			index = i
		}
	}
	s.send(message{Addition: &addition{index, fmt.Sprintf("\n%v %s: %s", h.At, s.names[h.Failpoints.Node], h.Text)}})
}
