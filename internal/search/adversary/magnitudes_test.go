package adversary

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestUnrelatedTimersGetMagnitudesOfTheirOwn(t *testing.T) {
	const ms = time.Millisecond
	for name, c := range map[string]struct {
		counts map[time.Duration]int
		want   []magnitude
	}{
		"heartbeat and timeout": {map[time.Duration]int{50 * ms: 10, 300 * ms: 10}, []magnitude{{50 * ms, 300 * ms}}},
		"idle timer":            {map[time.Duration]int{50 * ms: 1, time.Minute: 100}, []magnitude{{50 * ms, 50 * ms}, {time.Minute, time.Minute}}},
		"frequent poll":         {map[time.Duration]int{5 * ms: 100, 100 * ms: 2}, []magnitude{{5 * ms, 5 * ms}, {100 * ms, 100 * ms}}},
		"no timer":              {},
	} {
		seen := newCensus()
		for length, count := range c.counts {
			seen.timers[length.String()] = slices.Repeat([]time.Duration{length}, count)
		}
		require.Equal(t, c.want, seen.magnitudes(), name)
	}
}
