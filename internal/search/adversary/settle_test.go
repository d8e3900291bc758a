package adversary

import (
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search/hunted"
	"lightcone/sim"
)

// updater broadcasts one update as it starts.
type updater struct{ inert }

func (updater) Init(env *sim.Env) { env.Broadcast("update") }

func TestStoppedUpdatesArriveBeforeLivenessCounts(t *testing.T) {
	equalUntilDelivery := sim.Property{Name: "equal", Mode: sim.Eventually, Check: func(v sim.View) error {
		if run := hunted.Of(v); run.Stops == nil {
			run.Stops = append(run.Stops, func(sim.View) {})
		}
		if v.Stats().Delivered > 0 {
			return errors.New("the replicas differ")
		}
		return nil
	}}
	guard := NewGuard(&Model{})
	liveness, properties := NewLiveness(guard, []sim.Property{equalUntilDelivery})
	w, err := sim.New(sim.Config{
		Nodes:      2,
		New:        func(sim.NodeID) sim.Process { return updater{} },
		Network:    guard.Network(Noise{}, sim.ConstantDelay(time.Second)),
		Properties: properties,
	})
	require.NoError(t, err)
	defer w.Close()
	liveness.Begin(w.View())
	require.NoError(t, w.RunUntil(1))
	liveness.Settle(w, Patience{Usual: time.Minute})
	require.Equal(t, sim.Liveness, w.Result().Verdict)
}
