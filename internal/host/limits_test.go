package host

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestWatchdogTellsLoadFromSpinningAndWaiting(t *testing.T) {
	const watched = 10 * time.Minute
	for name, c := range map[string]struct {
		share         float64 // of a processor
		busy          bool
		advances      bool
		blockingSpins bool
		memory        int64
		want          string
		after         time.Duration
	}{
		"works":             {share: 1, advances: true, after: watched},
		"is starved":        {share: 0.001, busy: true, after: watched},
		"spins":             {share: 1, want: "cannot advance", after: SpinLimit},
		"spins under load":  {share: 0.1, want: "cannot advance", after: 10 * SpinLimit},
		"waits":             {share: 0.001, want: "outside the simulation", after: WaitLimit},
		"grows as it works": {share: 1, advances: true, memory: MemoryLimit + 1, want: "6 GiB"},

		"blocks on the real kernel":     {blockingSpins: true, want: "cannot advance", after: SpinLimit},
		"is starved on the real kernel": {blockingSpins: true, share: 0.001, busy: true, after: watched},
	} {
		t.Run(name, func(t *testing.T) {
			w := Watchdog{Spin: SpinLimit, BlockingSpins: c.blockingSpins}
			var elapsed time.Duration
			var progress int64
			for ; elapsed < watched; elapsed += WatchInterval {
				if c.advances {
					progress++
				}
				u := Usage{CPU: time.Duration(c.share * float64(elapsed)), Memory: c.memory, Busy: c.busy}
				if f := w.Check(progress, u); f != nil {
					require.Contains(t, f.Symptom, c.want)
					require.True(t, f.DependsOnMachine())
					break
				}
			}
			require.Equal(t, c.after, elapsed)
		})
	}
}
