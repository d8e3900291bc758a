package primarybackup_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	pb "lightcone/protocols/primarybackup"
	"lightcone/sim"
)

// A backup that resumes confirms each entry that was waiting for it. By then it needs a snapshot, and none of those
// confirmations may start the transfer again.
func TestResumedBackupGetsItsSnapshotOnce(t *testing.T) {
	cfg := writing(pb.Config{Servers: 4, Compact: 100}, poisson{rate: 500, keys: 1000}, 3*time.Second)
	cfg.Disk = nil // a disk would combine the confirmations
	cfg.Faults = []sim.Fault{sim.Schedule{
		{Time: sim.Time(time.Second), Action: sim.Pause{Node: 2}},
		{Time: sim.Time(2 * time.Second), Action: sim.Resume{Node: 2}},
	}}
	firstChunks := 0
	cfg.Observers = append(cfg.Observers, sim.ObserverFunc(func(e *sim.Event) {
		if c, ok := e.Value.(pb.Chunk); ok && e.Kind == sim.Send && c.Offset == 0 && c.Length > 0 {
			firstChunks++
		}
	}))
	run(t, cfg)
	require.Equal(t, 1, firstChunks)
}
