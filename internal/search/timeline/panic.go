package timeline

import (
	"fmt"

	"lightcone/internal/search"
	"lightcone/sim"
)

// PanicOf returns the value for Run.Panic.
func PanicOf(result *sim.Result) *sim.Error {
	if e, ok := result.Err.(*sim.Error); ok && result.Verdict == sim.Panicked {
		return e
	}
	return nil
}

func (r *Run) isPanicOfNode() bool { return r.Panic != nil && r.Panic.Node != sim.Nobody }

// outsidePanic returns the step for a panic outside the handlers, or nil. A property often panics because it expects a process
// on a node that has none, so the step names such nodes.
func (r *Run) outsidePanic() []string {
	if r.Panic == nil || r.isPanicOfNode() {
		return nil
	}
	text := "the run panics outside any handler"
	if world := r.Watcher.world; world != nil {
		if p, found := world.FailedProperty(); found {
			text = fmt.Sprintf("property %q panics", p.Name) + r.nodesWithoutProcess()
		}
	}
	return format(search.Line{At: r.Panic.Time, Text: r.rename(text)}, true)
}

func (r *Run) nodesWithoutProcess() string {
	var unstarted, down []sim.NodeID
	for id := range sim.NodeID(r.Trace.Header.Nodes) {
		switch isDown, hasStarted := r.Watcher.down[id]; {
		case !hasStarted:
			unstarted = append(unstarted, id)
		case isDown:
			down = append(down, id)
		}
	}
	clause := func(nodes []sim.NodeID, singular, plural string) string {
		switch len(nodes) {
		case 0:
			return ""
		case 1:
			return fmt.Sprintf("; %v %s", nodes[0], singular)
		}
		return fmt.Sprintf("; %s %s", teller.Nodes(nodes), plural)
	}
	return clause(unstarted, "has not started yet", "have not started yet") + clause(down, "is down", "are down")
}
