package hunt

import (
	"math"

	"lightcone/experiments/scenario"
)

// policy says which parts of hunting and shrinking apply to a scenario.
type policy struct {
	reruns   int  // the most reruns that confirm that a run is repeatable
	thorough bool // shrink with [search.all] instead of [search.few]
	explains bool // search for the critical event, and for the reorderings that the failure depends on
	liveness bool // some checks apply only to the mild runs of a swarm
}

// policyOf returns a scenario's policy. Each run of external programs starts processes, so they get few runs. Their faults
// end before their final operations, so every check applies to every run.
func policyOf(s *scenario.Scenario) policy {
	if s != nil && s.IsExternal() {
		return policy{reruns: 1}
	}
	return policy{reruns: math.MaxInt, thorough: true, explains: true, liveness: true}
}
