package renewal

import (
	"errors"
	"fmt"
	"strconv"

	"lightcone/internal/stats/fnv1a"
	"lightcone/models/dist"
	"lightcone/models/reliability"
	"lightcone/sim"
)

// System is a set of components that alternate between up and down. All distributions must use the same unit of time.
type System struct {
	Parts []Part
	// Works reports whether the system is up, given which components are up. It must not retain or modify up.
	Works func(up []bool) bool
	// Crews is the number of repairs that can be in progress at once. Other failed components wait, first come, first
	// served. Zero means one crew per component.
	Crews  int
	Shocks []Shock
}

// Part is one component of a system.
type Part struct {
	Name string    // keys its random streams; must be unique; defaults to its index
	Up   dist.Dist // time to failure when new; nil means that it fails only through shocks
	Down dist.Dist // time to repair, once a crew starts

	standby *reliability.StandbyGroup // replaces Up
}

// Shock is a recurring common cause that fails several components at once.
type Shock struct {
	Name  string    // keys its random streams; must be unique; defaults to its index
	Every dist.Dist // time between occurrences
	Parts []int     // the components that it can hit
	Hit   float64   // the independent probability that it hits each component
}

// Validate reports every problem with the system.
func (s System) Validate() error {
	var errs []error
	wrong := func(format string, args ...any) { errs = append(errs, fmt.Errorf("renewal: System."+format, args...)) }
	if len(s.Parts) == 0 {
		wrong("Parts is empty, want at least one")
	}
	if s.Works == nil {
		wrong("Works is nil, want a function")
	}
	if s.Crews < 0 {
		wrong("Crews is %d, want at least 1, or 0 for one each", s.Crews)
	}
	distribution := func(where string, d dist.Dist) {
		if d == nil {
			wrong("%s is nil, want a distribution", where)
		} else if err := d.Validate(); err != nil {
			wrong("%s: %w", where, err)
		} else if d.Quantile(0) < 0 || !(dist.Mean(d) > 0) {
			wrong("%s is %v, want a distribution of nonnegative times with a positive mean", where, d)
		}
	}
	seen := map[string]bool{}
	named := func(kind string, i int, name string) {
		if key := kind + nameOf(name, i); seen[key] {
			wrong("%s[%d].Name is %q, want a unique name", kind, i, nameOf(name, i))
		} else {
			seen[key] = true
		}
	}
	for i, p := range s.Parts {
		named("Parts", i, p.Name)
		if p.Up != nil {
			distribution(fmt.Sprintf("Parts[%d].Up", i), p.Up)
		}
		distribution(fmt.Sprintf("Parts[%d].Down", i), p.Down)
	}
	for i, k := range s.Shocks {
		named("Shocks", i, k.Name)
		distribution(fmt.Sprintf("Shocks[%d].Every", i), k.Every)
		if !(k.Hit > 0 && k.Hit <= 1) {
			wrong("Shocks[%d].Hit is %v, want a probability above 0", i, k.Hit)
		}
		for _, p := range k.Parts {
			if p < 0 || p >= len(s.Parts) {
				wrong("Shocks[%d].Parts has %d, want 0 to %d", i, p, len(s.Parts)-1)
			}
		}
	}
	return errors.Join(errs...)
}

func nameOf(name string, i int) string {
	if name == "" {
		return strconv.Itoa(i)
	}
	return name
}

// These keys separate this package's random streams from other streams outside the simulation engine.
const (
	forRenewals = 0x72656e6577616c + iota // "renewal"
	forForced
)

// These keys distinguish the random streams of one component or shock.
const (
	forFailure = iota
	forRepair
	forHits
)

// keys returns the stream keys of all components, followed by those of all shocks.
func (s System) keys() []uint64 {
	var keys []uint64
	for i, p := range s.Parts {
		keys = append(keys, fnv1a.Sum("part "+nameOf(p.Name, i)))
	}
	for i, k := range s.Shocks {
		keys = append(keys, fnv1a.Sum("shock "+nameOf(k.Name, i)))
	}
	return keys
}

func stream(seed, key, of uint64) sim.Rand {
	return sim.NewRand(seed, sim.ForStudy, forRenewals, key, of)
}
