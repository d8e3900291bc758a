package reliability

import (
	"errors"
	"fmt"
	"slices"
	"strings"
)

// SharedCrews returns the Markov chain of a system whose components have their own mean times and share repair crews,
// and a function that says in which states the system works. 0 crews means one per component. Crews repair components
// in order of failure, without preemption. State 0 has all components up.
//
// For n components, the chain has 2^n states if none ever waits for a crew, and otherwise up to e n!. SharedCrews
// returns an error if that is too many. For a diagram d, call SharedCrews(d.Parts(), d.Works, 1).
func SharedCrews(parts []Part, works func(up []bool) bool, crews int) (*Chain, func(state int) bool, error) {
	if err := checkShared(parts, crews); err != nil {
		return nil, nil, err
	}
	if crews == 0 {
		crews = len(parts)
	}
	c, states, err := Explore("", func(down string, move func(string, float64)) {
		for i, p := range parts {
			if strings.IndexByte(down, byte(i)) < 0 {
				move(inService(down+string([]byte{byte(i)}), crews), 1/p.MTTF)
			}
		}
		for at := range min(crews, len(down)) {
			move(inService(down[:at]+down[at+1:], crews), 1/parts[down[at]].MTTR)
		}
	})
	if err != nil {
		return nil, nil, err
	}
	up := make([]bool, len(states))
	for s, down := range states {
		all, names := make([]bool, len(parts)), make([]string, len(down))
		for i := range all {
			all[i] = strings.IndexByte(down, byte(i)) < 0
		}
		for i := range down {
			names[i] = parts[down[i]].Name
		}
		up[s] = works(all)
		c.names[s] = strings.TrimSpace(strings.Join(names, " ") + " down")
	}
	return c, func(state int) bool { return up[state] }, nil
}

// inService returns the canonical form of a repair queue, which has one byte per failed component. It sorts the
// components that a crew is working on, since only the order of the waiting ones matters.
func inService(down string, crews int) string {
	b := []byte(down)
	slices.Sort(b[:min(crews, len(b))])
	return string(b)
}

func checkShared(parts []Part, crews int) error {
	var errs []error
	if len(parts) < 1 || len(parts) > 255 {
		errs = append(errs, fmt.Errorf("reliability: SharedCrews: %d components, want 1 to 255", len(parts)))
	}
	if crews < 0 {
		errs = append(errs, fmt.Errorf("reliability: SharedCrews: crews is %d, want at least 1, or 0 for one per component", crews))
	}
	for _, p := range parts {
		if !isTime(p.MTTF) || !isTime(p.MTTR) {
			errs = append(errs, fmt.Errorf("reliability: SharedCrews: component %q: MTTF is %v and MTTR %v, want both, finite and more than 0", p.Name, p.MTTF, p.MTTR))
		}
	}
	return errors.Join(errs...)
}
