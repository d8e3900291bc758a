package sim

import (
	"fmt"
	"slices"
)

// OneOf returns the value of a setting, such as a batch size or an optional feature. simtest.Hunt picks one of the values
// for each run, since small limits and rare modes reach code that a short run otherwise never does. All nodes of a run get
// the same value for a name, also after a restart.
//
//	batch := sim.OneOf(env, "batch size", 64, 1)
//
// List the usual value first. It is the result outside a hunt (see Config.Choose), and minimizing prefers it. The protocol
// must keep its guarantees with every combination of settings. Package declare has OneOf for the settings of a scenario.
func OneOf[T any](env *Env, name string, first T, others ...T) T {
	w := env.world()
	i := slices.IndexFunc(w.settings, func(s setting) bool { return s.name == name })
	if i < 0 {
		texts := []string{fmt.Sprint(first)}
		for _, value := range others {
			texts = append(texts, fmt.Sprint(value))
		}
		i = len(w.settings)
		w.settings = append(slices.Clip(w.settings), w.choose(name, texts)) // a fork may share the array
	}
	s := w.settings[i]
	if s.values != 1+len(others) {
		panic(misuse{fmt.Sprintf("OneOf got %d values for %q, and %d before; give each setting its own name", 1+len(others), name, s.values)})
	}
	if s.chosen == 0 {
		return first
	}
	return others[s.chosen-1]
}

// setting is a choice that OneOf has made.
type setting struct {
	name           string
	values, chosen int
}

func (w *World) choose(name string, values []string) setting {
	if name == "" {
		panic(misuse{"OneOf got an empty name, want one for the report and the repro"})
	}
	s := setting{name: name, values: len(values)}
	if w.cfg.Choose != nil {
		s.chosen = w.cfg.Choose(name, values)
	}
	if s.chosen < 0 || s.chosen >= s.values {
		panic(misuse{fmt.Sprintf("Config.Choose returned %d for %q, want 0 to %d", s.chosen, name, s.values-1)})
	}
	return s
}
