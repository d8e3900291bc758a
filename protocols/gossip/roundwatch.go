package gossip

import (
	"lightcone/protocols/declare"
	"lightcone/sim"
	"lightcone/sim/measure"
)

// roundWatch measures how many rounds of true time the rumor takes to spread. Its metrics replace those of [Known], which
// has only the nodes' clocks.
type roundWatch struct {
	measure.Goal
	cfg Config
}

func newRoundWatch(c Config) *roundWatch {
	informed := func(p sim.Process) bool {
		node, ok := p.(*Process)
		return ok && node.Knows()
	}
	return &roundWatch{Goal: measure.Goal{Reached: informed}, cfg: c.withDefaults()}
}

func (w *roundWatch) Measures(end sim.View) []declare.Measure {
	all := end.Nodes()
	half := (all + 1) / 2
	return []declare.Measure{
		w.roundsUntil("rounds until all know", all, end.Now()),
		w.roundsUntil("rounds until half know", half, end.Now()),
	}
}

// roundsUntil returns the rounds until the given number of nodes had heard the rumor.
func (w *roundWatch) roundsUntil(name string, nodes int, end sim.Time) declare.Measure {
	wait := w.Until(nodes, end)
	rounds := float64(wait.Length()) / float64(w.cfg.Round)
	if w.cfg.Timing == Aligned {
		rounds = float64(wait.Length() / w.cfg.Round)
		if !wait.Open && nodes > w.cfg.Sources {
			rounds++ // the round in which the last node heard counts in full
		}
	}
	m := one(name, "rounds", rounds)
	m.Above = wait.Open
	return m
}
