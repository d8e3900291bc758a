// Package grpc checks grpc-go against its documented guarantees, through its public API.
//
// Each seed samples the settings, the workload and the faults. The sources are the package's doc comments and the guides
// to deadlines, cancellation, retries, keepalive, status codes and graceful shutdown at https://grpc.io/docs/guides.
package grpc

import (
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"lightcone/models/dist"
	"lightcone/models/fault"
	"lightcone/sim"
	"lightcone/sim/clustertest"
)

const (
	faultsEnd = time.Minute

	// recoveryLimit covers TCP's longest retransmission timeout and gRPC's longest backoff, which are 2 minutes each.
	recoveryLimit = 5 * time.Minute

	// slack is how long the client may take for what needs no network. It covers the delays that a hunt adds.
	slack = time.Second
)

func TestCalls(t *testing.T) { clustertest.Run(t, setup) }

// cluster is the state that all nodes share. A node can crash while it holds a lock, so the nodes use none of their own.
type cluster struct {
	settings
	servers []string
	lastID  atomic.Int64
	calls   sync.Map // from an ID to its *call
}

func setup(c *clustertest.Cluster) {
	k := &cluster{settings: randomSettings()}
	c.SharedMemory = true
	for i := range pick(1, 2, 3) {
		name := fmt.Sprint("s", i+1)
		k.servers = append(k.servers, name)
		c.Node(name, k.runServer)
	}
	client := c.Client("client", k.runClient)

	// The client is never paused, so that its time limits can be tight.
	offline := fault.Renewal{
		Name:  "offline",
		Kind:  fault.Isolate,
		Nodes: []sim.NodeID{client},
		Up:    dist.Exponential{Mean: float64(faultsEnd / 3)},
		Down:  dist.Exponential{Mean: float64(faultsEnd / 6)},
	}
	faults := fault.Chaos(faultsEnd, c.Servers())
	faults.Laws = append(faults.Laws, offline)
	c.Faults = []sim.Fault{faults}
}

func pick[T any](choices ...T) T { return choices[rand.N(len(choices))] }

// calm reports whether all faults have healed.
func calm() bool { return clustertest.Now() > sim.Time(faultsEnd) }

// untilCalm returns the time until all faults have healed.
func untilCalm() time.Duration { return faultsEnd - time.Duration(clustertest.Now()) }
