package tests

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/meter"
	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/scenariotest"
	"lightcone/protocols/etcdraft"
	"lightcone/sim"
)

// The service waits for the timeout of 200 ms, two ticks of 50 ms and the next write. That is within the clients'
// deadline, so no operation fails. The second view is the last, since the disk stays full.
func TestBackupWithAFullDiskCausesOneShortOutage(t *testing.T) {
	o := input(t, "lagging-backup-stays", 1)
	require.False(t, scenario.Failed(o.Verdict()))
	require.Equal(t, 2.0, scenariotest.MeasureNamed(t, o, "views").Value)
	require.Equal(t, 100.0, percent(t, o, meter.AvailabilityName))
	require.Greater(t, percent(t, o, "availability by time"), 100*(1-0.5/19))
}

// A write waits for room in a window, which takes one sync, and then for the 16 syncs of that window. The four messages
// take 1 ms each. That holds on the leader's disk too, so the crash of a follower changes nothing.
func TestRaftLeaderKeepsPaceOnASerialDisk(t *testing.T) {
	const longest = (1+16)*4 + 4 // ms
	for _, faults := range []string{"faults=[]", "faults[0].at=3s"} {
		o := input(t, "leader-disk-debt", 1, "duration=5s", faults)
		require.False(t, scenario.Failed(o.Verdict()))
		require.Equal(t, 100.0, percent(t, o, meter.AvailabilityName), faults)
		require.LessOrEqual(t, scenariotest.MeasureNamed(t, o, meter.MaximumName).Value, float64(longest), faults)
	}
}

// A server has at most 16 syncs in flight, and a new record waits for one more to finish. The four messages take 1 ms
// each. With a large window, only that bound keeps a follower from falling behind.
func TestEtcdKeepsPaceOnASerialDisk(t *testing.T) {
	long.Only(t, "a store under load")
	const longest = (1+16)*4 + 4 // ms
	for _, window := range []string{"params.window=16", "params.window=256"} {
		o := input(t, "leader-disk-debt", 1, "protocol=etcdraft", "duration=5s", "faults[0].at=3s", window)
		require.False(t, scenario.Failed(o.Verdict()))
		require.Equal(t, 100.0, percent(t, o, meter.AvailabilityName), window)
		require.LessOrEqual(t, scenariotest.MeasureNamed(t, o, meter.MaximumName).Value, float64(longest), window)
	}
}

// No message is lost, so one snapshot is enough, although it takes several election timeouts.
func TestEtcdSendsASlowSnapshotOnce(t *testing.T) {
	long.Only(t, "a long run of a store")
	s, _, err := experiments.Catalog().Open("testdata/inputs/slow-snapshot.yaml")
	require.NoError(t, err)
	p, err := s.Plan(1)
	require.NoError(t, err)
	snapshots := 0
	count := sim.ObserverFunc(func(e *sim.Event) {
		if m, ok := e.Value.(etcdraft.Message); ok && e.Kind == sim.Send && m.Snapshot != nil {
			snapshots++
		}
	})
	p.Config.Observers = append(p.Config.Observers, count)
	o, err := p.Execute(scenario.Execution{Quick: true})
	require.NoError(t, err)
	require.False(t, scenario.Failed(o.Verdict()))
	require.Equal(t, 1, snapshots)
}
