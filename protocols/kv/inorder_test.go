package kv_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/protocols/kv"
	"lightcone/sim"
)

// chainEnd serves gets once it is ready. The server n1 takes the puts, and n0 replies to them.
type chainEnd struct {
	readyAt  sim.Local
	lastGets int // in the second half of the run
}

type relayedPut struct {
	client sim.NodeID
	id     uint64
}

func (*chainEnd) Init(*sim.Env)         {}
func (*chainEnd) Timeout(*sim.Env, any) {}

func (s *chainEnd) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	if put, ok := m.(relayedPut); ok {
		env.Send(put.client, kv.Reply{ID: put.id})
		return
	}
	switch q := m.(kv.Request); {
	case env.Now() < s.readyAt:
		env.Send(from, kv.Reply{ID: q.ID, Status: kv.Unavailable})
	case q.Op.Kind != kv.Get:
		env.Send(0, relayedPut{from, q.ID})
	default:
		if env.Now() > sim.Local(2*time.Second) {
			s.lastGets++
		}
		env.Send(from, kv.Reply{ID: q.ID})
	}
}

func TestGetsReturnToTheClosestServerAfterItHasAnsweredAPut(t *testing.T) {
	servers := []*chainEnd{{readyAt: sim.Local(time.Second)}, {}}
	client := kv.ClientConfig{
		Servers:  2,
		Workload: kv.Plain{Keys: 1, Think: 10 * time.Millisecond, Gets: 1, Puts: 1},
		Timeout:  100 * time.Millisecond,
		Retry:    kv.Fixed{},
		Sticky:   true,
		InOrder:  true,
	}
	for seed := range uint64(5) {
		servers[0].lastGets, servers[1].lastGets = 0, 0
		runFor(4*time.Second, sim.Config{Seed: seed, Nodes: 3, New: func(id sim.NodeID) sim.Process {
			if id == 2 {
				return kv.NewClient(client)
			}
			return servers[id]
		}})
		require.Positive(t, servers[0].lastGets)
		require.Zero(t, servers[1].lastGets)
	}
}
