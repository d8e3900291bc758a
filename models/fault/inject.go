package fault

import (
	"fmt"
	"slices"
	"time"

	"lightcone/models/dist"
	"lightcone/sim"
)

// CrashAt crashes nodes at a time, and restarts them after length. With a length of 0, they stay down. It is the flag
// --crash 1@10s+5s:
//
//	fault.CrashAt(10*time.Second, 5*time.Second, 1)
func CrashAt(at, length time.Duration, nodes ...sim.NodeID) Spec {
	s := fixedSpec(Crash.String(), at, length)
	s.Nodes = nodes
	return s
}

// PauseAt pauses nodes at a time, and resumes them after length. With a length of 0, they stay paused. It is the flag --pause.
func PauseAt(at, length time.Duration, nodes ...sim.NodeID) Spec {
	s := fixedSpec(Pause.String(), at, length)
	s.Nodes = nodes
	return s
}

// Side lists the nodes on one side of a partition.
type Side []sim.NodeID

// PartitionAt separates two sides at a time, and reconnects them after length. With a length of 0, they stay apart. A node
// that is on neither side can reach both. It is the flag --partition 0/1@10s+5s:
//
//	fault.PartitionAt(10*time.Second, 5*time.Second, fault.Side{0}, fault.Side{1})
func PartitionAt(at, length time.Duration, a, b Side) Spec {
	s := fixedSpec("partition", at, length)
	s.From = a
	s.To = b
	return s
}

func fixedSpec(kind string, at, length time.Duration) Spec {
	s := Spec{Kind: kind, At: new(sim.Time(at))}
	if length != 0 {
		s.For = &length
	}
	return s
}

// RandomCrashes crashes and restarts every server at random, for as long as the run lasts. A server is up for mtbf and down
// for mttr on average, and both times are exponentially distributed. It is the flag --failures server=MTTR/MTBF.
func RandomCrashes(mtbf, mttr time.Duration) Spec {
	return Spec{
		Kind: Crash.String(),
		Up:   dist.Exponential{Mean: float64(mtbf)},
		Down: dist.Exponential{Mean: float64(mttr)},
	}
}

// Inject returns the value of sim.Config.Faults for a list of faults. It combines them as a scenario does: a node stays down
// until the last of its outages has ended, and each partition heals on its own. Pass all faults of a run in one call. To
// target a role, such as the leader, use an [Agenda].
//
// If the list has only the results of [CrashAt], [PauseAt] and [PartitionAt], Inject returns one sim.Schedule, which a model
// checker accepts too. sim.New refuses an invalid fault, and a run fails at an action on a node that does not exist.
func Inject(faults ...Spec) []sim.Fault {
	faults = slices.Clone(faults)
	if !slices.ContainsFunc(faults, dependsOnRun) {
		if schedule, err := scheduleOf(faults); err == nil {
			return []sim.Fault{schedule}
		}
	}
	return []sim.Fault{&growingPlan{faults: faults}}
}

// dependsOnRun reports whether the actions of a fault depend on the seed, or on which other nodes exist.
func dependsOnRun(s Spec) bool {
	if s.At == nil || s.OneOf || s.Reboot > 0 || len(s.Roles) > 0 {
		return true
	}
	if s.Kind == "partition" {
		return s.From == nil || s.To == nil
	}
	return s.Kind != Crash.String() && s.Kind != Pause.String()
}

// scheduleOf returns the actions of faults that do not depend on the run.
func scheduleOf(faults []Spec) (sim.Schedule, error) {
	a := Agenda{Faults: faults}
	for _, s := range faults {
		for _, id := range slices.Concat(s.Nodes, s.From, s.To) {
			a.Nodes = max(a.Nodes, int(id)+1)
		}
	}
	plan, err := a.Draw(0)
	return a.Schedule(plan), err
}

// growingPlan is a list of faults whose plan is generated during the run. A hunt decides only then when its runs end, so the plan
// covers the time up to a horizon, and is generated again for twice that time when it is used up. The longer plan starts
// with the shorter one, since each node and generator has its own random stream.
type growingPlan struct {
	faults   []Spec
	seed     uint64
	horizon  sim.Time
	schedule sim.Schedule // never modified, so clones share it
	next     int
}

// Validate reports every problem with the faults. sim.New calls it.
func (g *growingPlan) Validate(nodes int) error {
	for i, s := range g.faults {
		// The action of such a fault carries its own end, which a plan omits if it lies beyond the horizon.
		if len(s.Roles) > 0 {
			return fmt.Errorf("fault: Inject: fault %d targets a role, want only nodes; for roles, use an Agenda", i)
		}
	}
	a := Agenda{Faults: g.faults, Nodes: nodes, Until: firstHorizon}
	_, err := a.Draw(0)
	return err
}

const firstHorizon sim.Time = sim.Second

// Next implements sim.Fault.
func (g *growingPlan) Next(_ sim.Time, v sim.View, r *sim.Rand) (sim.Time, sim.Action, bool) {
	if g.horizon == 0 {
		g.seed = planSeed(v, *r)
	}
	for g.next == len(g.schedule) {
		if g.horizon > sim.Never/2 {
			return 0, nil, false
		}
		g.horizon = max(firstHorizon, 2*g.horizon)
		a := Agenda{Faults: g.faults, Nodes: v.Servers(), Clients: v.Nodes() - v.Servers(), Until: g.horizon}
		plan, err := a.Draw(g.seed)
		if err != nil {
			panic(err)
		}
		g.schedule = a.Schedule(plan)
	}
	e := g.schedule[g.next]
	g.next++
	return e.Time, e.Action, true
}

// planSeed returns the run's seed if r is the stream of the first entry of Config.Faults, so that the run has the faults of a
// scenario. With any other stream, the faults follow from that stream.
func planSeed(v sim.View, r sim.Rand) uint64 {
	if r == sim.FaultRand(v.Seed(), 0) {
		return v.Seed()
	}
	return r.Uint64()
}

// CloneFault implements sim.FaultCloner.
func (g *growingPlan) CloneFault() sim.Fault { return new(*g) }

// OnServers returns a copy whose random crashes hit only the given nodes. Package clustertest calls it, since its clients can
// have any IDs.
func (g *growingPlan) OnServers(servers []sim.NodeID) sim.Fault {
	faults := slices.Clone(g.faults)
	for i, s := range faults {
		if s.Kind == Crash.String() && s.At == nil && s.Nodes == nil && s.Trace == nil {
			faults[i].Nodes = servers
		}
	}
	return &growingPlan{faults: faults}
}

// Scheduled returns the actions that are the same in every run. simtest.Run checks that they act.
func (g *growingPlan) Scheduled() sim.Schedule {
	schedule, _ := scheduleOf(slices.DeleteFunc(slices.Clone(g.faults), dependsOnRun)) // Validate reports the error
	return schedule
}
