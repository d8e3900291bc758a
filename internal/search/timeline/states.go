package timeline

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"lightcone/internal/text/prose"
	"lightcone/sim"
)

// maxStateNodes is the size of the largest cluster whose states fit into a summary.
const maxStateNodes = 5

// nodeState is what a node shows of itself through sim.StatusReporter and sim.Inspector.
type nodeState struct {
	role, status string
	isDown       bool
	isUnknown    bool     // Inspect or Log.Entry has panicked
	log          *logView // nil if the process shows none
	fields       string
	summary      string
}

// stateHistory follows the states of the servers up to the failure.
type stateHistory struct {
	nodes map[sim.NodeID]nodeState
	now   sim.Time // of the latest event, and finally of the failure
	table logTable

	hasBegun bool // see begin
}

func newStateHistory() stateHistory {
	return stateHistory{nodes: map[sim.NodeID]nodeState{}, table: logTable{previous: map[sim.NodeID]nodeState{}}}
}

// observe records a new badge or a crash.
func (h *stateHistory) observe(e *sim.Event) {
	state := h.nodes[e.Node]
	switch e.Kind {
	case sim.BadgeSet:
		state.role = e.Role
		state.status = e.Text
	case sim.Crashed:
		state.isDown = true
		// No BadgeSet follows if the restarted process has an empty badge.
		state.role = ""
		state.status = ""
	case sim.Init:
		state.isDown = false
	default:
		return
	}
	h.nodes[e.Node] = state
}

// begin reads the processes before the first handler that is watched. In a long run they have a past by then, which the table
// must not take for the work of their next handlers.
func (h *stateHistory) begin(processOf func(sim.NodeID) sim.Process) {
	h.hasBegun = true
	for _, id := range slices.Sorted(maps.Keys(h.nodes)) {
		h.nodes[id] = inspected(h.nodes[id], processOf(id))
		h.table.startFrom(id, h.nodes[id])
	}
}

// inspect reads a process after its handler.
func (h *stateHistory) inspect(now sim.Time, id sim.NodeID, p sim.Process) {
	h.nodes[id] = inspected(h.nodes[id], p)
	h.table.update(now, id, h.nodes)
}

// inspected returns a state with the results of Inspect. If the call panics, the state is unknown. A node that is down
// keeps its earlier results instead, since a process that has crashed in its handler may be in any state.
func inspected(earlier nodeState, p sim.Process) (state nodeState) {
	inspector, ok := p.(sim.Inspector)
	if !ok {
		return earlier
	}
	defer func() {
		if recover() == nil {
			return
		}
		state = earlier
		if !earlier.isDown {
			state = nodeState{role: earlier.role, status: earlier.status, isUnknown: true, summary: "Inspect panicked"}
		}
	}()
	shown := inspector.Inspect()
	state = earlier
	state.isUnknown = false
	state.log = viewOf(shown.Log)
	state.summary = shown.Summary
	state.fields = strings.Join(prose.Strings(shown.Fields, fieldText), ", ")
	return state
}

func fieldText(f sim.Field) string { return fmt.Sprint(f.Name, " ", f.Value) }

// stateLines returns the table of roles and logs, or else the last states. A folded summary has neither, since they would be
// those of the lower layer.
func (r *Run) stateLines() []string {
	h := &r.Watcher.history
	if r.Last == 0 || r.Panic != nil || r.Watcher.HasFolded() || len(h.nodes) > maxStateNodes {
		return nil
	}
	if lines := r.tableLines(); lines != nil {
		return lines
	}
	return r.lastStates()
}

// lastStates returns what the servers say of themselves at the failure. Nodes in the same state share a line.
func (r *Run) lastStates() []string {
	nodes := r.Watcher.history.nodes
	involved := r.involved()
	var texts []string
	holders := map[string][]sim.NodeID{}
	for _, id := range slices.Sorted(maps.Keys(nodes)) {
		text := nodes[id].String()
		// Without a change of leader, a log says little about a node that the failure does not involve.
		isBystander := nodes[id].log != nil && nodes[id].summary == "" && !slices.Contains(involved, id)
		if text == "" || isBystander {
			continue
		}
		if holders[text] == nil {
			texts = append(texts, text)
		}
		holders[text] = append(holders[text], id)
	}
	if texts == nil {
		return nil
	}
	lines := []string{"state at the failure:"}
	for _, text := range texts {
		line := abridged(r.rename(teller.Nodes(holders[text])+": "+text), 2*textWidth)
		for _, part := range prose.Wrap(line, "    ", prose.AtMost(Width-len("  "))) {
			lines = append(lines, "  "+part)
		}
	}
	return lines
}

// String describes a state in a line. It returns "" if there is only a badge, which the steps show.
func (s nodeState) String() string {
	if s.fields == "" && s.summary == "" && s.log == nil {
		return ""
	}
	badge := cmp.Or(s.role, s.status)
	if s.role != "" && s.status != "" {
		badge = fmt.Sprintf("%s (%s)", s.role, s.status)
	}
	if s.isDown {
		badge = "down"
	}
	log := ""
	if s.log != nil && len(s.log.entries) > 0 {
		log = fmt.Sprintf("log to %d, committed to %d", s.log.last(), s.log.commit)
	}
	parts := []string{badge, s.fields, log, s.summary}
	return strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), "; ")
}
