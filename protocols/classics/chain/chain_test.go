package chain

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/protocols/kv"
	"lightcone/sim"
)

const (
	nodes = 4 // with the master
	hop   = 10 * time.Millisecond
)

// run runs a chain with one client for three seconds.
func run(t *testing.T, client *kv.Client, faults ...sim.Fault) {
	service, err := build(Params{Beat: 5 * hop}, nodes)
	require.NoError(t, err)
	w, err := sim.New(sim.Config{
		Nodes: nodes + 1,
		New: func(id sim.NodeID) sim.Process {
			if id == nodes {
				return client
			}
			return service.New(id)
		},
		Network: sim.ConstantDelay(hop),
		Faults:  faults,
		Until:   sim.Time(3 * time.Second),
	})
	require.NoError(t, err)
	require.NoError(t, w.Run().Err)
}

// cycle is a closed loop that repeats its kinds of operation.
type cycle []kv.Kind

func (c cycle) Next(n uint64, _ *sim.Rand) (kv.Ask, bool) {
	return kv.Ask{Kind: c[int(n)%len(c)], Key: "x"}, true
}

// With t servers an update takes t+1 message delays, and a query takes two.
func TestStickyClientGoesStraightToHeadAndTail(t *testing.T) {
	crash := func(id sim.NodeID) []sim.Fault {
		return []sim.Fault{sim.Schedule{{Time: sim.Time(time.Second), Action: sim.Crash{Node: id}}}}
	}
	mixed := cycle{kv.Put, kv.Get, kv.Get, kv.Put}
	for name, c := range map[string]struct {
		kinds   cycle
		faults  []sim.Fault
		servers time.Duration // at the end
	}{
		"puts":     {cycle{kv.Put}, nil, 3},
		"gets":     {cycle{kv.Get}, nil, 3},
		"mixed":    {mixed, nil, 3},
		"new head": {mixed, crash(0), 2},
		"new tail": {mixed, crash(2), 2},
	} {
		t.Run(name, func(t *testing.T) {
			client := kv.NewClient(kv.ClientConfig{
				Servers: nodes, Workload: c.kinds, Timeout: 10 * hop, Retry: kv.Fixed{Wait: hop}, Tokens: true, Sticky: true,
			})
			run(t, client, c.faults...)

			require.Greater(t, len(client.Latencies), 50)
			for n := len(client.Latencies) - 20; n < len(client.Latencies); n++ {
				want := 2 * hop
				if c.kinds[n%len(c.kinds)] == kv.Put {
					want = (c.servers + 1) * hop
				}
				require.Equal(t, want, client.Latencies[n], "operation %d", n)
			}
		})
	}
}

// The client knows only the former head, and makes a single attempt.
func TestRestartedServerRedirectsClients(t *testing.T) {
	client := kv.NewClient(kv.ClientConfig{
		Servers: nodes, Contacts: []sim.NodeID{0}, Workload: kv.Plain{Ops: 1, Keys: 1, Puts: 1}, Timeout: time.Second, Start: time.Second,
	})
	run(t, client, sim.Schedule{
		{Time: sim.Time(hop), Action: sim.Crash{Node: 0}},
		{Time: sim.Time(2 * hop), Action: sim.Recover{Node: 0}},
	})
	const redirects, update = 2 * 2 * hop, 3 * hop // by n0 and the master; through two servers
	require.Equal(t, []time.Duration{redirects + update}, client.Latencies)
}
