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

// ignoring is a server that ignores some requests, and counts them all.
type ignoring struct {
	ignores  func(number int, q kv.Request) bool
	requests int
}

func (*ignoring) Init(*sim.Env)         {}
func (*ignoring) Timeout(*sim.Env, any) {}

func (s *ignoring) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	s.requests++
	if q := m.(kv.Request); s.ignores == nil || !s.ignores(s.requests, q) {
		env.Send(from, kv.Reply{ID: q.ID})
	}
}

func TestClientTellsALostMessageFromAFailedServer(t *testing.T) {
	run := func(ignores func(int, kv.Request) bool) (closest, other *ignoring) {
		closest = &ignoring{ignores: ignores}
		other = &ignoring{}
		client := kv.NewClient(kv.ClientConfig{
			Servers:       2,
			Workload:      kv.Plain{Keys: 1, Think: 10 * time.Millisecond, Gets: 1, Puts: 1},
			Timeout:       100 * time.Millisecond,
			Retry:         kv.Fixed{},
			Repeat:        true,
			Sticky:        true,
			InOrder:       true,
			ToleratesLoss: true,
		})
		nodes := []sim.Process{closest, other, client}
		runFor(time.Second, sim.Config{Nodes: 3, New: func(id sim.NodeID) sim.Process { return nodes[id] }})
		return closest, other
	}

	_, other := run(func(number int, _ kv.Request) bool { return number == 1 || number == 20 })
	require.Equal(t, 2, other.requests, "only the two retries go elsewhere")

	dead, _ := run(func(int, kv.Request) bool { return true })
	require.Equal(t, 4, dead.requests, "two gets and two puts time out")

	puts := 0
	run(func(_ int, q kv.Request) bool {
		if q.Op.Kind == kv.Put {
			puts++
		}
		return q.Op.Kind == kv.Put
	})
	require.Equal(t, 2, puts, "successful gets do not keep the puts at the server")
}
