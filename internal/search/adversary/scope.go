package adversary

import (
	"slices"
	"time"

	"lightcone/sim"
)

// Scope narrows a Model to the faults that a scenario allows. The zero Scope allows no fault of the network.
//
// Within a scope, the adversary leaves clients alone, and the scenario's network decides the fate of single messages.
type Scope struct {
	Cuts   bool // there may be partitions
	Blocks bool // any messages between servers may be lost

	LongestHold time.Duration // how long a message may be held; 0 means not at all
	LongestJump time.Duration // how far a clock may jump, unless Model.BoundedClocks is set

	Settle time.Duration // how long a node still counts toward Model.MaxDown after its restart
	From   sim.Time      // when the attack begins
}

// withinScope returns the action to apply in place of a, or nil.
func (g *Guard) withinScope(a sim.Action) sim.Action {
	scope := g.model.Scope
	switch a := a.(type) {
	case sim.Cut:
		if !scope.Cuts {
			return g.withinScope(sim.Block{Name: a.Name, From: a.From, To: a.To, OneWay: a.OneWay})
		}
	case sim.Block:
		return onlyIf(scope.Blocks, a)
	case sim.Hold:
		if scope.LongestHold == 0 {
			return g.withinScope(sim.Block{Name: a.Name, Type: a.Type, From: a.From, To: a.To, OneWay: a.OneWay})
		}
	case sim.Heal:
		return onlyIf(slices.Contains(g.active, a.Name), a)
	case sim.StepClock:
		a.By = min(a.By, scope.LongestJump)
		return a
	}
	return a
}

// track keeps the state that a scope needs up to date with an action that is being applied.
func (g *Guard) track(c *sim.Control, a sim.Action) {
	switch a := a.(type) {
	case sim.Cut:
		g.active = append(g.active, a.Name)
	case sim.Block:
		g.active = append(g.active, a.Name)
	case sim.Hold:
		g.active = append(g.active, a.Name)
		// One hold may catch what another releases, so all holds that overlap share a deadline.
		if c.Now() > g.release {
			g.release = c.Now().Add(g.model.Scope.LongestHold)
		}
		c.Later(g.release, guarded{sim.Heal{Name: a.Name}, g})
	case sim.Heal:
		g.active = slices.DeleteFunc(g.active, func(name string) bool { return name == a.Name })
	case sim.Recover:
		if g.settled == nil {
			g.settled = map[sim.NodeID]sim.Time{}
		}
		g.settled[a.Node] = c.Now().Add(g.model.Scope.Settle)
	}
}

// Repairs returns the actions that end, at a given time, the faults that are still active. With them, the record of a run
// stays within its scope if the run is made longer. The guard's model must have a scope.
func (g *Guard) Repairs(at sim.Time) sim.Schedule {
	var repairs sim.Schedule
	for _, name := range g.active {
		repairs = append(repairs, sim.At{Time: at, Action: sim.Heal{Name: name}})
	}
	// The last action on a node tells whether the node is down.
	var seen []sim.NodeID
	for _, e := range slices.Backward(g.Injected) {
		id, ok := sim.Subject(e.Action)
		if _, jumps := e.Action.(sim.StepClock); !ok || jumps || slices.Contains(seen, id) {
			continue
		}
		seen = append(seen, id)
		if _, waits := e.Action.(sim.CrashDuring); waits { // the crash must not come after the restart
			repairs = append(repairs, sim.At{Time: at, Action: sim.Crash{Node: id}})
		}
		if _, restarted := e.Action.(sim.Recover); !restarted {
			repairs = append(repairs, sim.At{Time: at, Action: sim.Recover{Node: id}})
		}
	}
	return repairs
}

// Within returns the profile for a run with a model that has a scope, and with some number of servers.
func (p *Profile) Within(m *Model, servers int) *Profile {
	within := *p
	within.model = m
	within.nodes = make([]sim.NodeID, servers)
	for id := range within.nodes {
		within.nodes[id] = sim.NodeID(id)
	}
	within.servers = within.nodes
	return &within
}

// ScopedStyle returns the style of a seed for a run within a scope, and how long its faults last. Such a run cannot use the
// style's noise, so the message types that would be late are held.
func (p *Profile) ScopedStyle(seed uint64) (Style, time.Duration) {
	s := p.BasicStyle(seed)
	for _, name := range s.Noise.LateTypes {
		s.picked = append(s.picked, pickedType{name: name, hold: true})
		s.linger = 0.5
	}
	return s, time.Duration(s.Events) * p.eventGap
}

// The work of LearnScoped. A hunt of a scenario may have only a few runs, and learning should not cost more than those.
const (
	scopedCalmRuns  = 4
	scopedPilotRuns = 12
)

// longestScopedRun is in events. Clients make a scenario busy, and longer runs would crowd out the other runs of a swarm.
const longestScopedRun = 3000

// LearnScoped is like [Learn] for a scenario, whose settings may differ from run to run. setup returns the configuration of a
// run, and its model, which must have a scope. The profile is to be used through [Profile.Within].
func LearnScoped(setup func(run uint64) (sim.Config, *Model, error)) (*Profile, error) {
	calm := newCensus()
	faulty := newCensus()
	p := &Profile{usualRoles: calm.roles, longest: usualRun}
	var events uint64
	var elapsed sim.Time
	for run := range uint64(scopedCalmRuns + scopedPilotRuns) {
		cfg, m, err := setup(run)
		if err != nil {
			return nil, err
		}
		cfg.Properties = nil
		cfg.Faults = nil
		seen := calm
		if run >= scopedCalmRuns {
			seen = faulty
			within := p.Within(m, cfg.Servers)
			style, _ := within.ScopedStyle(run)
			cfg.Faults = []sim.Fault{within.Attack(&style, run, NewGuard(m))}
		}
		cfg.Observers = []sim.Observer{ofServers{seen, sim.NodeID(cfg.Servers)}}
		r, err := runFor(cfg, nil, 0, pilotEvents)
		if err != nil {
			return nil, err
		}
		events += r.Events
		elapsed = elapsed.Add(time.Duration(r.Now))
		if run%scopedCalmRuns == scopedCalmRuns-1 {
			p.describe(calm, faulty, scopedCalmRuns)
		}
	}
	p.longest = min(longestRun(events, elapsed, p.Long), longestScopedRun)
	p.eventGap = max(time.Duration(elapsed)/time.Duration(max(events, 1)), 1)
	return p, nil
}

// ofServers is a census that ignores the timers of clients, and the messages from and to clients.
type ofServers struct {
	*census
	servers sim.NodeID
}

func (c ofServers) Observe(e *sim.Event) {
	switch {
	case e.Kind == sim.TimerSet && e.Node >= c.servers:
	case e.Kind == sim.Send && max(e.From, e.To) >= c.servers:
		c.handler.effects++
		c.exposed = true
	default:
		c.census.Observe(e)
	}
}
