package raftlog

import (
	"fmt"

	"lightcone/models/network"
	"lightcone/notebooks/checks/judge/internal/monitor"
	"lightcone/protocols/kv"
	"lightcone/sim"
)

// hunt returns the hunt of a stage.
func hunt(server func() sim.Process, r rules) *monitor.Hunt {
	servers := sim.Config{
		Nodes:   monitor.Servers,
		New:     func(sim.NodeID) sim.Process { return server() },
		Network: latency(),
		Limits:  sim.Limits{Events: 200_000}, // stops solutions that flood the network
	}
	client := clientConfig(monitor.Servers, r)
	if r.linearizable {
		// A store goes wrong when an old message meets a new request, and a client notices only if it then reads that key.
		servers.Network = network.Duplicate{Inner: latency(), P: 0.2, Lag: millis(0, 1000)}
		client.Workload = kv.Plain{Keys: 1, Think: 50 * ms, Gets: 2, Appends: 1}
	}
	noDeadline := []deadline{{begun: 0, done: sim.Never}}
	return &monitor.Hunt{
		// A history without reads is always linearizable, so only the last stage needs a store.
		Config:   kv.WithClients(servers, kv.Clients{Count: clients, Config: client}),
		Crashes:  true,
		Events:   1_000_000,
		Monitor:  func(f *monitor.Findings) monitor.HuntMonitor { return &recovery{cluster: newCluster(f, r, noDeadline)} },
		Recovery: answered,
	}
}

// recovery is the monitor of a hunt.
type recovery struct {
	*cluster
	asked [clients]int // the requests that each client had issued when the faults ended
}

func countsOf(v sim.View, client int) kv.Counts {
	return v.Process(sim.NodeID(monitor.Servers + client)).(*kv.Client).Counts
}

// Settle implements monitor.HuntMonitor.
func (r *recovery) Settle(v sim.View, lost []sim.NodeID) {
	r.lost = lost
	r.due = r.committed.Last()
	for client := range clients {
		r.asked[client] = countsOf(v, client).Asked
	}
}

// Recovered implements monitor.HuntMonitor. Each client must complete a new request, since the response to an older one may
// have been in flight already.
func (r *recovery) Recovered(v sim.View) error {
	for client, asked := range r.asked {
		if done := countsOf(v, client).OK; done <= asked {
			return fmt.Errorf("%v has no response to its request %d", sim.NodeID(monitor.Servers+client), done+1)
		}
	}
	return r.checkFollowers()
}
