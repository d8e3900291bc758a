package network_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/models/dist"
	"lightcone/models/network"
	"lightcone/sim"
)

// writer sends 1 after a write, and 2 from a later handler without one, from n0 to all other nodes.
type writer struct{ got []sim.Message }

func (w *writer) Init(env *sim.Env) {
	if env.ID() == 0 {
		env.Persist("key", true)
		env.Broadcast(1)
		env.After(time.Millisecond, nil)
	}
}

func (w *writer) Timeout(env *sim.Env, _ any) { env.Broadcast(2) }

func (w *writer) Receive(_ *sim.Env, _ sim.NodeID, m sim.Message) { w.got = append(w.got, m) }

// received returns what n1 and n2 get from a writer whose write takes a second.
func received(t *testing.T, n sim.Network, seed uint64) (byN1, byN2 []sim.Message) {
	w, err := sim.New(sim.Config{
		Seed:    seed,
		Nodes:   3,
		New:     func(sim.NodeID) sim.Process { return &writer{} },
		Network: n,
		Disk:    sim.LatentDisk{Min: time.Second, Max: time.Second},
		Shuffle: seed%2 == 1,
	})
	require.NoError(t, err)
	require.NoError(t, w.Run().Err)
	return w.View().Process(1).(*writer).got, w.View().Process(2).(*writer).got
}

func TestFIFOKeepsOrderAcrossTheDiskInsideAnyLayer(t *testing.T) {
	type net = sim.Network
	jitter := dist.Uniform{Lo: 0, Hi: float64(10 * time.Millisecond)}
	for name, wrap := range map[string]func(net) net{
		"alone":          func(n net) net { return n },
		"Asynchronous":   func(n net) net { return &network.Asynchronous{Inner: n} },
		"Bandwidth":      func(n net) net { return &network.Bandwidth{Inner: n, Rate: 1_000_000} },
		"Corrupt":        func(n net) net { return network.Corrupt{Inner: n} },
		"Duplicate":      func(n net) net { return network.Duplicate{Inner: n} },
		"GilbertElliott": func(n net) net { return &network.GilbertElliott{Inner: n, Burst: 2} },
		"Latency":        func(n net) net { return network.Latency{Inner: n, Law: jitter} },
		"Loss":           func(n net) net { return network.Loss{Inner: n} },
		"Partially":      func(n net) net { return network.PartiallySynchronous{Inner: n, Delta: time.Second} },
		"PerLink":        func(n net) net { return &network.PerLink{Default: n} },
		"Phases":         func(n net) net { return network.Phases{{Network: n}, {From: 1, Network: n}} },
		"Reorder":        func(n net) net { return network.Reorder{Inner: n, P: 0.5, Hold: jitter} },
		"Synchronous":    func(n net) net { return network.Synchronous{Inner: n, Delta: time.Second} },
	} {
		t.Run(name, func(t *testing.T) {
			for seed := range uint64(10) {
				got, _ := received(t, wrap(&network.FIFO{Inner: network.LAN()}), seed)
				require.Equal(t, []sim.Message{1, 2}, got)
				got, _ = received(t, wrap(network.LAN()), seed)
				require.Equal(t, []sim.Message{2, 1}, got)
			}
		})
	}
}

func TestFIFOOrdersOnlyItsOwnLinks(t *testing.T) {
	n := &network.PerLink{Default: network.LAN(), Links: []network.Link{{From: 0, To: 2, Network: &network.FIFO{}}}}
	byN1, byN2 := received(t, n, 0)
	require.Equal(t, []sim.Message{2, 1}, byN1)
	require.Equal(t, []sim.Message{1, 2}, byN2)
	require.False(t, sim.Config{Nodes: 3, Network: n}.IsFIFO())
}

// hidden routes like its network, but does not tell the world which links are FIFO.
type hidden struct{ sim.Network }

func TestFIFOChangesNoRunThatIsInOrderAlready(t *testing.T) {
	digest := func(n sim.Network) uint64 {
		w, err := sim.New(chat(n, 1))
		require.NoError(t, err)
		return w.Run().Digest
	}
	fifo := func() sim.Network { return &network.FIFO{Inner: network.Duplicate{Inner: network.WAN(), P: 0.5}} }
	require.Equal(t, digest(hidden{fifo()}), digest(fifo()))
}
