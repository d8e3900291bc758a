package main

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"lightcone/protocols/consensus"
	"lightcone/protocols/etcdraft"
	"lightcone/protocols/raft"
	"lightcone/sim"
)

// seeds is the number of simulated failovers for each case and model.
const seeds = 2000

// A model is a protocol with the settings of a real cluster.
type model struct {
	name      string
	newServer func(sim.NodeID) sim.Process
}

// models translates etcd's flags, and fits nothing. etcd ticks once per heartbeat, samples its timeouts from between one
// and two election timeouts, and always checks its quorum.
func models(s settings) ([]model, error) {
	library := etcdraft.Config{
		Servers:     s.servers,
		ElectionMin: s.election,
		Heartbeat:   s.heartbeat,
		Tick:        s.heartbeat,
		PreVote:     s.preVote,
		CheckQuorum: true,
	}
	builtIn := raft.Config{
		Servers:     s.servers,
		ElectionMin: s.election,
		ElectionMax: 2 * s.election,
		Heartbeat:   s.heartbeat,
		PreVote:     s.preVote,
		CheckQuorum: true,
	}
	newEtcdraft := func(id sim.NodeID) sim.Process { return etcdraft.New(id, library) }
	newRaft, err := raft.Factory(builtIn)
	if err := errors.Join(library.Validate(), err); err != nil {
		return nil, fmt.Errorf("%v: %w", s, err)
	}
	return []model{{"etcdraft", newEtcdraft}, {"raft", newRaft}}, nil
}

// A measuredDisk samples the time of each write from the sync times of the real failovers.
type measuredDisk []failover

func (d measuredDisk) Latency(_ sim.Time, _ sim.NodeID, _ string, _ any, r *sim.Rand) time.Duration {
	return d[r.IntN(len(d))].sync
}

// Fate does not matter, since the crashed leader never restarts.
func (measuredDisk) Fate(sim.NodeID, string, any, *sim.Rand) sim.WriteFate { return sim.WriteGone }

// simulate adds a sample of each model to the comparison.
func (c *comparison) simulate() error {
	all, err := models(c.settings)
	if err != nil {
		return err
	}
	for _, m := range all {
		simulated, err := m.sample(c.settings, measuredDisk(c.measured.failovers))
		if err != nil {
			return err
		}
		c.simulated = append(c.simulated, simulated)
	}
	return nil
}

// sample simulates one failover for each seed.
func (m model) sample(s settings, disk sim.Disk) (sample, error) {
	simulated := sample{source: m.name}
	for seed := range uint64(seeds) {
		f, err := m.failOver(s, disk, seed)
		if err != nil {
			return sample{}, fmt.Errorf("%s with %v, seed %d: %w", m.name, s, seed, err)
		}
		simulated.failovers = append(simulated.failovers, f)
	}
	return simulated, nil
}

// failOver crashes the leader of a healthy cluster. Handlers take no time, and messages only the added delay.
func (m model) failOver(s settings, disk sim.Disk, seed uint64) (failover, error) {
	w, err := sim.New(sim.Config{
		Seed:    seed,
		Nodes:   s.servers,
		New:     m.newServer,
		Network: sim.ConstantDelay(s.delay),
		Disk:    disk,
	})
	if err != nil {
		return failover{}, err
	}
	defer w.Close()
	term, err := awaitLeaderAfter(w, s.servers, 0)
	if err != nil {
		return failover{}, err
	}

	// The first leader can be deposed by a candidate that has not heard of it, so wait until one keeps its term.
	// The random part makes the crash equally likely at any time between two heartbeats.
	r := sim.NewRand(seed, 0)
	leader := sim.Nobody
	for leader == sim.Nobody {
		if err := w.RunUntil(w.Now().Add(s.election + r.Duration(0, s.heartbeat))); err != nil {
			return failover{}, err
		}
		latest, _ := consensus.Leadership(w.View(), s.servers)
		if latest == term {
			leader = servingLeader(w.View(), s.servers)
		}
		term = latest
	}

	crashed := w.Now()
	if err := w.Act(sim.Crash{Node: leader}); err != nil {
		return failover{}, err
	}
	next, err := awaitLeaderAfter(w, s.servers, term)
	return failover{took: w.Now().Sub(crashed), terms: int(next - term)}, err
}

// awaitLeaderAfter runs until a server wins a term above the given one, and returns that term.
func awaitLeaderAfter(w *sim.World, servers int, term uint64) (uint64, error) {
	deadline := w.Now().Add(time.Hour)
	for w.Now() < deadline && w.Step() {
		if latest, _ := consensus.Leadership(w.View(), servers); latest > term {
			return latest, nil
		}
	}
	return 0, cmp.Or(w.Err(), errors.New("no leader was elected within an hour"))
}

// servingLeader returns the leader that a majority follows, or sim.Nobody.
func servingLeader(v sim.View, servers int) sim.NodeID {
	for id := range sim.NodeID(servers) {
		if consensus.ServesAt(v, id) {
			return id
		}
	}
	return sim.Nobody
}
