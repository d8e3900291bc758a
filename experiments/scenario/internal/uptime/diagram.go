package uptime

import (
	"fmt"
	"strconv"
	"strings"

	"lightcone/internal/text/prose"
	"lightcone/models/reliability"
	"lightcone/sim"
)

// DiagramText returns the source of a reliability block diagram over the nodes, extended with a component definition for each
// node that it names. value returns a node's parameters, such as a=0.99.
func DiagramText(works string, nodes int, value func(node int) string) (diagram string, named map[string]bool) {
	var text strings.Builder
	text.WriteString(works)
	named = map[string]bool{}
	for _, name := range prose.NodeID.FindAllString(works, -1) {
		if id, err := strconv.Atoi(name[1:]); err == nil && id < nodes && !named[name] {
			named[name] = true
			fmt.Fprintf(&text, "\n%s = part(%s)", name, value(id))
		}
	}
	return text.String(), named
}

// DiagramServes returns a predicate that reports whether the service is up according to a reliability block diagram. A
// node counts as working if it is up and not paused.
func DiagramServes(d *reliability.Diagram) func(sim.View) bool {
	var ids []sim.NodeID
	for _, part := range d.Parts() {
		id, _ := strconv.Atoi(part.Name[1:])
		ids = append(ids, sim.NodeID(id))
	}
	up := make([]bool, len(ids))
	known, works := false, false
	return func(v sim.View) bool {
		changed := !known
		for i, id := range ids {
			if now := v.Works(id); now != up[i] {
				up[i], changed = now, true
			}
		}
		if changed {
			known, works = true, d.Works(up)
		}
		return works
	}
}

// Diagram parses the result of DiagramText. Every component must be a node.
func Diagram(works string, nodes int, value func(node int) string) (*reliability.Diagram, error) {
	text, named := DiagramText(works, nodes, value)
	d, err := reliability.Parse(text)
	if err != nil {
		return nil, err
	}
	for _, p := range d.Parts() {
		if !named[p.Name] {
			return nil, fmt.Errorf("component %q, which is not a node", p.Name)
		}
	}
	return d, nil
}
