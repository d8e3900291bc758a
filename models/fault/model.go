package fault

import (
	"errors"
	"fmt"
	"slices"

	"lightcone/sim"
)

// Model is a set of fault generators with common limits. Draw generates a [Plan] from it.
//
// A Model can also be used directly in Config.Faults, where it generates its plan when the run starts. As the first
// entry, it generates the same plan as Draw does for the run's seed. In any other position it generates a different
// one.
type Model struct {
	Laws []Law

	From sim.Time // no fault starts before this time

	// Until is when faults end, and must be later than From. No fault starts after it, and all active faults are
	// recovered, resumed or healed at that time. Only permanent stops and wall clock steps remain.
	Until sim.Time

	// Budget limits how many nodes are faulty at once, by skipping any outage that would exceed it. A budget couples
	// the nodes, so adding a node may change the faults of the others. The zero Budget is unlimited.
	Budget Budget
}

// surroundings is what a model must know of the run, and of the rest of its agenda.
type surroundings struct {
	nodes   int   // all that the model can hit
	clients int   // how many of those, at the end, are clients
	earlier []Law // the generators of the agenda's other model, whose names and random streams these must not share
	repairs Plan  // the agenda's recovers and resumes, which end outages early
}

// maxOutages limits the outages of one model, so that a distribution in the wrong unit causes an error instead of an
// endless run.
const maxOutages = 1 << 20

// forPlan is the key that separates a plan's random streams from other streams outside the engine.
const forPlan = 0x6661756c74 // "fault"

// Validate reports every problem with the model's times, its budget and its fault generators (Laws), for a world with
// the given number of nodes.
func (m Model) Validate(nodes int) error {
	var errs []error
	if nodes < 1 {
		return fmt.Errorf("fault: Model is for %d nodes, want at least 1", nodes)
	}
	if m.From < 0 {
		errs = append(errs, fmt.Errorf("fault: Model.From is %v, want 0 or later", m.From))
	}
	if m.Until <= m.From {
		errs = append(errs, fmt.Errorf("fault: Model.Until is %v, want later than From, %v", m.Until, m.From))
	}
	if err := m.Budget.Validate(); err != nil {
		errs = append(errs, err)
	}
	for i, l := range m.Laws {
		if l == nil {
			errs = append(errs, fmt.Errorf("fault: Model.Laws[%d] is nil, want a fault generator", i))
		} else if err := l.Validate(nodes); err != nil {
			errs = append(errs, fmt.Errorf("fault: Model.Laws[%d]: %w", i, err))
		}
	}
	return errors.Join(errs...)
}

// Draw generates all faults in advance. The plan depends only on the seed and the model. Each generator has its own
// random streams, keyed by its name, so removing one generator does not change the faults of the others. Generators
// with the same name are numbered in order.
func (m Model) Draw(seed uint64, nodes int) (Plan, error) {
	return m.draw(planRand(seed), surroundings{nodes: nodes})
}

// planRand returns the random stream from which a run's plan is generated. It is separate from the engine's streams.
func planRand(seed uint64) sim.Rand { return sim.NewRand(seed, sim.ForStudy, forPlan) }

// draw generates the plan from the random stream r: it collects the outages of each fault generator (m.Laws), and
// resolves their overlaps.
func (m Model) draw(r sim.Rand, in surroundings) (Plan, error) {
	if err := m.Validate(in.nodes); err != nil {
		return nil, err
	}
	seed := r.Uint64() // the only use of r: each generator derives its own streams from this seed
	var drawn []Outage
	for i, l := range m.Laws {
		w := windowFor(l, m.occurrence(i, in.earlier), seed, Window{Nodes: in.nodes, From: m.From, Until: m.Until, clients: in.clients})
		for o := range l.Outages(w) {
			if len(drawn) == maxOutages {
				return nil, fmt.Errorf("fault: Model.Laws generate more than %d outages before %v, want fewer; the limit was reached in Laws[%d] (%s)", maxOutages, m.Until, i, w.Label)
			}
			if err := m.checkOutage(o, in.nodes); err != nil {
				return nil, fmt.Errorf("fault: Model.Laws[%d] (%s): %w", i, w.Label, err)
			}
			// Every fault that is not permanent ends by Until, so that liveness can be checked afterward
			// (TestEverythingIsHealedAtUntil).
			drawn = append(drawn, o.endingBy(m.Until))
		}
	}
	return planOutages(drawn, in.nodes, m.Budget, in.repairs), nil
}

// checkOutage validates an outage, which may come from a user-defined generator.
func (m Model) checkOutage(o Outage, nodes int) error {
	p := problems{subject: "Outage"}
	if o.From < m.From || o.From >= m.Until {
		p.add("From is %v, want %v or later, before %v", o.From, m.From, m.Until)
	}
	isEmpty := o.To == o.From && o.Action != nil && isLasting(o.Action) // only an instantaneous fault may have no length
	if o.To < o.From || isEmpty {
		p.add("To is %v, want later than From, %v", o.To, o.From)
	}
	p.action("Action", o.Action, nodes)
	return p.err()
}

// occurrence returns 1 if the fault generator m.Laws[i] is the first with its name, 2 if it is the second, and so on.
// The earlier generators count too.
func (m Model) occurrence(i int, earlier []Law) int {
	n := 0
	for _, l := range slices.Concat(earlier, m.Laws[:i+1]) {
		if labelOf(l) == labelOf(m.Laws[i]) {
			n++
		}
	}
	return n
}

// Next panics. The world never calls it, because it runs a clone of the Model, which holds the plan.
func (m Model) Next(sim.Time, sim.View, *sim.Rand) (sim.Time, sim.Action, bool) {
	panic("fault: Model used outside a world")
}

// CloneFault returns a fault that generates the model's plan when the run starts. It panics at that point if the model
// generates too many outages, or invalid ones.
func (m Model) CloneFault() sim.Fault { return &modelRun{model: m} }

// modelRun is the state of a Model during a run.
type modelRun struct {
	model Model
	plan  Plan
	drawn bool
	next  int
}

// Next returns the next entry of the plan, and generates the plan on the first call.
func (m *modelRun) Next(_ sim.Time, v sim.View, r *sim.Rand) (sim.Time, sim.Action, bool) {
	if !m.drawn {
		from := *r
		// If r is the unused stream of the first entry of Config.Faults, switch to the stream that Draw uses. Draw then
		// shows the very plan that the run has (TestARunHasThePlanThatDrawMakes).
		if from == sim.FaultRand(v.Seed(), 0) {
			from = planRand(v.Seed())
		}
		plan, err := m.model.draw(from, surroundings{nodes: v.Nodes()})
		if err != nil {
			panic(err)
		}
		m.plan = plan
		m.drawn = true
	}
	if m.next == len(m.plan) {
		return 0, nil, false
	}
	e := m.plan[m.next]
	m.next++
	return e.Time, e.Action, true
}

// CloneFault returns a copy for a fork. The copies share the plan, which is never modified.
func (m *modelRun) CloneFault() sim.Fault { c := *m; return &c }
