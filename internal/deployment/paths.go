package deployment

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"lightcone/experiments/scenario"
	"lightcone/internal/input/amount"
	"lightcone/internal/setup/failures"
	"lightcone/models/fault"
	"lightcone/protocols/declare"
	"lightcone/sim"
	"lightcone/sim/measure"
)

// This file runs every sequence of one or two failures and their repairs. Real failures are years apart, and nothing but
// heartbeats happens between them, so each step is only as long as a failover.

// A serverSet has a bit for each server. It holds more than maxServers.
type serverSet uint64

func setOf(servers []int) (set serverSet) {
	for _, node := range servers {
		set |= 1 << node
	}
	return set
}

func (s serverSet) has(node int) bool { return s>>node&1 == 1 }

// A path lists the servers that are down at each step. After its last step, all are repaired.
type path struct {
	steps  [3]serverSet
	length int
}

func single(a serverSet) path { return path{[3]serverSet{a}, 1} }

// pair returns the path in which a fails, then b, and one of them is repaired, which leaves the other.
func pair(a, b, left serverSet) path { return path{[3]serverSet{a, a | b, left}, 3} }

// A step is what the service did while some servers were down.
type step struct {
	StaysDown bool    // it was down at the end, and is taken to be so until the next failure or repair
	Outage    float64 // otherwise, the seconds for which it was down

	needsRepair bool // the protocol says that it cannot recover by itself
}

// maxFailureSets limits the different sets of servers that fail together, since the runs grow with its square.
const maxFailureSets = 40

// An enumeration holds the paths of a point's failures.
type enumeration struct {
	*point
	model failures.Model
	paths []path
	// starts has the scenario for each server that may lead when a path begins.
	starts  []*scenario.Scenario
	leaders []int     // the leader of each start; nil if there is only one start
	tenure  []float64 // for each start, the share of the time in which it holds in the long run
	rounds  int       // the number of runs of a single failure from each start
}

// minRounds gives the failovers a confidence interval.
const minRounds = 4

// newEnumeration returns nil if the scenario has no random crashes.
func newEnumeration(p *point, seeds int) (*enumeration, error) {
	e := &enumeration{point: p, model: p.given.Failures()}
	if len(e.model.Components) == 0 {
		return nil, nil
	}
	if e.neverRejoins() {
		return e, nil
	}
	var sets []serverSet
	for _, c := range e.model.Components {
		if set := setOf(c.Servers); !slices.Contains(sets, set) {
			sets = append(sets, set)
		}
	}
	if len(sets) > maxFailureSets {
		return nil, fmt.Errorf("lightcone: %s has %d servers, zones and sites that fail, want at most %d for the downtime per year", p.given.Name, len(sets), maxFailureSets)
	}
	for _, a := range sets {
		e.paths = append(e.paths, single(a))
	}
	for _, a := range sets {
		for _, b := range sets {
			e.paths = append(e.paths, pair(a, b, a))
			if a != b {
				e.paths = append(e.paths, pair(a, b, b))
			}
		}
	}
	if err := e.readStarts(); err != nil {
		return nil, err
	}
	e.tenure = tenures(e.leaders, e.model.Components)
	e.rounds = max(minRounds, (seeds+len(e.starts)-1)/len(e.starts))
	return e, nil
}

// neverRejoins reports whether a repaired server stays out of the service.
func (p *point) neverRejoins() bool { return p.instance.Assumes.Excludes&declare.Restarts != 0 }

// readStarts reads the scenarios without their faults. They need no checks, which the cases have, and no clients if the
// store says when it serves.
func (e *enumeration) readStarts() error {
	sets := []string{"checks=[]", "clients.start=" + amount.Short(e.pace.start)}
	if e.declaresService() && !e.confinesClients() {
		sets[1] = "clients=null"
	}
	// The user's own placement holds, and not that of the cases.
	sets = append(sets, "leader="+cmp.Or(quotedList(e.given.Leader), "null"), "duration="+amount.Short(e.pace.faultAt(0)+5*e.longestStep()))

	transfers := []string{"null"}
	if e.firstLeader != sim.Nobody && len(e.given.Leader) == 0 {
		transfers = nil
		e.leaders = e.replicas()
		for _, node := range e.leaders {
			transfers = append(transfers, "["+e.transferTo(node)+"]")
		}
	}
	for _, faults := range transfers {
		s, err := e.calm.With(append(slices.Clip(sets), "faults="+faults)...)
		if err != nil {
			return err
		}
		e.starts = append(e.starts, s)
	}
	return nil
}

// confinesClients reports whether the service is up only while the clients of each site have a server of their own.
func (p *point) confinesClients() bool { return p.calm.Clients.Near && p.instance.Covers != nil }

// transferTo returns the fault that moves the leader to a server once, before the clients start.
func (p *point) transferTo(node int) string {
	const ask = "{kind: ask, node: %s, operation: transfer, peers: [%d], at: %s}"
	return fmt.Sprintf(ask, p.calm.Declaration().LeadingRole(), node, amount.Short(p.pace.start/2))
}

// shortestStep is nearly always enough for a failover, and longestStep is enough by the protocol's own guarantee.
func (e *enumeration) shortestStep() time.Duration {
	if e.declaresService() {
		return max(8*e.pace.detection, 3*e.pace.expiry)
	}
	return e.pace.watched
}

func (e *enumeration) longestStep() time.Duration {
	if e.declaresService() { // an election may take several attempts, but a lease expires only once
		return max(e.pace.settles, 32*e.pace.detection, e.shortestStep())
	}
	return max(e.pace.settles, 4*e.shortestStep())
}

// runsOf returns the number of runs of a path. Pairs add little to the failovers, so one round is enough for them. Whether a
// majority is left does not depend on the leader either, unless failures are so common that those failovers count.
func (e *enumeration) runsOf(p path) int {
	switch {
	case p.length == 1:
		return e.rounds * len(e.starts)
	case e.countsVoters() && e.arePairsRare():
		return 1
	}
	return len(e.starts)
}

// arePairsRare reports whether fewer than one failure in fifty overlaps with another.
func (e *enumeration) arePairsRare() bool { return newChain(e.model.Components, 1).overlap() < 0.02 }

// A pathRunner runs one path.
type pathRunner struct {
	*enumeration
	path      path
	firstSeed uint64
	watch     scenario.Watch
}

// run returns the record of a replication, which has a step for each of the path's, and one for the last repair.
func (r pathRunner) run(replication int) ([]byte, error) {
	steps, err := r.runWith(replication, r.shortestStep())
	mayRecover := func(s step) bool { return s.StaysDown && !s.needsRepair }
	mayTakeLonger := r.longestStep() > r.shortestStep()
	if err == nil && mayTakeLonger && slices.ContainsFunc(steps, mayRecover) { // a slow failover must not count as down until the repair
		steps, err = r.runWith(replication, r.longestStep())
	}
	if err != nil {
		return nil, err
	}
	return json.Marshal(steps)
}

func (r pathRunner) runWith(replication int, length time.Duration) ([]step, error) {
	seed := r.firstSeed + uint64(replication)
	plan, err := r.starts[replication%len(r.starts)].Plan(seed)
	if err != nil {
		return nil, err
	}
	sets := append(slices.Clone(r.path.steps[:r.path.length]), 0)
	periods := make([]measure.Span, len(sets))
	needsRepair := make([]bool, len(sets))
	var faults fault.Plan
	if r.confinesClients() { // only the sites of the clients matter, and their requests would slow the run
		for client := len(r.layout.Servers); client < plan.Config.Nodes; client++ {
			faults = append(faults, sim.At{Action: sim.Crash{Node: sim.NodeID(client)}})
		}
	}
	var down serverSet
	at := sim.Time(r.pace.faultAt(seed))
	for i, next := range sets {
		faults = append(faults, r.transition(at, down, next)...)
		down = next
		periods[i] = measure.Span{From: at, To: at.Add(length + r.pace.phase(seed+uint64(i)+1))}
		at = periods[i].To
		if lacks := plan.Instance.Lacks; lacks != nil {
			faults = append(faults, sim.At{Time: at - 1, Action: diagnosis{lacks, &needsRepair[i]}})
		}
	}
	plan.Config.Faults = append(plan.Config.Faults, faults.Schedule())
	plan.Config.Until = at

	o, err := plan.Execute(scenario.Execution{Lean: true, Watch: r.watch})
	if err != nil {
		return nil, err
	}
	if o.Result.Now < at {
		return nil, fmt.Errorf("lightcone: a run for the downtime of %s ended early: %w", r.given.Name, o.Result.Err)
	}
	steps := make([]step, len(sets))
	for i, period := range periods {
		steps[i] = r.stepIn(o.Served, period)
		steps[i].needsRepair = needsRepair[i]
	}
	return steps, nil
}

// diagnosis is the action that asks the protocol whether its service needs a repair.
type diagnosis struct {
	lacks       func(sim.View) (cause, detail string)
	needsRepair *bool
}

func (d diagnosis) Apply(c *sim.Control) {
	cause, _ := d.lacks(c.View)
	*d.needsRepair = cause != ""
}

func (diagnosis) String() string { return "ask what the service lacks" }

// OnlyPlans tells the engine that the action changes nothing.
func (diagnosis) OnlyPlans() {}

// stepIn returns what the service did in a period.
func (r pathRunner) stepIn(served *measure.Report, period measure.Span) step {
	last := measure.Span{From: period.To - 1, To: period.To}
	if !r.declaresService() { // a stall ends with the last operation that a repair came too late for
		last = measure.Span{From: period.From + (period.To-period.From)/2, To: period.To}
	}
	if served.DownIn(last) > 0 {
		return step{StaysDown: true}
	}
	return step{Outage: served.DownIn(period).Seconds()}
}

// transition returns the crashes and recoveries that lead from one set of servers that are down to another.
func (e *enumeration) transition(at sim.Time, from, to serverSet) (faults fault.Plan) {
	for node := range e.layout.Servers {
		switch id := sim.NodeID(node); {
		case to.has(node) && !from.has(node):
			faults = append(faults, sim.At{Time: at, Action: sim.Crash{Node: id}})
		case from.has(node) && !to.has(node):
			faults = append(faults, sim.At{Time: at, Action: sim.Recover{Node: id}})
		}
	}
	return faults
}
