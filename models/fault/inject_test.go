package fault_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"lightcone/models/dist"
	"lightcone/models/fault"
	"lightcone/sim"
)

type silent struct{}

func (silent) Init(*sim.Env)                             {}
func (silent) Receive(*sim.Env, sim.NodeID, sim.Message) {}
func (silent) Timeout(*sim.Env, any)                     {}

func silentNodes(faults []sim.Fault) sim.Config {
	return sim.Config{Nodes: 3, Servers: 2, New: func(sim.NodeID) sim.Process { return silent{} }, Until: sim.Hour, Faults: faults}
}

// A node stays down until the last of its outages has ended.
func ExampleInject() {
	config := silentNodes(fault.Inject(
		fault.CrashAt(10*time.Second, 5*time.Second, 0, 1),
		fault.CrashAt(12*time.Second, time.Minute, 1),
	))
	config.Observers = []sim.Observer{sim.ObserverFunc(func(e *sim.Event) {
		if e.Kind == sim.Init && e.Time > 0 {
			fmt.Println(e.Node, "restarts at", e.Time)
		}
	})}
	world, err := sim.New(config)
	if err != nil {
		fmt.Println(err)
		return
	}
	world.Run()
	// Output:
	// n0 restarts at 15s
	// n1 restarts at 1m12s
}

func TestFixedFaultsBecomeOneSchedule(t *testing.T) {
	faults := fault.Inject(fault.PauseAt(time.Second, 0, 1))
	require.Equal(t, []sim.Fault{sim.Schedule{{Time: sim.Second, Action: sim.Pause{Node: 1}}}}, faults)
}

func TestRandomCrashesHaveTheirAvailabilityAndSpareClients(t *testing.T) {
	w, err := sim.New(silentNodes(fault.Inject(fault.RandomCrashes(3*time.Second, time.Second))))
	require.NoError(t, err)
	var up [3]float64
	const samples = 3600
	for second := range sim.Time(samples) {
		require.NoError(t, w.RunUntil(second*sim.Second))
		for id := range up {
			if w.View().Up(sim.NodeID(id)) {
				up[id] += 1.0 / samples
			}
		}
	}
	require.InDeltaSlice(t, []float64{0.75, 0.75}, up[:2], 0.04) // mtbf / (mtbf + mttr), within four standard errors
	require.InDelta(t, 1, up[2], 1e-9)
}

func TestNewRefusesInvalidFaults(t *testing.T) {
	bare := fault.Renewal{Up: dist.Exponential{Mean: 60}, Down: dist.Exponential{Mean: sim.Second}}
	for want, faults := range map[string][]sim.Fault{
		"as in 60 * sim.Second":    {fault.Model{Laws: []fault.Law{bare}, Until: sim.Minute}},
		"for roles, use an Agenda": fault.Inject(fault.Spec{Kind: "crash", At: new(sim.Time(sim.Second)), Roles: []string{"leader"}}),
		"as in 5 * sim.Second":     fault.Inject(fault.RandomCrashes(time.Minute, 5)),
		"Faults[0] (crash): node":  fault.Inject(fault.CrashAt(time.Second, time.Second)),
		"Faults[0] (pause): for":   fault.Inject(fault.PauseAt(time.Second, -time.Second, 1)),
		"Faults[0] (partition): t": fault.Inject(fault.PartitionAt(time.Second, 0, fault.Side{0}, fault.Side{})),
	} {
		_, err := sim.New(silentNodes(faults))
		assert.ErrorContains(t, err, want, want)
	}
}
