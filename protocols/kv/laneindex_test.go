package kv

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

// steadyAsks is an open loop of gets and puts.
type steadyAsks struct{}

func (steadyAsks) Next(n uint64, r *sim.Rand) (Ask, bool) {
	kinds := []Kind{Get, Put}
	return Ask{Wait: time.Millisecond, Open: true, Kind: kinds[r.IntN(2)], Key: "k"}, n < 600
}

// erraticServer responds late and out of order. It also loses requests, forgets sessions and repeats their numbers.
type erraticServer struct{}

type lateReply struct {
	to    sim.NodeID
	reply Reply
}

func (erraticServer) Init(*sim.Env) {}

func (erraticServer) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	r := env.Rand()
	reply := Reply{ID: m.(Request).ID}
	switch {
	case r.IntN(10) == 0:
		return
	case m.(Request).Register:
		reply.Session = uint64(1 + r.IntN(200))
	case r.IntN(10) == 0:
		reply.Status = Expired
	}
	env.After(time.Duration(r.IntN(100))*time.Millisecond, lateReply{from, reply})
}

func (erraticServer) Timeout(env *sim.Env, tag any) {
	late := tag.(lateReply)
	env.Send(late.to, late.reply)
}

// After every event, the client's index must give the same answers as scans.
func TestLaneIndexMatchesScans(t *testing.T) {
	for name, cfg := range map[string]ClientConfig{
		"no sessions":   {},
		"sessions":      {Tokens: true},
		"preregistered": {Tokens: true, Preregister: true},
		"limited":       {Tokens: true, Preregister: true, ReadsWithoutSession: true, Lanes: 70},
	} {
		t.Run(name, func(t *testing.T) {
			cfg.Servers = 1
			cfg.Workload = steadyAsks{}
			cfg.Timeout = 120 * time.Millisecond
			cfg.Deadline = 300 * time.Millisecond
			cfg.Retry = Fixed{Wait: time.Millisecond}
			client := NewClient(cfg)
			indexedEvents := 0
			compare := func(sim.View) error {
				if client.index != nil {
					indexedEvents++
					requireSameLanes(t, client, indexedEvents)
				}
				return nil
			}
			processes := []sim.Process{erraticServer{}, client}
			w, err := sim.New(sim.Config{
				Nodes:      2,
				New:        func(id sim.NodeID) sim.Process { return processes[id] },
				Properties: []sim.Property{{Name: "the index is right", Check: compare}},
			})
			require.NoError(t, err)
			w.Run()
			require.Greater(t, indexedEvents, 1000)
		})
	}
}

func requireSameLanes(t *testing.T, indexed *Client, event int) {
	scanning := *indexed // it shares the lanes, so pointers to them can be compared
	scanning.index = nil
	same := scanning.oldestInFlight() == indexed.oldestInFlight()
	for _, states := range []laneState{idleWithSession, idleWithoutSession, idle, preregistering, operating} {
		same = same && scanning.firstLane(states) == indexed.firstLane(states)
	}
	for i := uint64(event % 16); i <= indexed.numbered; i += 16 { // a sample that moves on with each event
		same = same && scanning.laneOf(i) == indexed.laneOf(i)
		same = same && scanning.holdsSession(i+1) == indexed.holdsSession(i+1)
	}
	require.True(t, same, "after event %d", event)
}
