// Package recovery checks the liveness properties of a run whose faults end at a known time. As in simtest.Hunt, a property
// counts only from then on, since progress before that shows nothing about recovery.
package recovery

import (
	"errors"
	"slices"

	"lightcone/protocols/kv"
	"lightcone/sim"
)

// PropertyName is the name of the property that ends a run once it has recovered.
const PropertyName = "the run has recovered"

var (
	errFaultsGoOn = errors.New("the faults have not ended")
	errWaits      = errors.New("the protocol has yet to recover")
)

// Properties returns the properties for one run. The run must have the fault from [Begin] too.
func Properties(properties []sim.Property, faultsEnd sim.Time, service *Service) []sim.Property {
	properties = slices.Clone(properties)
	var goals []*goal
	for i := range properties {
		if p := &properties[i]; p.Mode == sim.Eventually {
			goals = append(goals, postpone(p, faultsEnd))
		}
	}
	hasRecovered := func(v sim.View) error {
		if v.Now() < faultsEnd || !service.works(v) {
			return errWaits
		}
		for _, g := range goals {
			if !g.isReached(v) {
				return errWaits
			}
		}
		return nil
	}
	// It comes last, so that it sees the results of the current step.
	return append(properties, sim.Property{Name: PropertyName, Mode: sim.Sometimes, Ends: true, Check: hasRecovered})
}

// goal is the state of one liveness property.
type goal struct {
	holds    bool // at its latest check; the world checks a property no more once it is decided
	eachNode func(sim.View, sim.NodeID) error
}

// postpone makes a property fail until the faults have ended. Its check still sees every step, since it may keep state.
func postpone(p *sim.Property, faultsEnd sim.Time) *goal {
	check := p.Check
	if p.Fresh != nil {
		check = p.Fresh()
	}
	g := &goal{eachNode: p.EachNode}
	p.Fresh = nil
	p.Check = func(v sim.View) error {
		err := check(v)
		if v.Now() < faultsEnd {
			return errFaultsGoOn
		}
		g.holds = err == nil || err == sim.ErrHoldsForNow // no node that is down will restart
		return err
	}
	return g
}

func (g *goal) isReached(v sim.View) bool {
	if !g.holds || g.eachNode == nil {
		return g.holds
	}
	for id := range sim.NodeID(v.Nodes()) {
		if v.Up(id) && !v.Excused(id) && g.eachNode(v, id) != nil {
			return false
		}
	}
	return true
}

// Service tells when a service has resumed its work. It serves one run. A nil Service always works.
type Service struct {
	Servers int
	Serving func(sim.View) bool // see declare.Instance

	isCounting bool
	enough     int // the successful operations that show progress
	hasResumed bool
}

// works must first be called when the faults end.
func (s *Service) works(v sim.View) bool {
	if s == nil || s.hasResumed {
		return true
	}
	clients := v.Nodes() - s.Servers
	if !s.isCounting {
		s.isCounting = true
		s.enough = kv.CountsOf(v).OK + 2*clients // one response for each client may already be in flight
	}
	isClientStep := int(v.Touched()) >= s.Servers
	hasAnswered := clients == 0 || isClientStep && kv.CountsOf(v).OK >= s.enough
	s.hasResumed = hasAnswered && s.Serving(v)
	return s.hasResumed
}

// Begin returns the fault that makes the world check its properties when the faults have ended. No handler may run after that.
func Begin(faultsEnd sim.Time) sim.Fault { return sim.Schedule{{Time: faultsEnd, Action: check{}}} }

// check is an action without an effect.
type check struct{}

func (check) Apply(*sim.Control) {}
func (check) String() string     { return "check liveness" }
