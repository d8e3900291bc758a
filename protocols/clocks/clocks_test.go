package clocks_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/protocols/clocks"
	"lightcone/protocols/traffic"
	"lightcone/protocols/vector"
	"lightcone/sim"
	"lightcone/sim/simtest"
)

// skewed is a clock whose wall reading is off by a constant, different for each node.
type skewed struct {
	sim.PerfectClock
	by time.Duration
}

func (s skewed) Wall(t sim.Time) sim.Local { return sim.Local(t.Add(s.by)) }

// jitter delivers every message after 1 to 30 ms.
type jitter struct{}

func (jitter) Route(dst []sim.Copy, _ *sim.Packet, r *sim.Rand) []sim.Copy {
	return append(dst, sim.Copy{Delay: r.Duration(time.Millisecond, 30*time.Millisecond)})
}

func clocksConfig() sim.Config {
	const nodes = 4
	params := traffic.Params{Interval: 10 * time.Millisecond, LocalShare: 0.25}
	return sim.Config{
		Nodes: nodes,
		New:   func(id sim.NodeID) sim.Process { return clocks.New(id, nodes, params) },
		Clock: func(id sim.NodeID, _ *sim.Rand) sim.Clock {
			return skewed{by: time.Duration(id) * -25 * time.Millisecond}
		},
		Network:    jitter{},
		Until:      sim.Time(time.Second),
		Properties: traffic.Properties[clocks.Stamp](),
	}
}

// Traces keep the type name that stamps had when they were declared in package protocols.
func TestTracesOfOldAreNamedAlike(t *testing.T) {
	require.Equal(t, "protocols.Stamp", clocks.Stamp{}.TraceType())
	require.Equal(t, "traffic.Message[lightcone/protocols.Stamp]", traffic.Message[clocks.Stamp]{}.TraceType())
	require.Empty(t, traffic.Message[vector.Vector]{}.TraceType())
}

func TestClocksFollowHappenedBefore(t *testing.T) { simtest.Run(t, clocksConfig(), simtest.Options{}) }

func TestClocksContract(t *testing.T) { simtest.TestProcess(t, clocksConfig()) }

func TestClocksDeterminism(t *testing.T) { simtest.Determinism(t, clocksConfig()) }
