package pingpong_test

import (
	"math"
	"testing"
	"time"

	"github.com/goccy/go-yaml"
	"github.com/stretchr/testify/require"

	"lightcone/protocols/declare"
	"lightcone/protocols/pingpong"
	"lightcone/sim"
)

// half is a network that loses half of all messages.
type half struct{}

func (half) Route(dst []sim.Copy, _ *sim.Packet, r *sim.Rand) []sim.Copy {
	if r.Bool(0.5) {
		return dst
	}
	return append(dst, sim.Copy{Delay: time.Millisecond})
}

func measure(t *testing.T, e declare.Protocol, params any, cfg sim.Config, name string) declare.Measure {
	t.Helper()
	in, err := e.Build(params, cfg.Nodes)
	require.NoError(t, err)
	cfg.New = in.New
	w, err := sim.New(cfg)
	require.NoError(t, err)
	require.NoError(t, w.Run().Err)
	for _, m := range in.Measures(w.View()) {
		if m.Name == name {
			return m
		}
	}
	t.Fatalf("no measure %q", name)
	return declare.Measure{}
}

// The confidence interval for the mean number of pings covers 1/(1-p)^2 = 4. Its width is 8 sqrt(12/n), since the
// distribution has variance 12.
func TestPingPongMeasure(t *testing.T) {
	const rounds = 10_000
	m := measure(t, pingpong.Protocol(), &pingpong.Params{Rounds: rounds, Retry: 5 * time.Millisecond},
		sim.Config{Seed: 1, Nodes: 2, Network: half{}}, "pings per round")
	require.Equal(t, rounds, m.N)
	require.Less(t, m.Low, 4.0)
	require.Greater(t, m.High, 4.0)
	require.InEpsilon(t, 8*math.Sqrt(12.0/rounds), m.High-m.Low, 0.1)
}

func TestParamsReadFromYAML(t *testing.T) {
	p := pingpong.Protocol().Params().(*pingpong.Params)
	require.NoError(t, yaml.Unmarshal([]byte("retry: 250ms\n"), p))
	require.Equal(t, &pingpong.Params{Rounds: 10, Retry: 250 * time.Millisecond}, p)
}
