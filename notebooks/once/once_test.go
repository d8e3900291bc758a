package once_test

import (
	"testing"
	"time"

	"lightcone/models/dist"
	"lightcone/models/fault"
	"lightcone/models/network"
	"lightcone/notebooks/checks/judge"
	"lightcone/sim"
	"lightcone/sim/simtest"
)

// TestReliable is worth 10 points: requests work on a reliable network.
func TestReliable(t *testing.T) {
	run(t, punctual())
}

// TestLoss is worth 30 points: each request takes effect once, although messages are lost.
func TestLoss(t *testing.T) {
	run(t, lossy(punctual()), partitions())
}

// TestDuplicates is worth 30 points: old and duplicated messages do no harm.
func TestDuplicates(t *testing.T) {
	run(t, lossy(disorderly()), partitions())
	hunt(t, simtest.HuntOptions{NoCrashes: true})
}

// TestRestarts is worth 30 points: the server may crash at any step.
func TestRestarts(t *testing.T) {
	onlyServer := []sim.NodeID{server}
	betweenHandlers := fault.Renewal{Kind: fault.Crash, Nodes: onlyServer, Up: millis(500, 3000), Down: millis(10, 200)}
	inAHandler := fault.Renewal{Kind: fault.Midway, Nodes: onlyServer, Up: millis(50, 400), Down: millis(100, 400), Effects: 4}
	run(t, lossy(disorderly()), partitions(), betweenHandlers, inAHandler)
	hunt(t, simtest.HuntOptions{})
}

const (
	longPause = 15 * time.Second           // lets the oldest duplicates reach a server that has no newer request
	healed    = sim.Time(55 * time.Second) // when faults end
	deadline  = sim.Time(10 * time.Minute) // leaves time for a client that has backed off for long
)

func millis(from, to float64) dist.Dist { return dist.Uniform{Lo: from * 1e6, Hi: to * 1e6} }

func punctual() sim.Network { return sim.ConstantDelay(10 * time.Millisecond) }

func lossy(inner sim.Network) sim.Network { return network.Loss{Inner: inner, P: 0.2} }

// disorderly delivers some duplicates during the next request, and others many requests later.
func disorderly() sim.Network {
	soon := network.Duplicate{Inner: network.Latency{Law: millis(5, 60)}, P: 0.25, Lag: millis(0, 500)}
	return network.Duplicate{Inner: soon, P: 0.25, Lag: millis(0, 10_000)}
}

// partitions outlast any small number of retries.
func partitions() fault.Law { return fault.Partitions{Up: millis(500, 3000), Down: millis(100, 3000)} }

// star connects the clients only to the server. Otherwise a client, which never crashes, could keep the ledger.
type star struct{ faulty sim.Network }

func (n star) Route(dst []sim.Copy, p *sim.Packet, r *sim.Rand) []sim.Copy {
	switch {
	case p.From != server && p.To != server:
		return dst
	case p.Now >= healed:
		return punctual().Route(dst, p, r)
	}
	return n.faulty.Route(dst, p, r)
}

// config returns the server and the clients. Each user pauses before its last request.
func config(net sim.Network, item func(sim.NodeID) string, pause time.Duration) sim.Config {
	return sim.Config{
		Nodes:      1 + clients,
		Servers:    1,
		New:        func(id sim.NodeID) sim.Process { return newNode(id, item(id), pause) },
		Network:    star{net},
		Until:      deadline,
		Limits:     sim.Limits{Events: 200_000}, // stops a solution that floods the network
		Properties: properties(),
	}
}

// run runs the server and the clients with many seeds. If those pass, it runs them again with one item for all clients.
func run(t *testing.T, net sim.Network, faults ...fault.Law) {
	t.Helper()
	judge.RefuseSharedVariables(t, "once.go")
	for _, item := range []func(sim.NodeID) string{ownItem, sameItem} {
		if t.Failed() {
			return
		}
		cfg := config(net, item, longPause)
		if len(faults) > 0 {
			cfg.Faults = []sim.Fault{fault.Model{Laws: faults, Until: healed}}
		}
		simtest.Run(t, cfg, simtest.Options{})
	}
}

// hunt lets the simulator choose the faults, if the seeds of run have passed.
func hunt(t *testing.T, o simtest.HuntOptions) {
	t.Helper()
	if t.Failed() {
		return
	}
	cfg := config(network.Latency{Law: millis(5, 60)}, ownItem, 0)
	cfg.Until = sim.Time(10 * time.Second)
	o.BoundedClocks = true
	o.NoPauses = true
	o.NoSlowWrites = true
	o.NoWallSteps = true
	o.NoReboots = true
	o.NoClientCrashes = true
	// The network becomes timely within 20 times the time scale, so no message is more than ten seconds late.
	o.Stabilizes = true
	o.MaxDelay = 60 * time.Millisecond
	o.TimeScale = 490 * time.Millisecond
	o.Settle = time.Duration(deadline)
	o.Events = 300_000
	simtest.Hunt(t, cfg, o)
}
