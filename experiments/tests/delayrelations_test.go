package tests

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/scenario"
	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/tier"
	"lightcone/sim/check"
)

// messagePath is the number of message delays from a request to its response, for one configuration of a store.
type messagePath struct {
	get, put int
	sets     string // the overrides of the store's starter, separated by spaces
}

// usualPath is a round trip to a server, which makes one round trip to the other replicas.
var usualPath = messagePath{get: 4, put: 4}

// messagePaths has the stores that differ from usualPath or have several configurations.
var messagePaths = map[string][]messagePath{
	"kv": {{get: 2, put: 2}},
	// Exception: the server works on each request. Here that takes a negligible time, and no request waits for a worker.
	"overload": {{get: 2, put: 2, sets: "params.service=1us params.distribution=constant params.workers=100"}},
	"quorum": {
		usualPath,
		{get: 4, put: 4, sets: "params.read=3 params.write=3"},
		{get: 4, put: 4, sets: "params.sloppy=true params.hand-off=1s params.repair=true"},
	},
	// Each operation queries a quorum and then updates one.
	"abd": {
		{get: 6, put: 6},
		{get: 4, put: 6, sets: "params.write-back=false"},
	},
	"primary-backup": {
		usualPath,
		{get: 4, put: 4, sets: "params.replication=semi-sync"},
		{get: 4, put: 4, sets: "params.standbys=1 params.snapshot-every=20"},
		{get: 2, put: 4, sets: "params.reads=local"},
		{get: 2, put: 2, sets: "params.replication=async"},
	},
	// A put passes through the three replicas, and the tail responds.
	"chain-replication": {{get: 2, put: 4}},
	// Exception: flow control holds an entry back while a follower's window is full. Here the window never fills.
	"raft": {
		{get: 4, put: 4, sets: "params.window=1000"},
		{get: 2, put: 4, sets: "params.window=1000 params.reads=lease"},
		// Exception: reads share rounds of heartbeats (Ongaro, section 6.4), so a get first waits for the round in flight.
		{get: 6, put: 4, sets: "params.window=1000 params.reads=read-index"},
	},
	"etcdraft": {
		{get: 4, put: 4, sets: "params.window=1000"},
		{get: 2, put: 4, sets: "params.window=1000 params.reads=lease"},
		{get: 4, put: 4, sets: "params.window=1000 params.reads=read-index"},
	},
}

// steadyLoad is a network with a constant delay, and the rate of requests on it.
type steadyLoad struct {
	delay time.Duration
	rate  int // per second
}

// TestDelayRelations checks that, with constant delays and without faults, no operation takes longer than the messages that
// its algorithm needs. Any further wait would be lightcone's own, and would show as the store's tail latency.
func TestDelayRelations(t *testing.T) {
	// The round trips are shorter and longer than the usual heartbeats.
	loads := []steadyLoad{
		{10 * time.Millisecond, 10},
		{time.Millisecond, 10},
		{10 * time.Millisecond, 200},
		{40 * time.Millisecond, 3},
		{150 * time.Millisecond, 30},
	}
	loads = loads[:long.Size(1, len(loads))]
	for _, p := range relationCatalog().Protocols() {
		if _, hasSection := p.Params().(scenario.System); !p.Serves || hasSection {
			continue
		}
		paths := messagePaths[p.Name]
		if paths == nil {
			paths = []messagePath{usualPath}
		}
		t.Run(p.Name, func(t *testing.T) {
			for _, path := range paths[:long.Size(1, len(paths))] {
				for _, load := range loads {
					for i := range tier.Size(1, 2, 10) {
						seed := uint64(1 + tier.Offset() + i)
						if late := lateOperations(t, p.Name, seed, path, load); late != nil {
							t.Errorf("%+v, delay %v, %d/s, seed %d: %d operations are late, such as %s",
								path, load.delay, load.rate, seed, len(late), late[0])
						}
					}
				}
			}
		})
	}
}

func TestDelayRelationsFindAPauseInStreaming(t *testing.T) {
	former := messagePath{get: 4, put: 4, sets: "defaults=0.10.0"}
	require.NotEmpty(t, lateOperations(t, "primary-backup", 1, former, steadyLoad{10 * time.Millisecond, 10}))
}

// lateOperations runs a store's starter, and describes the operations that failed or took longer than their path.
func lateOperations(t *testing.T, protocol string, seed uint64, path messagePath, load steadyLoad) (late []string) {
	sets := slices.Concat(strings.Fields(path.sets), []string{
		fmt.Sprintf("network={latency: %v, fifo: true}", load.delay),
		fmt.Sprintf("clients={rate: %d/s}", load.rate),
		fmt.Sprintf("duration=%ds", long.Size(10, 30)),
	})
	o := leanRun(t, planOfStarter(t, protocol, seed, sets...))
	require.NotEmpty(t, o.History)
	maxInFlight := map[int]int{}
	for i, op := range o.History {
		inFlight := 0
		for _, earlier := range o.History[max(0, i-200):i] {
			if earlier.Client == op.Client && earlier.Return > op.Invoke {
				inFlight++
			}
		}
		isLargestBurst := inFlight > max(maxInFlight[op.Client], 1)
		maxInFlight[op.Client] = max(maxInFlight[op.Client], inFlight)

		delays := path.put
		switch {
		case op.Op.Kind == check.Get:
			delays = path.get
		case isLargestBurst:
			// Exception: each write in flight needs a session. A burst may use up the spare ones, and opening one is a write.
			delays = 2 * path.put
		}
		const slack = 10 * time.Microsecond // for the service time of overload
		due := op.Invoke.Add(time.Duration(delays)*load.delay + slack)
		isPending := due > o.Result.Now
		if !isPending && (op.Outcome != check.OK || op.Return > due) {
			late = append(late, fmt.Sprintf("a %v at %v: %v after %v", op.Op.Kind, op.Invoke, op.Outcome, op.Return.Sub(op.Invoke)))
		}
	}
	return late
}
