package raft

import (
	"log"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"lightcone/sim"
	"lightcone/sim/check"
	"lightcone/sim/clustertest"
)

// run is the state that all nodes of one run share. It survives their crashes.
type run struct {
	settings
	servers    int
	operations []func(*instance)
	ledger     ledger

	bootstrapped   [maxServers]atomic.Bool
	configurations [maxServers]atomic.Pointer[raft.Configuration] // as each server last reported it
	progress       [maxServers]atomic.Pointer[progress]
	snapshotIndex  [maxServers]atomic.Uint64 // the highest index of a snapshot that each server has started to write
	lastLeader     atomic.Int32
	absent         atomic.Pointer[[]int]     // the servers that stay down after the faults, until the others have recovered
	postponed      atomic.Pointer[violation] // see failLast

	values              atomic.Int64 // the last value written; each write has its own
	resignations        atomic.Int32 // the requests to remove or demote the leader itself whose outcome is unknown
	rejecting           atomic.Bool  // a follower still rejects its leader long after the faults
	restoring, restored atomic.Bool
	goal                atomic.Pointer[int] // the number of commands after the final write and reads
	ended               atomic.Bool         // the servers are to shut down for good
	excused             atomic.Bool         // a known bug has ended the run
	finished            [maxServers]atomic.Bool
}

const maxServers = 5

// TestRaft calls the library's API at random under faults, heals the faults, and waits for the cluster to recover.
func TestRaft(t *testing.T) {
	if err := checkKnownFlag(); err != nil {
		t.Fatal(err)
	}
	clustertest.Run(t, func(c *clustertest.Cluster) {
		r := &run{settings: randomSettings(), operations: randomOperations()}
		r.servers = r.voters + r.nonvoters + r.spares
		r.ledger.init()
		c.SharedMemory = true
		for id := range r.servers {
			c.Node(name(id), func() error { return r.serve(id) })
		}
		r.environment(c)
		c.Client("test", func() error {
			log.Printf("harness: %+v, stall %v", r.settings, c.Stall)
			return r.awaitRecovery()
		})
		c.Duration = time.Hour
		c.Property(sim.Property{Name: stepsDown, Check: r.stepDownCheck()})
		c.CheckHistory(func(h check.History, o check.Options) check.Report {
			if r.excused.Load() {
				h = nil
			}
			return check.Linearizable(h, o)
		})
	})
}
