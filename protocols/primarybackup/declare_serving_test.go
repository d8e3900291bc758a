package primarybackup_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/declaretest"
	pb "lightcone/protocols/primarybackup"
	"lightcone/sim"
)

// While the view service is down, the proposal of a backup stays open, and writes wait for that backup.
func TestServingDependsOnAProposedBackup(t *testing.T) {
	for _, failsAgain := range []bool{false, true} {
		faults := sim.Schedule{
			at(1000, sim.Crash{Node: 3}),
			at(2000, sim.Crash{Node: 0}), // the view service, which has dropped n3
			at(3000, sim.Recover{Node: 3}),
		}
		if failsAgain {
			faults = append(faults, at(4000, sim.Crash{Node: 3}))
		}
		c := pb.Config{Servers: 4}
		writer := puts(1, "v", 5000, 5500)
		w, err := sim.New(staged(c, 6000, faults, writer))
		require.NoError(t, err)
		require.NoError(t, w.RunUntil(sim.Time(5900*time.Millisecond)))
		require.Equal(t, failsAgain, len(writer.replies) == 0)
		require.Equal(t, !failsAgain, c.Serving(w.View()))
	}
}

// A witness that reaches two of the other four runs the view service, even if those two do not reach each other.
func TestStarOfWitnessesIsAViewService(t *testing.T) {
	const nodes, primary, backup = 7, 5, 6
	in := declaretest.Build(t, pb.Protocol(), nodes, func(p *pb.Params) {
		p.Witnesses = 5
		p.Strict = true
	})
	w, err := sim.New(sim.Config{Nodes: nodes, New: in.New, Faults: []sim.Fault{sim.Schedule{
		at(1, sim.Crash{Node: 3}),
		at(1, sim.Crash{Node: 4}),
		at(1, isolate("star", 1, 2)),
		at(3000, sim.Crash{Node: backup}),
	}}})
	require.NoError(t, err)
	require.NoError(t, w.RunUntil(sim.Time(6*time.Second)))
	require.Empty(t, w.View().Process(primary).(*pb.Replica).View().Backups, "the view service has changed the view")
	cause, detail := in.Lacks(w.View())
	require.Equal(t, "no backup", cause, detail)

	require.NoError(t, w.Act(sim.Crash{Node: 0})) // the center of the star
	cause, detail = in.Lacks(w.View())
	require.Equal(t, "no view service", cause, detail)
}
