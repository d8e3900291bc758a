// Package serf checks hashicorp/serf against its documented guarantees, through its public API.
//
// Each seed samples the settings, the workload and the faults. The sources are the package's doc comments, and the pages
// on gossip and on the commands in serf's docs folder.
package serf

import (
	"fmt"
	"math/rand/v2"
	"sync/atomic"
	"testing"
	"time"

	"lightcone/models/dist"
	"lightcone/models/fault"
	"lightcone/models/network"
	"lightcone/sim"
	"lightcone/sim/clustertest"
)

const (
	faultsEnd = 30 * time.Second

	// callLimit is longer than any call may take: a pause, and a dial and an exchange with every peer.
	callLimit = faultsEnd + 2*time.Minute
)

func TestCluster(t *testing.T) { clustertest.Run(t, setup) }

// cluster is the state that all nodes share. A node can crash while it holds a lock, so it uses atomics.
type cluster struct {
	settings
	hosts  []*host
	lastID atomic.Int64 // of a user event or a query
	goal   atomic.Int64 // the position in goals of the one that the checker waits for
}

// host is the state of a node that survives its crashes.
type host struct {
	name    string
	retires bool                   // it does not start again after its first stop
	retired atomic.Bool            // that stop has begun
	version atomic.Int64           // of its tags
	report  atomic.Pointer[report] // nil until the node has finished its workload
}

func (h *host) tags() map[string]string {
	return map[string]string{"host": h.name, "version": fmt.Sprint(h.version.Load())}
}

func setup(c *clustertest.Cluster) {
	k := &cluster{settings: randomSettings()}
	c.SharedMemory = true
	for i := range pick(2, 3, 4, 5) {
		// Two nodes stay, because a node without peers keeps its broadcasts.
		h := &host{name: fmt.Sprint("serf-", i+1), retires: i >= 2 && pick(false, true)}
		k.hosts = append(k.hosts, h)
		c.Node(h.name, func() error { return k.run(h) })
	}
	c.Client("checker", k.awaitRecovery)
	c.Network = randomNetwork()
	c.Faults = []sim.Fault{fault.Chaos(faultsEnd, c.Servers())}
}

// randomNetwork reorders, loses and duplicates packets until the faults end.
func randomNetwork() sim.Network {
	slowest := pick(2*time.Millisecond, 200*time.Millisecond)
	delay := network.Latency{Law: dist.Uniform{Lo: 500 * sim.Microsecond, Hi: float64(slowest)}}
	duplicates := network.Duplicate{P: pick(0, 0.1), Lag: dist.Exponential{Mean: sim.Second}, Inner: delay}
	return network.Phases{
		{Network: network.Loss{P: pick(0, 0.02, 0.2), Inner: duplicates}},
		{From: sim.Time(faultsEnd), Network: sim.ConstantDelay(time.Millisecond)},
	}
}

func pick[T any](choices ...T) T { return choices[rand.N(len(choices))] }

// untilCalm returns the time until all faults have healed. It is negative afterward.
func untilCalm() time.Duration { return faultsEnd - time.Duration(clustertest.Now()) }
