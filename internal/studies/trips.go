package studies

import (
	"errors"
	"time"

	"lightcone/experiments/scenario"
)

// RoundTrips returns a function that gives the round-trip time between two nodes, according to the scenario's latency
// matrix.
func RoundTrips(s *scenario.Scenario) (func(a, b int) time.Duration, error) {
	m, places := s.Matrix(), s.Places()
	if len(places) == 0 {
		return nil, errors.New("regions is not set, want the locations of the nodes")
	}
	for _, place := range places {
		if _, err := m.RTT(place, place); err != nil {
			return nil, err
		}
	}
	return func(a, b int) time.Duration {
		d, _ := m.RTT(places[a], places[b]) // both places are in the matrix
		return 2 * (d / 2)                  // one way is half, rounded down
	}, nil
}
