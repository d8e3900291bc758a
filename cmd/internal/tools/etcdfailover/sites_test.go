package main

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// steadyMeasurement has 30 equal kills, with writes of 100 ms before and 200 ms after an outage of 1 s.
func steadyMeasurement() *siteMeasurement {
	m := &siteMeasurement{Sites: []site{{Name: "east", Servers: 1}}}
	for range minKills {
		m.Losses = append(m.Losses, siteLoss{
			Before: map[string][]time.Duration{"east": {100 * time.Millisecond}},
			After:  map[string][]time.Duration{"east": {200 * time.Millisecond}},
			Outage: time.Second,
		})
	}
	return m
}

func TestDisagreementFailsTheComparison(t *testing.T) {
	// With a deviation of 270 ms, two standard errors of the difference are about 100 ms.
	for _, c := range []struct {
		name                  string
		before, after, outage float64
		want                  string // empty if the figures agree
	}{
		{"within the tolerances", 86, 229, 1240, ""},
		{"fast writes before", 84, 200, 1000, "write from east, before"},
		{"slow writes after", 100, 231, 1000, "write from east, after"},
		{"no writes after", 100, 0, 1000, "write from east, after"},
		{"long outage", 100, 200, 1270, "outage"},
		{"short outage", 100, 200, 730, "outage"},
	} {
		t.Run(c.name, func(t *testing.T) {
			err := checkPairs(steadyMeasurement().pairWith(prediction{
				before:          map[string]float64{"east": c.before},
				after:           map[string]float64{"east": c.after},
				outage:          c.outage,
				outageDeviation: 270,
			}))
			if c.want == "" {
				require.NoError(t, err)
			} else {
				require.ErrorContains(t, err, c.want)
			}
		})
	}
}

func TestIncompleteMeasurementIsRefused(t *testing.T) {
	m := steadyMeasurement()
	require.NoError(t, m.validate())
	m.Losses = m.Losses[1:]
	m.Sites = append(m.Sites, site{Name: "west", Servers: 1})
	require.ErrorContains(t, m.validate(), "there are 29 kills")
	require.ErrorContains(t, m.validate(), "west has 0 writes")
}
