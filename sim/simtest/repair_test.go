package simtest

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search/adversary"
	"lightcone/internal/search/harness"
	"lightcone/models/dist"
	"lightcone/models/network"
	"lightcone/sim"
)

func TestRunMinimizesMessageFaults(t *testing.T) {
	withoutGaps := eachLink(sim.Always, func(got []Number) bool { return len(got) < 8 || got[7].N == 8 })
	late := dist.Uniform{Lo: float64(20 * time.Millisecond), Hi: float64(40 * time.Millisecond)}
	for _, c := range []struct {
		network  sim.Network
		property sim.Property
		want     string
	}{
		{network.Loss{Inner: network.LAN(), P: 0.2}, withoutGaps, "is lost"},
		{network.Duplicate{Inner: network.LAN(), P: 0.2}, atMostOnce(), "is duplicated"},
		{network.Reorder{Inner: network.LAN(), P: 0.2, Hold: late}, inOrder(), "arrives late|is delayed"},
	} {
		t.Run(c.want, func(t *testing.T) {
			cfg := counters(c.property)
			cfg.Network = c.network
			report := swarmFailures(cfg, Options{}, harness.Request{})
			require.Regexp(t, `Minimized: no faults, (\d+ message faults → 1|1 message fault \(none removed\)),`, particulars(t, report))
			require.Regexp(t, `Number{Incarnation:0 N:\d} from n\d to n\d (`+c.want+")", report)
			require.Contains(t, report, "needs a network fault")
		})
	}
}

func TestRunKeepsMinimizedMessageFaults(t *testing.T) {
	harness.MovePackage(t, t.TempDir())
	cfg := counters(eachLink(sim.Always, func(got []Number) bool { return len(got) < 8 || got[7].N == 8 }))
	cfg.Network = network.Loss{Inner: network.LAN(), P: 0.2}
	report := swarmFailures(cfg, Options{}, harness.Request{Keep: true})
	again := swarmFailures(cfg, Options{}, harness.Request{})
	require.Contains(t, again, "kept case ")
	const timeline = `(?s)(needs:.*\n +> [^\n]*)`
	require.Equal(t, capture(t, report, timeline), capture(t, again, timeline))
}

// A message that is no longer lost or late must not overtake another on a FIFO link.
func TestRepairsKeepFIFOOrder(t *testing.T) {
	cfg := counters(inOrder())
	cfg.New = func(sim.NodeID) sim.Process { return &counter{tick: time.Millisecond, last: 100} }
	wide := network.Latency{Law: dist.Uniform{Lo: 0, Hi: float64(20 * time.Millisecond)}}
	cfg.Network = &network.FIFO{Inner: network.Loss{Inner: wide, P: 0.3}}
	d := &seeded{t: &fakeT{}, cfg: cfg}
	trial := d.trialOf(1)
	trial.Edited = true
	trial.MessageFaults = []sim.MessageName{}
	a, err := d.execute(trial, watch{})
	require.NoError(t, err)
	require.NoError(t, a.res.Err)
	require.Zero(t, a.res.Stats.Lost())
}

// The latency of a hunt's own network drops once the faults have ended.
func TestUsualDelayFollowsTheLatency(t *testing.T) {
	quiet := func(latency time.Duration) sim.Network {
		return adversary.NewGuard(&adversary.Model{}).Network(adversary.Noise{Latency: latency}, nil)
	}
	r := &repairer{}
	p := &sim.Packet{From: 0, To: 1}
	var link linkState
	for _, latency := range []time.Duration{time.Second, time.Second, time.Millisecond, time.Millisecond, time.Second} {
		r.quiet = adversary.WithoutNoise(quiet(latency))
		r.measure(&link, p)
		require.Equal(t, r.usualDelay(p, 0), link.usual)
		require.InDelta(t, float64(latency), float64(link.usual), float64(latency/2))
	}
}
