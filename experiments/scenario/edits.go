package scenario

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"lightcone/experiments/scenario/internal/recovery"
	"lightcone/internal/search"
	"lightcone/internal/search/hunted"
	"lightcone/models/fault"
	"lightcone/models/network"
	"lightcone/sim"
)

// Edits describes how a run differs from the one that its scenario and seed define.
type Edits struct {
	Faults     fault.Plan        // replaces the seed's own faults
	Until      sim.Time          // the end of the run; 0 means the scenario's duration
	Branches   sim.Schedule      // sim.Reseed actions, after which other seeds are used
	Choices    []search.Choices  // with programs, the only scheduling choices that stand; nil means all
	Mishaps    []sim.MessageName // the only messages that the network may lose, corrupt, duplicate or delay; nil means all
	Rough      sim.Time          // when the Mishaps restriction ends and any message may be faulty again; 0 means never
	Operations [][]uint64        // for each client, the only operations that it starts (see kv.Some); nil means all

	// Early lets a crash inside a handler hit an Init: the first if it is due at time 0, or that of the restart if its node is down.
	Early bool
	// Recovers says that the liveness properties must hold after the last fault, and that the service must make progress. The run
	// ends once both are seen.
	Recovers bool
	// Burst interrupts the workload with simultaneous writes to one key, a silence, and reads of that key.
	Burst hunted.Burst
}

// Edited returns the plan for a seed with edits applied. Without Recovers, liveness properties are not checked, since the edited
// run may be too short to satisfy them. The error lists the edits that the scenario does not support.
func (s *Scenario) Edited(seed uint64, e Edits) (*Plan, error) {
	var errs []error
	if !s.Editable() {
		errs = append(errs, errors.New("experiments: a run with availability.window cannot be edited"))
	}
	if e.Mishaps != nil && !s.Network.Forgetful() {
		errs = append(errs, errors.New("experiments: the edits list message faults, want a network without timing, fifo, bursts and bandwidth"))
	}
	if clients := s.Population() - s.NodeCount(); e.Operations != nil && len(e.Operations) != clients {
		errs = append(errs, fmt.Errorf("experiments: the edits list operations for %d clients, want %d", len(e.Operations), clients))
	}
	if len(errs) > 0 {
		return nil, errors.Join(errs...)
	}
	p, err := s.plan(seed, &e)
	if err != nil {
		return nil, err
	}
	p.Config.Until = cmp.Or(e.Until, p.Config.Until)
	e.Burst.Apply(&p.Config)
	for i, q := range p.Config.Properties {
		if q.Ends {
			p.Config.Properties[i].Mode = sim.Sometimes
		}
	}
	if e.Recovers {
		p.Config.Properties = recovery.Properties(p.Config.Properties, p.faultsEnd(), p.recoveringService())
	} else {
		p.Config.Properties = slices.DeleteFunc(p.Config.Properties, func(q sim.Property) bool { return q.Mode == sim.Eventually })
	}
	if e.Mishaps != nil {
		n := p.spared()
		n.But, n.Until = map[sim.MessageName]bool{}, cmp.Or(e.Rough, sim.Never)
		for _, m := range e.Mishaps {
			n.But[m] = true
		}
		p.Config.Network = n
	}
	return p, nil
}

// Editable reports whether Edited supports the scenario. It does not support scenarios that set availability.window to
// skip the idle time between faults.
func (s *Scenario) Editable() bool { return s.Availability == nil || s.Availability.Window == 0 }

// Forgetful reports whether the network treats each message independently of all others, so that single message faults
// can be removed.
func (n *Network) Forgetful() bool {
	return n.Timing == nil && !n.FIFO && n.Bursts == nil && n.Bandwidth == nil
}

// spared returns the plan's network as a network.Spared, which pairs it with a fault-free copy so that message faults
// can be switched off one at a time.
func (p *Plan) spared() network.Spared {
	if n, ok := p.Config.Network.(network.Spared); ok {
		return n
	}
	calm, _ := p.Scenario.latency() // cannot fail: the plan's network was built from it
	return network.Spared{Calm: calm, Rough: p.Config.Network}
}

// WatchMishaps registers a function to call for every message that the network loses, corrupts, duplicates or delays.
// It has no effect unless the network is Forgetful.
func (p *Plan) WatchMishaps(onMessageFault func(*sim.Packet, []sim.Copy)) {
	if p.Scenario.Network.Forgetful() {
		p.onMessageFault = onMessageFault
	}
}

// planned returns the plan for a seed with the given edits, which may be nil, and without the given faults.
func (s *Scenario) planned(seed uint64, e *Edits, without []string) (p *Plan, err error) {
	if e == nil {
		p, err = s.Plan(seed)
	} else {
		p, err = s.Edited(seed, *e)
	}
	if err != nil {
		return nil, err
	}
	return p, p.Without(without...)
}

// Again returns a fresh copy of the plan, since a Plan serves only one run. Of the caller's changes to Config, the copy keeps
// only Drop and Limits.
func (p *Plan) Again() (*Plan, error) {
	again, err := p.Scenario.planned(p.Seed, p.edits, p.without)
	if err == nil {
		again.Config.Drop, again.Config.Limits = slices.Clone(p.Config.Drop), p.Config.Limits
	}
	return again, err
}

// Edits returns the plan's edits, which the caller must not change, or nil.
func (p *Plan) Edits() *Edits { return p.edits }
