package services_test

import (
	"fmt"
	"math"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/services/model"
	"lightcone/protocols/kv"
	"lightcone/sim"
)

// This test detects endless cycles the simple way, by following the expected number of requests from generation to
// generation.
func TestCirclesAreThoseThatGrow(t *testing.T) {
	const n = 5
	r, seen := sim.NewRand(1), map[bool]int{}
	for range 300 {
		var mean [n][n]float64
		s := services.System{Services: make([]services.Service, n)}
		for i := range n {
			s.Services[i].Name = fmt.Sprint("s", i)
			for range r.IntN(4) {
				to, p, times := r.IntN(n), r.Float64(), 1+r.IntN(2)
				mean[i][to] += float64(p * float64(times))
				s.Services[i].Calls = append(s.Services[i].Calls, services.Step{Calls: []services.Call{{To: fmt.Sprint("s", to), Chance: &p, Times: times}}})
			}
		}
		requests := [n]float64{1, 1, 1, 1, 1}
		for range 300 {
			var next [n]float64
			for k := range n * n {
				next[k%n] += float64(requests[k/n] * mean[k/n][k%n])
			}
			requests = next
		}
		if most := max(requests[0], requests[1], requests[2], requests[3], requests[4]); most < 0.01 || most > 1000 {
			require.Equal(t, most > 1, s.Validate() != nil, "%v", mean)
			seen[most > 1]++
		}
	}
	require.Greater(t, min(seen[true], seen[false]), 50)
}

// Mistakes that a scenario file can make are tested in internal/services.
func TestMistakesThatOnlyGoCanMake(t *testing.T) {
	s := services.System{Bug: "none", Refusal: -1, Users: services.Users{Asks: []services.Workload{nil}}, Services: []services.Service{
		{Name: "a", Workers: -1, Errors: math.NaN(), Calls: []services.Step{{}, {Calls: []services.Call{{To: "b", Retry: kv.Fixed{Wait: -1}}}}}},
		{Name: "b", Balancer: "best"},
		{Name: "b"},
	}}
	var paths []string
	for _, w := range s.Wrongs() {
		paths = append(paths, w.Path)
	}
	require.ElementsMatch(t, []string{"", "workers", "errors", "calls[0]", "calls[1].retry", "balancer", "clients.workload", "params.refusal", "params.bug"}, paths)
	require.ErrorContains(t, s.Validate(), `services: "a".errors: got NaN, want a probability from 0 to 1`)
	s.Services = make([]services.Service, 1001)
	require.ErrorContains(t, s.Validate(), "got 1001 services, want 1 to 1000")
}
