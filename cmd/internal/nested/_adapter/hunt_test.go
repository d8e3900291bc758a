package hunt

import (
	"log"
	"testing"

	"lightcone/sim"
	"lightcone/sim/property"
	"lightcone/sim/simtest"
)

func TestMain(m *testing.M) {
	// simtest.Log keeps the output of the failing run only. If the library has its own logger, give it this writer too.
	log.SetOutput(simtest.Log)
	log.SetFlags(0)

	// Main makes the library's map order, random numbers and time.Now follow the seed.
	simtest.Main(m)
}

func TestHunt(t *testing.T) {
	simtest.Hunt(t, sim.Config{
		Nodes: 3,
		New:   func(sim.NodeID) sim.Process { return &node{} },
		Properties: []sim.Property{
			property.LogsAgree((*node).Applied),
			property.LogGrows((*node).Applied),
		},
	}, simtest.HuntOptions{
		// State what the library assumes here, such as NoDuplicates, FIFOLinks or NoRestarts.
		Events: 2_000_000,
	})
}
