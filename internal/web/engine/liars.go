package engine

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"lightcone/experiments/scenario"
	"lightcone/internal/input/document"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// liar is a fault that makes a single node lie. The page makes the node honest by removing the fault.
type liar struct {
	Fault int // the index in the scenario's faults
	Node  int
}

func liarsOf(s *scenario.Scenario) (liars []liar) {
	for i, f := range s.Faults {
		if f.Kind == "lie" && f.Node != nil && *f.Node >= 0 {
			liars = append(liars, liar{i, int(*f.Node)})
		}
	}
	return liars
}

// keepingLiars returns the overrides that move each liar whose node q.Set removes to the last honest server. Fewer generals must
// face the same number of traitors.
func (e Engine) keepingLiars(q *Question) (overrides []string) {
	servers := 0
	for _, set := range q.Set {
		if strings.HasPrefix(set, "faults") {
			return nil // the user has placed the faults
		}
		if value, ok := strings.CutPrefix(set, "nodes="); ok {
			servers, _ = strconv.Atoi(value) // any other value moves no liar
		}
	}
	if servers < 1 {
		return nil
	}
	before, err := e.read(&Question{Name: q.Name, Source: q.Source, Files: q.Files})
	if err != nil {
		return nil // the caller reports what is still wrong after the overrides
	}
	liars := liarsOf(before)
	free := servers - 1
	for _, l := range liars {
		if l.Node < servers || l.Node >= before.NodeCount() {
			continue
		}
		for slices.ContainsFunc(liars, func(other liar) bool { return other.Node == free }) {
			free--
		}
		if free >= 0 {
			overrides = append(overrides, fmt.Sprintf("%s.node=%d", document.Element("faults", l.Fault), free))
			free--
		}
	}
	return overrides
}

// nameTraitors starts each line with the nodes that have lied by then. liedAt has the time of each node's first lie, or
// sim.Never. The page must say this, since a process does not know that its messages are falsified.
func nameTraitors(lines []line, liedAt []sim.Time) {
	for i, l := range lines {
		var traitors []sim.NodeID
		for id, at := range liedAt {
			if at <= l.At {
				traitors = append(traitors, sim.NodeID(id))
			}
		}
		switch len(traitors) {
		case 0:
		case 1:
			lines[i].Text = fmt.Sprintf("%v is a traitor. %s", traitors[0], l.Text)
		default:
			lines[i].Text = fmt.Sprintf("%s are traitors. %s", declare.NodeList(traitors), l.Text)
		}
	}
}
