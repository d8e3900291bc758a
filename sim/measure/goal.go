package measure

import "lightcone/sim"

// Goal is an observer that times how long nodes take, from the start of the run, to first reach a goal. A node that
// loses the goal later, as in a restart, keeps its time. Use a new Goal for each run.
type Goal struct {
	Reached func(sim.Process) bool // called after each step of a node, until it returns true

	done  []bool     // by node
	times []sim.Time // in the order in which the nodes reached the goal
}

// Wants selects no events, since a Goal looks at steps.
func (g *Goal) Wants(sim.Kind) bool { return false }

// Observe does nothing.
func (g *Goal) Observe(*sim.Event) {}

// Stepped checks the node that has just run.
func (g *Goal) Stepped(v sim.View) {
	if g.done == nil {
		g.done = make([]bool, v.Nodes())
	}
	id := v.Touched()
	if id != sim.Nobody && !g.done[id] && v.Up(id) && g.Reached(v.Process(id)) {
		g.done[id] = true
		g.times = append(g.times, v.Now())
	}
}

// Until returns the time until n nodes had reached the goal, for n of at least 1. The interval is open if fewer had
// reached it by the end of the run.
func (g *Goal) Until(n int, end sim.Time) Interval {
	if n > len(g.times) {
		return Between(0, sim.Never, end)
	}
	return Between(0, g.times[n-1], end)
}
