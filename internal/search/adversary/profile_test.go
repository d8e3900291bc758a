package adversary

import (
	"math"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

type (
	Beat  struct{}
	Hello struct{}
)

// beater sends a Beat every 10 ms, and has a timer of 100 ms too. After a restart it sends Hello, which its peers write
// down under two keys.
type beater struct{}

func (beater) Init(env *sim.Env) {
	env.After(10*time.Millisecond, "beat")
	env.After(100*time.Millisecond, "slow")
	if env.Incarnation() > 0 {
		env.Broadcast(Hello{})
	}
}

func (beater) Timeout(env *sim.Env, tag any) {
	if tag == "beat" {
		env.Broadcast(Beat{})
		env.After(10*time.Millisecond, tag)
	}
}

func (beater) Receive(env *sim.Env, _ sim.NodeID, m sim.Message) {
	if m == (Hello{}) {
		env.Note("a peer is back")
		env.Persist("first", 1)
		env.Persist("second", 2)
	}
}

func TestLearnSeesWhatOnlyFaultsCause(t *testing.T) {
	p, err := Learn(sim.Config{Nodes: 3, New: func(sim.NodeID) sim.Process { return beater{} }}, &Model{})
	require.NoError(t, err)
	require.Equal(t, map[string]time.Duration{"beat": 10 * time.Millisecond, "slow": 100 * time.Millisecond}, p.Timers)
	require.Equal(t, 10*time.Millisecond, p.Short)
	require.Equal(t, []string{"Beat", "Hello"}, p.types)
	require.Equal(t, []string{"Hello"}, p.rareTypes)
	require.Equal(t, []window{{"Hello", 2}}, p.windows, "the note and the first write come before the second write")
}

func TestDistributions(t *testing.T) {
	const samples = 20_000
	r := sim.NewRand(1)
	var total time.Duration
	below := 0
	for range samples {
		total += about(&r, time.Second)
		x := between(&r, 1, 256)
		require.True(t, x >= 1 && x <= 256)
		if x < 16 { // the geometric mean
			below++
		}
	}
	// The standard deviations are about one second, and one half.
	require.InDelta(t, 1, total.Seconds()/samples, 4/math.Sqrt(samples))
	require.InDelta(t, 0.5, float64(below)/samples, 2/math.Sqrt(samples))
}
