package overload_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/analysis/meter"
	"lightcone/internal/testkit/declaretest"
	"lightcone/protocols/kv"
	"lightcone/protocols/overload"
	"lightcone/sim"
)

// silent is a process that does nothing.
type silent struct{}

func (silent) Init(*sim.Env) {}

func (silent) Receive(*sim.Env, sim.NodeID, sim.Message) {}

func (silent) Timeout(*sim.Env, any) {}

// Four requests arrive at once. Two workers serve two of them for 10 ms each, one waits for 10 ms and is then served,
// and one is rejected.
func TestMeasuresOfOverload(t *testing.T) {
	in := declaretest.Build(t, overload.Protocol(), 1, func(o *overload.Params) {
		o.Law, o.Workers, o.Queue = "constant", 2, 1
	})
	w, err := sim.New(sim.Config{Nodes: 2, Network: sim.ConstantDelay(0), New: func(id sim.NodeID) sim.Process {
		if id == 0 {
			return in.New(0)
		}
		return silent{}
	}})
	require.NoError(t, err)
	defer w.Close()
	require.NoError(t, w.RunUntil(0))
	for id := range uint64(4) {
		require.NoError(t, w.Inject(1, 0, kv.Request{ID: id + 1}))
	}
	require.Equal(t, map[string]float64{
		"requests": 4, "requests refused": 1, "requests thrown away": 0, "utilisation": 30. / 100 / 2, "queue length": 10. / 100,
		"wait for service": 10. / 3, "work in vain": 1,
	}, declaretest.ValuesAt(t, w, in, 100*time.Millisecond))
}

// burst sends a given number of gets at once when it starts, and then one every 20 ms.
type burst int

func (b burst) Next(n uint64, _ *sim.Rand) (kv.Ask, bool) {
	a := kv.Ask{Open: true, Kind: kv.Get, Key: "k"}
	if n >= uint64(b) {
		a.Wait = 20 * time.Millisecond
	}
	return a, true
}

// The server is overloaded at first and then 50 % utilized. With the warm-up excluded, its metrics describe only the
// quiet period. From 500 ms to 1500 ms, 50 requests arrive, each is served for 10 ms, and none waits.
func TestAWarmUpCutsQueueStatistics(t *testing.T) {
	in := declaretest.Build(t, overload.Protocol(), 1, func(p *overload.Params) { p.Law = "constant" })
	w, err := sim.New(sim.Config{Nodes: 2, Network: sim.ConstantDelay(0), New: func(id sim.NodeID) sim.Process {
		if id == 0 {
			return in.New(0)
		}
		return kv.NewClient(kv.ClientConfig{Servers: 1, Timeout: time.Hour, Workload: burst(20)})
	}})
	require.NoError(t, err)
	defer w.Close()
	m := meter.New(in, w)
	const warmUp, end = sim.Time(505 * time.Millisecond), sim.Time(1505 * time.Millisecond)
	require.NoError(t, w.RunUntil(warmUp))
	require.Greater(t, declaretest.ByName(m.Measures())["queue length"].Value, 3.0)
	m.Begin()
	require.NoError(t, w.RunUntil(end))
	got := declaretest.ByName(m.Measures())
	require.Equal(t, 50.0, got["requests"].Value)
	require.InDelta(t, 0.5, got["utilisation"].Value, 1e-12)
	require.Zero(t, got["queue length"].Value)
	require.Zero(t, got["wait for service"].Value)
	require.Zero(t, got["work in vain"].Value)
	require.Equal(t, 50, m.Clients().Asked)
}

// queued returns a server's metrics at the given time, if n requests of a constant service time arrive at time 0.
func queued(t *testing.T, n uint64, service, at time.Duration, faults ...sim.Fault) map[string]float64 {
	in := declaretest.Build(t, overload.Protocol(), 1, func(p *overload.Params) { p.Law, p.Service = "constant", service })
	w, err := sim.New(sim.Config{Nodes: 2, Network: sim.ConstantDelay(0), Faults: faults, New: func(id sim.NodeID) sim.Process {
		if id == 0 {
			return in.New(0)
		}
		return silent{}
	}})
	require.NoError(t, err)
	defer w.Close()
	require.NoError(t, w.RunUntil(0))
	for id := range n {
		require.NoError(t, w.Inject(1, 0, kv.Request{ID: id + 1}))
	}
	return declaretest.ValuesAt(t, w, in, at)
}

func TestSlowNodeServesSlowly(t *testing.T) {
	got := queued(t, 2, 10*time.Millisecond, time.Second, sim.Schedule{{Action: sim.Slow{Node: 0, Factor: 10}}})
	require.Equal(t, (0+100)/2., got["wait for service"])
	require.Equal(t, 2*0.1, got["utilisation"])
}

func TestLongWaitsDoNotOverflow(t *testing.T) {
	const n = 3000 // their waits add up to 513 years
	got := queued(t, n, time.Hour, n*time.Hour)
	require.InEpsilon(t, (n-1)/2., got["queue length"], 1e-9)
	require.InEpsilon(t, (n-1)/2.*3600e3, got["wait for service"], 1e-9)
}
