// Package stores has the checks of a declared store that kvtest and lightcone tolerates add to those of kv.WithClients.
package stores

import (
	"errors"
	"slices"

	"lightcone/internal/search/hunted"
	"lightcone/protocols/declare"
	"lightcone/protocols/kv"
	"lightcone/sim"
	"lightcone/sim/check"
	"lightcone/sim/property"
)

const convergence = "convergence"

// WithConvergence returns cfg with the liveness property that a store's replicas agree once its clients have stopped. The
// property compares what the check convergence of a scenario compares: the sets of Instance.Replication, or else the servers
// that implement kv.Stored. If the store has neither, a hunt is undecided unless it has a property of convergence of its own.
func WithConvergence(cfg sim.Config, in *declare.Instance) sim.Config {
	stored := property.ConvergesAfter((*kv.Client).Stop, dataOf)
	isOwn := func(p sim.Property) bool { return p.Name == convergence || p.Name == stored.Name }
	if slices.ContainsFunc(cfg.Properties, isOwn) {
		return cfg
	}
	p := sim.Property{Name: convergence, Mode: sim.Eventually}
	switch {
	case in.Replication != nil:
		p.CatchUp = in.Replication.Repair
		p.Fresh = afterClientsStop(func() func(sim.View) error { return (&replicaSets{Replication: in.Replication}).check })
	case hasStoredServer(cfg):
		p.Fresh = afterClientsStop(stored.Fresh)
	default:
		p.Fresh = requireOwnProperty
	}
	cfg.Properties = append(slices.Clip(cfg.Properties), p)
	return cfg
}

func hasStoredServer(cfg sim.Config) bool {
	for id := range sim.NodeID(cfg.Servers) {
		if _, ok := innermost(cfg.New(id)).(kv.Stored); ok {
			return true
		}
	}
	return false
}

// innermost returns a process as sim.View.Process shows it.
func innermost(p sim.Process) sim.Process {
	if wrapper, ok := p.(sim.Wrapper); ok {
		return innermost(wrapper.Inner())
	}
	return p
}

// afterClientsStop lets a check of convergence fail only in a hunt. Nothing else stops the clients, so a write may be in flight
// at the end of any run. simtest.Run is then undecided unless the replicas agree at the end of some run.
func afterClientsStop(fresh func() func(sim.View) error) func() func(sim.View) error {
	return func() func(sim.View) error {
		check := fresh()
		var run *hunted.Run
		var agreed *hunted.Goal
		return func(v sim.View) error {
			if run == nil {
				run = hunted.Of(v)
			}
			err := check(v)
			if run.Phase != hunted.NoHunt {
				return err
			}
			if agreed == nil {
				agreed = run.Goal("the replicas differed at the end of every run, while the clients still wrote; " +
					"check convergence with simtest.Hunt, which stops the clients")
			}
			agreed.Reached = err == nil || err == sim.ErrHoldsForNow
			return sim.ErrHoldsForNow
		}
	}
}

func dataOf(server kv.Stored) map[string]string {
	data := map[string]string{}
	for _, pair := range server.Store().Dump() {
		data[pair.Key] = pair.Value
	}
	return data
}

// requireOwnProperty returns a check that always holds. Its goal is reached if the test has added property.ConvergesAfter.
func requireOwnProperty() func(sim.View) error {
	var goal *hunted.Goal
	return func(v sim.View) error {
		run := hunted.Of(v)
		if goal == nil {
			goal = run.Goal("the store promises convergence, but the states of its replicas are not known; " +
				"implement kv.Stored, set Instance.Replication, or add property.ConvergesAfter")
		}
		goal.Reached = len(run.Stops) > 0
		return nil
	}
}

// replicaSets checks the convergence of a store with Instance.Replication, in one run.
type replicaSets struct {
	*declare.Replication
	run  *hunted.Run // nil before the first check
	goal *hunted.Goal
}

var errFaultsGoOn = errors.New("the faults have not ended")

func (r *replicaSets) check(v sim.View) error {
	if r.run == nil {
		r.run = hunted.Of(v)
		r.run.Stops = append(r.run.Stops, stopClients)
		r.goal = r.run.Goal(`"convergence" checked nothing, since no run had two replicas with data that had to agree; check Instance.Replication`)
	}
	if r.run.Phase == hunted.Faulty {
		return errFaultsGoOn
	}
	// As in a scenario, a difference proves nothing while a replica is down or cut off.
	if r.run.HasLastingFaults || r.MayDiffer != nil && r.MayDiffer(v) != "" {
		return sim.ErrHoldsForNow
	}
	for _, set := range r.Sets(v) {
		if err := r.compare(set, v); err != nil {
			return err
		}
	}
	return sim.ErrHoldsForNow // outside a hunt, a later write may still undo the agreement
}

func (r *replicaSets) compare(set declare.ReplicaSet, v sim.View) error {
	var replicas []check.Replica
	for _, id := range set.Nodes {
		if v.Up(id) {
			replicas = append(replicas, check.Replica{Name: id.String(), State: set.State(id)})
		}
	}
	if len(replicas) > 1 && len(replicas[0].State) > 0 {
		r.goal.Reached = true
	}
	if report := check.Convergence(nil, check.Options{Replicas: replicas}); report.Verdict == check.Violated {
		return errors.New(report.Detail)
	}
	return nil
}

func stopClients(v sim.View) {
	for id := range sim.NodeID(v.Nodes()) {
		if client, ok := v.Process(id).(*kv.Client); ok {
			client.Stop()
		}
	}
}
