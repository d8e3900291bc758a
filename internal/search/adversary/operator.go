package adversary

import (
	"reflect"
	"slices"
	"time"

	"lightcone/sim"
)

// operator is the part of a style that requests Model.Operations. The runs that study a protocol without faults have no
// operator, so the messages that an operation causes count as rare, and reactions aim at them.
type operator struct {
	operations []string
	gap        time.Duration // the mean time between requests
	burst      float64       // the probability that the next request comes while this one is in progress

	fault        move // hits a node while its operation is in progress
	faultChance  float64
	timesLasting bool // the lasting faults wait from Style.lastingAt on, for an operation on a node of the minority
}

// addOperator gives most styles a random subset of the operations, since one may undo what another needs.
func (p *Profile) addOperator(s *Style, seed uint64) {
	all := p.model.Operations
	r := sim.NewRand(seed, sim.ForStudy, forOperations)
	if len(all) == 0 || s.calm || r.Bool(0.15) {
		return
	}
	o := &s.operator
	o.operations = sample(&r, all, between(&r, 0.25, 1))
	if o.operations == nil {
		o.operations = []string{pick(&r, all)}
	}
	o.gap = durationBetween(&r, p.Long/4, 4*p.Long)
	o.burst = pick(&r, []float64{0, 0.3, 0.6})
	o.timesLasting = s.Minority != nil && r.Bool(0.5)
	if r.Bool(0.4) {
		o.fault = pick(&r, []move{isolate, mute, restart, crash, interrupt})
		o.faultChance = between(&r, 0.1, 0.7)
		if s.moves[heal] == 0 {
			s.enable(&r, heal)
		}
	}
}

// planOperation plans the next request.
func (a *attack) planOperation(c *sim.Control) {
	wait := about(&a.rand, a.style.operator.gap)
	if a.rand.Bool(a.style.operator.burst) {
		wait = a.whileInProgress()
	}
	c.Later(c.Now().Add(wait), step(a.operate))
}

// whileInProgress returns a time within the few round trips that an operation takes.
func (a *attack) whileInProgress() time.Duration {
	return durationBetween(&a.rand, a.style.Noise.Latency/2, 8*a.style.Noise.Latency)
}

// operate requests an operation, and may plan a fault for one of its nodes.
func (a *attack) operate(c *sim.Control) {
	o := &a.style.operator
	if a.guard.ended {
		return
	}
	operation := pick(&a.rand, o.operations)
	ask, applies := a.findRequest(c.View, operation)
	if applies || !a.isIdle(c.View) {
		a.planOperation(c)
	}
	if !applies {
		if !slices.Contains(a.guard.Declined, operation) {
			a.guard.Declined = append(a.guard.Declined, operation)
		}
		return
	}
	switch {
	case a.awaitsLasting && c.Now() >= a.style.lastingAt && slices.Contains(a.style.Minority, ask.Node) && a.rand.Bool(0.5):
		a.awaitsLasting = false
		c.Later(c.Now().Add(a.whileInProgress()), step(a.beginLasting))
	case !a.isWarm(c.View) || !a.rand.Bool(o.faultChance):
	case o.fault == interrupt: // it must be armed before the handler of the request runs
		a.makeMove(c, interrupt, ask.Node)
	default:
		target := pick(&a.rand, append([]sim.NodeID{ask.Node}, ask.With...))
		c.Later(c.Now().Add(a.whileInProgress()), step(func(c *sim.Control) { a.makeMove(c, o.fault, target) }))
	}
	a.inject(c, ask)
}

// findRequest looks for a server that accepts an operation now, in a random order.
func (a *attack) findRequest(v sim.View, operation string) (ask sim.Ask, applies bool) {
	count := len(a.servers)
	firstNode := a.rand.IntN(count)
	firstOther := a.rand.IntN(count)
	for i := range count {
		id := a.servers[(firstNode+i)%count]
		p, ok := v.Process(id).(sim.Operable)
		if !ok {
			continue
		}
		alone := p.Request(operation, nil)
		for k := range count {
			with := []sim.NodeID{a.servers[(firstOther+k)%count]}
			// A summary should name a second node only if that matters.
			if m := p.Request(operation, with); m != nil && !reflect.DeepEqual(m, alone) {
				return sim.Ask{Node: id, Operation: operation, With: with}, true
			}
		}
		if alone != nil {
			return sim.Ask{Node: id, Operation: operation}, true
		}
	}
	return sim.Ask{}, false
}
