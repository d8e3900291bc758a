package trace

import (
	"strconv"
	"strings"

	"lightcone/internal/input/actions"
	"lightcone/internal/text/prose"
	"lightcone/sim"
)

// nodeNames holds the name to show for each node (see Options.Names). If it is nil, nodes are shown by their IDs.
type nodeNames []string

// given returns the name that was given to a node, on one line, or "" if there is none.
func (names nodeNames) given(id sim.NodeID) string {
	if id < 0 || int(id) >= len(names) {
		return ""
	}
	return strings.TrimSpace(brief(names[id]))
}

// of returns a node's name, or its ID if it has no name.
func (names nodeNames) of(id sim.NodeID) string {
	if name := names.given(id); name != "" {
		return name
	}
	return id.String()
}

// lane is like Header.Lane, with the node's name in place of its ID. It omits a label that repeats the name.
func (names nodeNames) lane(h *Header, id sim.NodeID) string {
	name := names.given(id)
	if name == "" {
		return h.Lane(id)
	}
	if int(id) >= len(h.Lanes) || h.Lanes[id] == "" || h.Lanes[id] == names[id] {
		return name
	}
	return name + " " + h.Lanes[id]
}

// inFault returns the text of a Custom event with names in place of node IDs.
func (names nodeNames) inFault(e *Event) string {
	if len(names) == 0 {
		return e.Text
	}
	switch a := e.Action().(type) {
	case nil, sim.Picked:
		return names.inText(e.Text)
	default: // a generated name contains its node, as in slow-1.n2
		return sim.ActionFormat{Names: names.of}.Text(actions.Renamed(a, names.inText))
	}
}

// inText replaces the node IDs in free text.
func (names nodeNames) inText(text string) string {
	return prose.NodeID.ReplaceAllStringFunc(text, func(word string) string {
		n, err := strconv.ParseInt(word[1:], 10, 32)
		if err != nil {
			return word
		}
		return names.of(sim.NodeID(n))
	})
}
