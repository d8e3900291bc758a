package cli

import (
	"context"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/internal/sweep"
	"lightcone/internal/sweep/batch"
)

// The seeds are printed without waiting for the runs in flight, since one of them may never end.
func TestInterruptedSweepNamesItsSeeds(t *testing.T) {
	s, err := sweep.New(experiments.Catalog(), "../../command/testdata/released/0.2.0/half.yaml", sweep.Options{Seeds: "11..30"})
	require.NoError(t, err)
	ctx, interrupt := context.WithCancel(t.Context())
	printed, task := make(chan struct{}), s.Task()
	task.Run = func(j batch.Job) ([]byte, error) {
		if j == (batch.Job{Point: 1, Replication: 1}) || j.Replication > 3 {
			<-printed
		}
		return []byte("{}"), nil
	}
	var out strings.Builder
	_, err = batch.Run(ctx, t.TempDir(), task, batch.Options{Workers: 2,
		Progress: func(p batch.Progress) {
			if p.Done == 7 {
				interrupt()
			}
		},
		Interrupted: func(finished, running []batch.Job) {
			printInterrupted(&out, s, finished, running)
			close(printed)
		}})
	require.ErrorIs(t, err, context.Canceled)
	require.Regexp(t, `^  network.loss=0: seeds finished: 11\.\.14; running: (none|15)
  network.loss=0.1: seeds finished: 11, 13\.\.14; running: 12
$`, out.String())
}
