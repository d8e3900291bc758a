package scenario

import "lightcone/sim"

// Intercept makes [Plan.Execute] pass each run of the catalog's protocols to a function, which must call execute with an
// observer to add to the run. It may do so on another goroutine, and a second call repeats the run. Package hunttest
// uses this to name the seed of a run that does not return. Call Intercept before the first run.
func (c *Catalog) Intercept(intercept func(p *Plan, execute func(sim.Observer))) {
	c.intercept = intercept
}

func (p *Plan) executeIntercepted(x Execution) (*Outcome, error) {
	var o *Outcome
	var err error
	p.Scenario.catalog.intercept(p, func(probe sim.Observer) {
		fresh := p
		if p.probes != nil { // the first run has changed the state of the plan's models
			if fresh, err = p.Again(); err != nil {
				return
			}
		}
		fresh.probes = []sim.Observer{probe}
		o, err = fresh.execute(x)
	})
	return o, err
}
