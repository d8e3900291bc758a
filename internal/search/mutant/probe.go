package mutant

import "lightcone/sim"

// probe observes one run. It limits the work of each handler, and keeps the last process of each node.
type probe struct {
	control   *control
	fuel      int // for each handler; 0 means no limit
	mostUsed  int
	processes []sim.Process

	keepsActs bool
	acts      []act
}

func (p *probe) run(h Hunt, seed uint64) (Run, error) {
	defer p.endHandler()
	return h.Run(seed, p)
}

// Wants keeps the engine from making the events that the probe would ignore.
func (p *probe) Wants(k sim.Kind) bool {
	return k.Handler() || p.keepsActs && (k == sim.Send || k == sim.Persist || k == sim.TimerSet || k == sim.BadgeSet)
}

// Observe implements sim.Observer.
func (p *probe) Observe(e *sim.Event) {
	if e.Kind.Handler() {
		p.endHandler()
		p.control.Fuel = p.fuel
		p.control.InHandler = true
	}
	if p.keepsActs && p.Wants(e.Kind) {
		p.acts = append(p.acts, actOf(e))
	}
}

// Stepped implements sim.StepObserver. The properties are checked next.
func (p *probe) Stepped(v sim.View) {
	p.endHandler()
	p.control.Fuel = p.fuel // a property may call a mutated function
	if p.processes == nil {
		p.processes = make([]sim.Process, v.Nodes())
	}
	if id := v.Touched(); id != sim.Nobody && int(id) < len(p.processes) && v.Up(id) {
		p.processes[id] = v.Process(id)
	}
}

func (p *probe) endHandler() {
	if p.control.Fuel > 0 {
		p.mostUsed = max(p.mostUsed, p.fuel-p.control.Fuel)
	}
	p.control.Fuel = 0
	p.control.InHandler = false
}
