package quorum

import (
	"cmp"
	"slices"

	"lightcone/protocols/declare"
	"lightcone/sim"
)

// analyzable is a System whose resilience and load are known. The systems of this package are.
type analyzable interface {
	// fatalLoss returns a smallest set of replicas without which the others lack a read quorum or a write quorum.
	fatalLoss() []sim.NodeID
	// loads returns the load of the read quorums and that of the write quorums, as in declare.QuorumSystem.
	loads() (read, write float64)
}

// describe returns the function for declare.Instance.QuorumSystem, or nil for a user's own System.
func describe(q System) func() declare.QuorumSystem {
	known, ok := q.(analyzable)
	if !ok {
		return nil
	}
	return func() declare.QuorumSystem {
		read, write := known.loads()
		return declare.QuorumSystem{FatalLoss: known.fatalLoss(), ReadLoad: read, WriteLoad: write}
	}
}

// QuorumSystem returns the function for declare.Instance.QuorumSystem. It is nil unless Quorums is a system of this package.
func (c ABDConfig) QuorumSystem() func() declare.QuorumSystem {
	return describe(c.withDefaults().Quorums)
}

// quorumSystem is like [ABDConfig.QuorumSystem], for votes that belong to the servers. On a larger ring they rotate with the
// key, and without votes the parameters read and write already say what the store survives.
func (c Config) quorumSystem() func() declare.QuorumSystem {
	if w, ok := c.Quorums.(Weighted); ok && w.Size() == c.Servers {
		return describe(w)
	}
	return nil
}

// spaced returns count replicas from the first, a step apart.
func spaced(count, step int) (replicas []sim.NodeID) {
	for i := range count {
		replicas = append(replicas, sim.NodeID(i*step))
	}
	return replicas
}

func (t Threshold) fatalLoss() []sim.NodeID { return spaced(t.N-max(t.R, t.W)+1, 1) }

// The loss of a column leaves no read quorum, and that of a row leaves no whole column. Fewer replicas do neither.
func (g Grid) fatalLoss() []sim.NodeID {
	if g.Rows < g.Columns {
		return spaced(g.Rows, g.Columns) // the first column
	}
	return spaced(g.Columns, 1) // the first row
}

// No replicas take away more votes than as many of the heaviest.
func (w Weighted) fatalLoss() []sim.NodeID {
	heaviestFirst := spaced(w.Size(), 1)
	slices.SortStableFunc(heaviestFirst, func(a, b sim.NodeID) int { return cmp.Compare(w.Votes[b], w.Votes[a]) })
	left := w.votes(firstN(w.Size()))
	lost := 0
	for left >= max(w.R, w.W) {
		left -= w.Votes[heaviestFirst[lost]]
		lost++
	}
	return heaviestFirst[:lost]
}
