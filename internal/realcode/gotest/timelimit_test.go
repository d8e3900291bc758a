package gotest

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestTimeLimitIsExtendedOnlyOnABusyMachine(t *testing.T) {
	const limit = 10 * time.Second
	for name, c := range map[string]struct{ cpuPerSecond, want time.Duration }{
		"four idle cores":   {4 * time.Second, limit},
		"one idle core":     {time.Second, limit},
		"a tenth of a core": {time.Second / 10, 50 * time.Second},
		"no CPU time":       {0, longestExtension * limit},
	} {
		synctest.Test(t, func(t *testing.T) {
			var s session
			s.cpuTime.Store(int64(time.Hour)) // from earlier steps
			began := time.Now()
			ctx, cancel := s.withTimeLimit(t.Context(), limit)
			defer cancel()
			for ctx.Err() == nil {
				time.Sleep(time.Second)
				s.cpuTime.Add(int64(c.cpuPerSecond))
				synctest.Wait()
			}
			require.InDelta(t, c.want.Seconds(), time.Since(began).Seconds(), 1, name)
		})
	}
}
