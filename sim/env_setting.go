package sim

import (
	"fmt"
	"reflect"
	"slices"
)

// OneOf returns the value of a setting, such as a batch size or an optional feature. simtest.Hunt picks one of the values
// for each run, since small limits and rare modes reach code that a short run otherwise never does. All nodes of a run get
// the same value for a name, also after a restart.
//
//	batch := sim.OneOf(env, "batch size", 64, 1)
//
// List the usual value first. It is the result outside a hunt (see Config.ChooseSetting), and minimizing prefers it. The protocol
// must keep its guarantees with every combination of settings. Package declare has OneOf for the settings of a scenario.
func OneOf[T any](env *Env, name string, first T, others ...T) T {
	w := env.world()
	i := slices.IndexFunc(w.settings, func(s setting) bool { return s.name == name })
	// The first call with this name chooses the value for the whole run.
	if i < 0 {
		texts := []string{settingText(first, 0)}
		for _, value := range others {
			texts = append(texts, settingText(value, len(texts)))
		}
		i = len(w.settings)
		w.settings = append(slices.Clip(w.settings), w.choose(name, texts)) // a fork may share the array
	}
	s := w.settings[i]
	if s.values != 1+len(others) {
		panic(misuse{fmt.Sprintf("OneOf got %d values for %q, and %d before; give each setting its own name", 1+len(others), name, s.values)})
	}
	if s.chosen <= 0 { // -1 means that Config.ChooseSetting has no preference
		return first
	}
	return others[s.chosen-1]
}

// settingText returns the text of the index-th value of a setting. A pointer, function or channel without a String method
// is named by its index, because it may print as an address, which would differ from run to run.
func settingText(value any, index int) string {
	_, hasText := value.(fmt.Stringer)
	if kind := reflect.ValueOf(value).Kind(); !hasText && (kind == reflect.Pointer || kind == reflect.Func || kind == reflect.Chan) {
		return fmt.Sprint("value ", index)
	}
	return fmt.Sprint(value)
}

// setting is a choice that OneOf has made.
type setting struct {
	name           string
	values, chosen int
}

// choose asks Config.ChooseSetting for the value of a setting that OneOf meets for the first time. Without that
// function, the first value is chosen. The result -1 means no preference.
func (w *World) choose(name string, values []string) setting {
	if name == "" {
		panic(misuse{"OneOf got an empty name, want one for the report and the repro"})
	}
	s := setting{name: name, values: len(values)}
	if w.cfg.ChooseSetting != nil {
		s.chosen = w.cfg.ChooseSetting(name, values)
	}
	if s.chosen < -1 || s.chosen >= s.values {
		panic(misuse{fmt.Sprintf("Config.ChooseSetting returned %d for %q, want -1 to %d", s.chosen, name, s.values-1)})
	}
	return s
}
