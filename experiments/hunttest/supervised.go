package hunttest

import (
	"lightcone/experiments/scenario"
	"lightcone/internal/search/harness/supervise"
	"lightcone/sim"
)

// superviseRuns puts all runs of a catalog's protocols under a supervisor. seeded is the scenario whose runs -sim.seed
// repeats, or nil.
func superviseRuns(supervisor *supervise.Supervisor, c *scenario.Catalog, seeded *scenario.Scenario) {
	c.Intercept(func(p *scenario.Plan, execute func(sim.Observer)) {
		origin := func() supervise.Origin {
			if p.Scenario == seeded && p.Edits() == nil {
				return supervise.OfSeed
			}
			return supervise.Derived
		}
		supervisor.Do(supervise.Run{Seed: p.Seed, Execute: execute, Origin: origin})
	})
}
