// Package roles carries the faults and requests of one run over to another protocol, so that they hit the same roles there.
//
// The two protocols may run in different engines. So the first run describes its targets in a [Cast], and the second engine turns
// that into overrides.
package roles

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/runlog"
	"lightcone/internal/input/document"
	"lightcone/sim"
)

// Cast describes the nodes of a run, and the faults and requests that name them by number.
type Cast struct {
	Nodes   Nodes
	Actions []Action // in time order
}

// Nodes groups the nodes of a run.
type Nodes struct{ Replicas, Helpers, Clients []int }

// Action is a fault or a request.
type Action struct {
	Path    string // as in --set
	At      sim.Time
	Until   sim.Time `json:",string"` // when its nodes are healthy again; JavaScript would round sim.Never
	Leader  int      // at that time, or -1
	Targets []Target
}

// Target is a key of an action that names nodes.
type Target struct {
	Key    string
	Nodes  []int
	IsList bool
}

// CastOf returns the cast of a finished run, which the log has recorded.
func CastOf(p *scenario.Plan, log *runlog.Log) *Cast {
	s := p.Scenario
	c := &Cast{Nodes: nodesOf(p)}
	written, _ := document.Parse(s.Name, []byte(s.Source())) // a role such as "leader" may expand to a number
	add := func(list string, i int, at, until sim.Time) {
		items := written.Given(list)
		if items == nil || i >= len(items.Items) {
			return
		}
		if targets := targetsOf(items.Items[i]); targets != nil {
			c.Actions = append(c.Actions, Action{document.Element(list, i), at, until, int(log.LastElected(at - 1)), targets})
		}
	}
	for i, f := range s.Faults {
		if f.At != nil {
			add("faults", i, sim.Time(*f.At), endOf(f, s.Faults))
		}
	}
	if s.Clients != nil {
		for i, request := range s.Clients.Script {
			add("clients.requests", i, sim.Time(request.At), 0)
		}
	}
	slices.SortStableFunc(c.Actions, func(a, b Action) int { return cmp.Compare(a.At, b.At) })
	return c
}

// endOf returns when a fault with a time ends. The restart that ends a crash is an action of its own.
func endOf(f scenario.Fault, all []scenario.Fault) sim.Time {
	switch {
	case f.Kind == "recover" || f.Kind == "resume":
		return sim.Time(*f.At)
	case f.For != nil:
		return sim.Time(*f.At + *f.For)
	case f.Kind == "crash" || f.Kind == "pause" || f.Kind == "stop":
		return sim.Never
	}
	end := sim.Never
	for _, other := range all {
		if other.Kind == "heal" && other.At != nil && *other.At > *f.At {
			end = min(end, sim.Time(*other.At))
		}
	}
	return end
}

func nodesOf(p *scenario.Plan) (n Nodes) {
	for _, helper := range p.Instance.Helpers {
		n.Helpers = append(n.Helpers, helper.Node)
	}
	for id := range p.Config.Nodes {
		if id >= p.Scenario.NodeCount() {
			n.Clients = append(n.Clients, id)
		} else if !slices.Contains(n.Helpers, id) {
			n.Replicas = append(n.Replicas, id)
		}
	}
	return n
}

// targetKeys includes the short forms, as in {crash: 2}.
var targetKeys = []string{"node", "nodes", "from", "to", "peers", "crash", "stop", "pause", "isolate", "partition"}

// targetsOf returns the keys of a fault or a request that have only node numbers.
func targetsOf(action *document.Value) (targets []Target) {
	for _, key := range action.Keys {
		target := Target{Key: key.Name, IsList: key.Value.Shape == document.Sequence}
		values := []*document.Value{key.Value}
		if target.IsList {
			values = key.Value.Items
		}
		for _, v := range values {
			if id, err := strconv.Atoi(strings.TrimPrefix(v.Raw, "n")); err == nil {
				target.Nodes = append(target.Nodes, id)
			}
		}
		if slices.Contains(targetKeys, key.Name) && len(target.Nodes) == len(values) {
			targets = append(targets, target)
		}
	}
	return targets
}
