package adversary

import (
	"math"
	"slices"
	"time"

	"lightcone/internal/search/shrink"
	"lightcone/sim"
)

// Scope narrows a Model to the faults that a scenario allows. The zero Scope allows no fault of the network.
//
// Within a scope, the scenario's network decides the fate of single messages, and its disk how long a write takes.
type Scope struct {
	Cuts        bool // there may be partitions
	Blocks      bool // any messages between servers may be lost
	ClientLinks bool // the faults of the network may hit the messages of clients too

	LongestHold   time.Duration // how long a message may be held; 0 means not at all
	LongestOutage time.Duration // how long a node may be down before its restart; 0 means no limit
	LongestCut    time.Duration // how long minimizing may make a partition or a block; 0 means no longer than it was
	LongestJump   time.Duration // how far a clock may jump, unless Model.BoundedClocks is set

	Clients int          // how many of the first clients the adversary knows of
	Faulty  []sim.NodeID // the servers that may lie or lose their disks

	Latency time.Duration // of a usual message
	Write   time.Duration // how long a usual write takes

	CountsCuts bool // the smaller side of a partition counts toward Model.MaxDown

	Settle time.Duration // how long a node still counts toward Model.MaxDown after its restart
	From   sim.Time      // when the attack begins
	Until  sim.Time      // by when all faults have ended; 0 means never
}

// Unbounded is the length of a fault that a [Scope] does not limit.
const Unbounded = time.Duration(math.MaxInt64)

// withinScope returns the action to apply in place of a, or nil.
func (g *Guard) withinScope(a sim.Action) sim.Action {
	scope := g.model.Scope
	mayHit := func(from, to []sim.NodeID) bool {
		hasAllNodes := len(from) == 0 || len(to) == 0
		return scope.ClientLinks || !(hasAllNodes && scope.Clients > 0) && !slices.ContainsFunc(slices.Concat(from, to), g.model.isClient)
	}
	switch a := a.(type) {
	case sim.Cut:
		if !scope.Cuts {
			return g.withinScope(sim.Block{Name: a.Name, From: a.From, To: a.To, OneWay: a.OneWay})
		}
		return onlyIf(mayHit(a.From, a.To), a)
	case sim.Block:
		return onlyIf(scope.Blocks && mayHit(a.From, a.To), a)
	case sim.Hold:
		if scope.LongestHold == 0 {
			return g.withinScope(sim.Block{Name: a.Name, Type: a.Type, From: a.From, To: a.To, OneWay: a.OneWay})
		}
		return onlyIf(mayHit(a.From, a.To), a)
	case sim.Heal:
		return onlyIf(slices.Contains(g.active, a.Name), a)
	case sim.StepClock:
		a.By = min(a.By, scope.LongestJump)
		return onlyIf(!g.model.isClient(a.Node), a)
	case sim.Pause, sim.Resume, sim.StepWall: // a scenario's random faults hit only servers
		id, _ := sim.Subject(a)
		return onlyIf(!g.model.isClient(id), a)
	}
	return a
}

// track keeps the state that a scope needs up to date with an action that is being applied.
func (g *Guard) track(c *sim.Control, a sim.Action) {
	if heal, ok := sim.Undo(a).(sim.Heal); ok {
		g.active = append(g.active, heal.Name)
	}
	scope := g.model.Scope
	switch a := a.(type) {
	case sim.Hold:
		if scope.LongestHold == Unbounded {
			return
		}
		// One hold may catch what another releases, so all holds that overlap share a deadline.
		if c.Now() > g.release {
			g.release = c.Now().Add(scope.LongestHold)
		}
		c.Later(g.release, guarded{sim.Heal{Name: a.Name}, g})
	case sim.Heal:
		g.active = slices.DeleteFunc(g.active, func(name string) bool { return name == a.Name })
	case sim.Recover:
		if g.settled == nil {
			g.settled = map[sim.NodeID]sim.Time{}
		}
		g.settled[a.Node] = c.Now().Add(scope.Settle)
	}
}

// Repairs returns the actions that end, at a given time, the faults of a record that are still active, as [Guard.End] would. With
// them, the record stays within its scope if the run is made longer.
func (m *Model) Repairs(record sim.Schedule, at sim.Time) sim.Schedule {
	var repairs sim.Schedule
	add := func(a sim.Action) { repairs = append(repairs, sim.At{Time: at, Action: a}) }
	wallErrors := make([]time.Duration, m.Servers)
	for _, outage := range shrink.Outages(record) {
		fault := record[outage[0]].Action
		if step, ok := fault.(sim.StepWall); ok {
			wallErrors[step.Node] += step.By
		}
		repair := sim.Undo(fault)
		if len(outage) > 1 || repair == nil {
			continue
		}
		if during, waits := fault.(sim.CrashDuring); waits { // the crash must not come later
			add(sim.Crash{Node: during.Node})
		}
		if _, restarts := repair.(sim.Recover); !restarts || !m.NoRestarts {
			add(repair)
		}
	}
	for id, sum := range wallErrors {
		if sum != 0 {
			add(sim.StepWall{Node: sim.NodeID(id), By: -sum})
		}
	}
	return repairs
}

// ScopedStyle returns the style of a seed for a run whose model has a scope, and how long its faults last. The model may differ
// from the one under which the profile was learned, even in the number of servers.
//
// The style is that of [Profile.Style]. The run cannot use its noise, so the message types that would be late are held.
func (p *Profile) ScopedStyle(m *Model, seed uint64) (Style, time.Duration) {
	r := sim.NewRand(seed, sim.ForStudy, forScope)
	// A deposed leader shows its bugs only to clients that still reach it, so half of the runs leave the clients alone.
	hitsClients := r.Bool(0.5) || m.Servers == 1
	within := p.forSeed(seed).within(m, hitsClients)
	s := within.Style(seed)
	for _, name := range s.Noise.LateTypes {
		s.picked = append(s.picked, pickedType{name: name, hold: true})
		s.linger = 0.5
	}
	if m.Scope.From > 0 { // the crash points are armed before the first Init
		s.Early = false
		s.interrupted = handler{}
		s.approach = approach{}
	}
	if m.Scope.LongestOutage > 0 {
		s.outageAt = 0
	}
	s.Noise.Latency = max(m.Scope.Latency, shortestTimer)
	s.Disk = Disk{Latency: m.Scope.Write}
	if m.Scope.Write == 0 {
		s.crashOnWrite = 0
	}
	if s.Burst.Writes > 0 {
		return s, s.Burst.Until.Sub(m.Scope.From)
	}
	length := float64(s.ExpectedEvents()) * float64(p.eventGap)
	return s, time.Duration(min(length, float64(MaxFaultyTime)))
}

// within returns the profile for a run with a model that has a scope.
func (p *Profile) within(m *Model, hitsClients bool) *Profile {
	within := *p
	within.model = m
	within.servers = firstNodes(m.Servers)
	within.nodes = within.servers
	if hitsClients {
		within.nodes = firstNodes(m.Servers + m.Scope.Clients)
	}
	if len(p.groups) != m.Servers {
		within.groups = nil
	}
	return &within
}

// Scoped returns the guard for a run that carries out a style from [Profile.ScopedStyle]. The guard is no screener of the world,
// so the run must allow crashes inside an Init by itself, as its record will (scenario.Edits.Early).
func Scoped(m *Model, s *Style) *Guard {
	g := NewGuard(m)
	g.conditions.Early = s.Early
	return g
}
