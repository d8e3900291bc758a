// Package memberlist_test runs github.com/hashicorp/memberlist under simulated faults, through its public API.
package memberlist_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/memberlist"

	"lightcone/models/dist"
	"lightcone/models/fault"
	"lightcone/models/network"
	"lightcone/sim"
	"lightcone/sim/clustertest"
)

func TestCluster(t *testing.T) { clustertest.Run(t, setup) }

// cluster is the state that all nodes share. A node can stall or crash while it holds a lock, so it uses atomics.
type cluster struct {
	config    memberlist.Config // the template for every node
	encrypted bool
	restless  bool // the nodes also leave, shut down and start again of their own accord
	hosts     []*host
	faultsEnd time.Duration
	absent    *host // shuts down for good when the faults end, if not nil
	leaver    *host // updates its metadata and leaves, once the cluster has converged
	converged atomic.Bool
	departed  atomic.Bool // the leaver has left
}

// host is the state of a node that survives its crashes.
type host struct {
	name     string
	running  atomic.Bool            // it has a Memberlist that has not been shut down
	serving  atomic.Int64           // the value of starts from the end of Create until Leave or Shutdown, and otherwise zero
	starts   atomic.Int64           // how many it has created
	version  atomic.Int64           // of its metadata
	keyStage atomic.Int64           // see rotateKey
	settled  atomic.Bool            // it has stopped changing its metadata
	member   atomic.Pointer[member] // the latest
	problem  atomic.Pointer[string]
	reliable atomic.Int64 // how many final messages it has received
}

func (h *host) meta() string { return fmt.Sprint(h.name, " version ", h.version.Load()) }

func pick[T any](choices ...T) T { return choices[rand.N(len(choices))] }

// setup picks a cluster, a configuration and faults at random.
func setup(c *clustertest.Cluster) {
	k := &cluster{config: randomConfig(), encrypted: pick(false, true), restless: pick(false, true)}
	c.SharedMemory = true
	for i := range pick(2, 2, 3, 3, 4, 5) {
		h := &host{name: fmt.Sprint("member-", i+1)}
		h.problem.Store(new("it has not finished its workload"))
		k.hosts = append(k.hosts, h)
		c.Node(h.name, func() error { return k.run(h) })
	}
	if len(k.hosts) > 2 && pick(false, true) {
		k.absent = pick(k.hosts...)
	}
	k.leaver = pick(k.survivors()...)
	k.faultsEnd = 2 * k.detectionBound()
	c.Client("checker", k.awaitConvergence)
	c.Duration = 3 * k.deadline()
	c.Stall = pick(0, time.Millisecond, k.config.ProbeTimeout/4)
	c.Network, c.Faults = k.randomNetwork(), k.randomFaults(c.Servers())
	c.Property(sim.Property{Name: "track crashes", Check: func(v sim.View) error {
		for id, h := range k.hosts {
			if !v.Up(sim.NodeID(id)) {
				h.running.Store(false)
				h.serving.Store(0)
			}
		}
		return nil
	}})
}

func randomConfig() memberlist.Config {
	c := *memberlist.DefaultLANConfig()
	c.ProtocolVersion = pick[uint8](memberlist.ProtocolVersionMin, memberlist.ProtocolVersion2Compatible, memberlist.ProtocolVersionMax)
	c.ProbeInterval = pick(200*time.Millisecond, time.Second)
	c.ProbeTimeout = c.ProbeInterval / pick[time.Duration](2, 5)
	c.TCPTimeout = c.ProbeInterval * pick[time.Duration](2, 10)
	c.PushPullInterval = c.ProbeInterval * pick[time.Duration](5, 30)
	c.GossipInterval = c.ProbeInterval / pick[time.Duration](1, 2, 5)
	c.GossipToTheDeadTime = c.ProbeInterval * pick[time.Duration](3, 30)
	c.DeadNodeReclaimTime = c.ProbeInterval * pick[time.Duration](0, 5)
	c.GossipNodes, c.IndirectChecks, c.RetransmitMult = pick(1, 3), pick(0, 1, 3), pick(2, 4)
	c.SuspicionMult, c.SuspicionMaxTimeoutMult, c.AwarenessMaxMultiplier = pick(2, 3, 4), pick(1, 3), pick(1, 2, 4)
	c.DisableTcpPings, c.EnableCompression, c.RequireNodeNames = pick(false, true), pick(false, true), pick(false, true)
	c.UDPBufferSize, c.HandoffQueueDepth = pick(512, 1400, 9000), pick(16, 1024)
	return c
}

// detectionBound is twice the longest time that a node needs to declare a peer dead without help. The node probes
// every peer within two rounds, at its slowest rate, and then waits for the longest suspicion timeout.
func (k *cluster) detectionBound() time.Duration {
	c, n := &k.config, len(k.hosts)
	suspicion := c.SuspicionMaxTimeoutMult * c.SuspicionMult * int(math.Ceil(math.Log10(float64(n+1))))
	return 2 * time.Duration(2*n*c.AwarenessMaxMultiplier+suspicion) * c.ProbeInterval
}

// callLimit is longer than any call may take: a pause, and a dial and an exchange with every peer.
func (k *cluster) callLimit() time.Duration {
	return k.faultsEnd + 4*time.Duration(len(k.hosts))*k.config.TCPTimeout
}

// deadline is the time by which the cluster must have converged.
func (k *cluster) deadline() time.Duration {
	return k.faultsEnd + 2*k.callLimit() + 10*time.Duration(len(k.hosts))*k.config.PushPullInterval
}

// calm reports whether all faults have healed.
func (k *cluster) calm() bool { return clustertest.Now() > sim.Time(k.faultsEnd) }

// randomNetwork reorders, loses and duplicates packets until the faults end.
func (k *cluster) randomNetwork() sim.Network {
	slowest := pick(2*time.Millisecond, k.config.ProbeTimeout)
	delay := network.Latency{Law: dist.Uniform{Lo: 500 * sim.Microsecond, Hi: float64(slowest)}}
	lag := dist.Exponential{Mean: float64(k.config.ProbeInterval)}
	return network.Phases{
		{Network: network.Loss{P: pick(0, 0.02, 0.2), Inner: network.Duplicate{P: pick(0, 0.1), Lag: lag, Inner: delay}}},
		{From: sim.Time(k.faultsEnd), Network: sim.ConstantDelay(time.Millisecond)},
	}
}

// randomFaults returns many short faults, or lasting ones, or both. A lasting fault starts early and usually outlasts
// failure detection. Each node has at most one.
func (k *cluster) randomFaults(nodes []sim.NodeID) []sim.Fault {
	short := fault.Chaos(k.faultsEnd, nodes)
	lasting, end := fault.Model{Until: short.Until}, float64(k.faultsEnd)
	for _, id := range nodes[pick(0, 0, 1):] {
		renewal := fault.Renewal{Nodes: []sim.NodeID{id}, Up: dist.Uniform{Hi: end / 3}, Down: dist.Uniform{Lo: end / 3, Hi: 2 * end}}
		renewal.Kind = pick(fault.Crash, fault.Crash, fault.Pause, fault.Isolate, fault.OmitSend, fault.OmitReceive)
		if renewal.Name = fmt.Sprint("lasting-", id); renewal.Kind == fault.OmitSend || renewal.Kind == fault.OmitReceive {
			renewal.Degree.P = 1
		}
		lasting.Laws = append(lasting.Laws, renewal)
	}
	return pick([]sim.Fault{short}, []sim.Fault{lasting}, []sim.Fault{short, lasting})
}

// survivors returns the hosts that run after the faults.
func (k *cluster) survivors() []*host { return without(k.hosts, k.absent) }

func without(hosts []*host, h *host) []*host {
	return slices.DeleteFunc(slices.Clone(hosts), func(o *host) bool { return o == h })
}

// awaitConvergence waits until no survivor reports a problem and each has a final message from every other. It then
// waits for the leaver.
func (k *cluster) awaitConvergence() error {
	time.Sleep(k.faultsEnd)
	for {
		time.Sleep(k.config.ProbeInterval)
		var problems string
		for _, h := range k.survivors() {
			if p := *h.problem.Load(); p != "" {
				problems += fmt.Sprintf("\n%s: %s", h.name, p)
			} else if got, want := h.reliable.Load(), int64(len(k.survivors())-1); got != want {
				problems += fmt.Sprintf("\n%s: it has received %d of %d final messages", h.name, got, want)
			}
		}
		if problems == "" {
			break
		}
		if clustertest.Now() > sim.Time(k.deadline()) {
			check := "the cluster converges"
			if k.absent != nil {
				check = "the survivors converge while a node is down"
			}
			clustertest.Fail(check, "%v after the last fault:%s", k.deadline()-k.faultsEnd, problems)
		}
	}
	k.converged.Store(true)
	for !k.departed.Load() {
		time.Sleep(k.config.ProbeInterval)
	}
	return nil
}
