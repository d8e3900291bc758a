package sim_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

type nineSecondTimer struct{}

func (nineSecondTimer) Init(env *sim.Env)                         { env.After(9*time.Second, nil) }
func (nineSecondTimer) Timeout(*sim.Env, any)                     {}
func (nineSecondTimer) Receive(*sim.Env, sim.NodeID, sim.Message) {}

func TestDriftsAddUpButLeaveHalfTheSpeed(t *testing.T) {
	for ppm, speed := range map[int]float64{400_000: 1.8, -200_000: 0.6, -400_000: 0.5} {
		twice := sim.Schedule{{Action: sim.Drift{Name: "a", PPM: ppm}}, {Action: sim.Drift{Name: "b", PPM: ppm}}}
		w, err := sim.New(sim.Config{
			Nodes:  1,
			New:    func(sim.NodeID) sim.Process { return nineSecondTimer{} },
			Faults: []sim.Fault{twice},
		})
		require.NoError(t, err)
		require.InDelta(t, 9/speed, time.Duration(w.Run().Now).Seconds(), 1e-6, "twice %d ppm", ppm)
	}
}
