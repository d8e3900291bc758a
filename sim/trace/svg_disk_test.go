package trace

import (
	"bytes"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

// saver writes one value when it starts.
type saver struct{}

func (saver) Init(env *sim.Env)                         { env.Persist("vote", true) }
func (saver) Receive(*sim.Env, sim.NodeID, sim.Message) {}
func (saver) Timeout(*sim.Env, any)                     {}

func TestSVGShowsNoSurvivingStateAfterALostDisk(t *testing.T) {
	drawing := func(faults ...sim.At) string {
		r := &Recorder{Header: Header{Nodes: 1, End: 100e6}}
		w, err := sim.New(sim.Config{
			Nodes:     1,
			New:       func(sim.NodeID) sim.Process { return saver{} },
			Until:     r.Header.End,
			Observers: []sim.Observer{r},
			Faults:    []sim.Fault{append(sim.Schedule(faults), sim.At{Time: 60e6, Action: sim.Recover{}})},
		})
		require.NoError(t, err)
		require.NoError(t, w.Run().Err)
		var b bytes.Buffer
		require.NoError(t, Write(&b, r.Trace(), "svg", Options{}))
		return b.String()
	}
	const survives = "durable state survives"
	crash := sim.At{Time: 20e6, Action: sim.Crash{}}
	loss := sim.At{Time: 30e6, Action: sim.LoseDisk{}}
	require.Contains(t, drawing(crash), survives)
	require.NotContains(t, drawing(loss), survives)
	require.NotContains(t, drawing(crash, loss), survives)

	require.Contains(t, drawing(loss), ">crash, disk lost<")
	require.NotContains(t, drawing(crash), "disk lost")
	require.Contains(t, drawing(sim.At{Time: 10e6, Action: sim.Rot{Key: "vote"}}, crash), ">disk corrupted: vote<")
}
