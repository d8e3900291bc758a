package maelstrom

import (
	"fmt"
	"slices"

	"lightcone/experiments/scenario"
	"lightcone/internal/input/document"
)

// The kinds of fault that cannot reach an external program.
var (
	// fileFaults act on single writes, and the programs use real files.
	fileFaults = []string{"disk-slow", "disk-full", "lose-writes", "tear-writes", "rot"}
	// clockFaults do not reach a program that runs in real time, since it reads the real clock.
	clockFaults = []string{"drift", "clock-step", "wall-step"}
)

// refuseFault returns why a fault cannot take effect on external programs, and what to write instead. It returns "" if
// the fault can.
func refuseFault(f *scenario.Fault, nodes int) (got, want string) {
	switch {
	case slices.Contains(fileFaults, f.Kind):
		return f.Kind + ", which cannot reach the real files that the nodes use",
			"another kind; of the disk faults, only disk-lost and disk-old apply"
	case f.Kind == "disturb" && nodes == 1:
		return "disturb with one node", "more nodes, since the links to the clients and the services have no faults"
	case f.Kind == "slow" && f.Work == 0:
		return "slow without work", "the time that a step takes too, such as work: 1ms"
	}
	return "", ""
}

// spareHosts limits a disturbance to the links between the nodes under test. A side that is left out would otherwise
// include the clients and the services, whose links have no faults.
func spareHosts(f *scenario.Fault, nodes int) {
	lacksDirection := f.OneWay && f.From == nil && f.To == nil // the scenario reports that
	if f.Kind != "disturb" || lacksDirection {
		return
	}
	var all []document.NodeRef
	for id := range nodes {
		all = append(all, document.NodeRef(id))
	}
	if f.From == nil {
		f.From = all
	}
	if f.To == nil {
		f.To = all
	}
}

// refuseClocks returns an error if a scenario manipulates clocks, for a program that runs in real time.
func refuseClocks(s *scenario.Scenario) error {
	const why = "cannot take effect, because the node runs in real time and reads the real clock; remove it"
	if s.Document().Given("clocks") != nil {
		return fmt.Errorf("maelstrom: the key clocks (--nemesis clock-skew) %s", why)
	}
	for _, f := range s.Faults {
		if slices.Contains(clockFaults, f.Kind) {
			return fmt.Errorf("maelstrom: the fault %s %s", f.Kind, why)
		}
	}
	return nil
}
