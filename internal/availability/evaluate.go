package availability

import (
	"errors"
	"fmt"
	"math"
	"slices"

	"lightcone/models/reliability"
)

// Evaluate answers a query on a diagram. If the diagram is too large to solve and q.Simulate is set, the report is an estimate.
func (q Query) Evaluate(name string, d *reliability.Diagram) (*Report, error) {
	moment := d // the diagram at the time of interest
	unrepaired := neverRepaired(d)
	if len(unrepaired) > 0 && q.Mission > 0 {
		moment = d.After(q.Mission)
	}
	if err := q.needMeanTimes(d); err != nil {
		return nil, err
	}
	solved, err := moment.Solve()
	if errors.Is(err, reliability.ErrTooLarge) {
		if len(unrepaired) > 0 && q.Mission == 0 {
			return nil, fmt.Errorf("%w with --simulate and a mission time such as --mission 1y", err)
		}
		return q.estimate(name, d, moment, err)
	}
	if err != nil {
		return nil, err
	}
	exact := solved.Evaluate()
	r := q.report(name, d, exact)
	r.Unrepaired, r.Monotone = len(unrepaired) > 0, solved.Monotone()
	importance := solved.Importance()
	r.addParts(d, moment, importance)
	r.addSets(moment, solved, q.Cuts)
	if err := r.addFirstFailure(d, solved, q.Mission > 0); err != nil {
		return nil, err
	}
	steady := exact // with the repair crews that the query allows
	if q.Crews > 0 {
		r.Crews, steady, err = sharedCrews(d, q.Crews)
		if err != nil {
			return nil, err
		}
	}
	if q.Mission > 0 {
		m, err := d.Mission(q.Mission)
		if err != nil && slices.ContainsFunc(d.Parts(), func(p reliability.Part) bool { return p.MTTF == 0 }) {
			return nil, fmt.Errorf("%w, for --mission: write each component as in db(mttf=1000h, mttr=1h), or leave out --mission", err)
		}
		if err != nil {
			return nil, fmt.Errorf("%w, for --mission", err)
		}
		r.Mission = (*Mission)(&m)
	}
	if !math.IsNaN(q.Target) {
		if err := r.addTarget(q, d, steady); err != nil {
			return nil, err
		}
	}
	if q.Simulate {
		r.simulation, err = r.simulate(d, exact, importance, q.Seed)
		if err != nil {
			return nil, err
		}
		r.addSimulation()
	}
	return r, nil
}

// needMeanTimes reports the components that lack the MTTF and MTTR that --crews needs, in the notation of diagrams.
func (q Query) needMeanTimes(d *reliability.Diagram) error {
	var names []string
	for _, p := range d.Parts() {
		if q.Crews > 0 && (p.MTTF == 0 || p.Unrepaired()) {
			names = append(names, p.Name)
		}
	}
	if len(names) == 0 {
		return nil
	}
	return fmt.Errorf("experiments: --crews needs mean times to failure and repair for %s: write each as in db(mttf=1000h, mttr=1h), or leave out --crews", shortList(names))
}
