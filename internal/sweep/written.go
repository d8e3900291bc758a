package sweep

import (
	"cmp"
	"reflect"
	"slices"

	"lightcone/experiments/scenario"
	"lightcone/internal/input/document"
	"lightcone/internal/input/sweepspec"
	"lightcone/internal/input/sweepspec/level"
)

// AsWritten evaluates the expect section for a single run of a scenario, with nothing varied. Each factor takes the
// scenario's own value, or the case that the scenario matches. Expectations that need any other factor, or cannot be
// evaluated, are omitted.
func AsWritten(s *scenario.Scenario) (list []sweepspec.Expectation) {
	names, levels := s.Names(), map[string]string{}
	source, err := s.Anew()
	if err != nil {
		source = s
	}
	for _, f := range s.Vary {
		if v := ownLevel(f, s.Document(), source.Document()); v != nil {
			levels[f.Name] = v.Label()
			names[document.Identifier(f.Name)], names[document.ShortName(f.Name)] = v.Formulaic(), v.Formulaic()
		}
	}
	for i := range s.Expect {
		if e := &s.Expect[i]; !slices.ContainsFunc(e.Where, func(l sweepspec.FactorLevel) bool { return !level.Same(levels[l.Factor], l.Level) }) {
			more, _ := computed(e, names, s.Name) // a sweep reports the error
			list = append(list, more...)
		}
	}
	return list
}

// ownLevel returns the value that the varied parameter f has in the unswept scenario own, or nil if it has none. If f
// has named cases, the result is the case that, applied to source, gives the same values as own at every path that f
// sets.
func ownLevel(f sweepspec.Variable, own, source *document.Value) *document.Value {
	if !f.Cases {
		return own.Reach(f.Paths()[0].Steps)
	}
	for _, l := range f.Levels {
		made := source.Clone()
		for _, o := range l.Overrides {
			document.Graft(made, o.Steps, o.Value.Clone())
		}
		if !slices.ContainsFunc(f.Paths(), func(o document.Override) bool { return !alike(own.Reach(o.Steps), made.Reach(o.Steps)) }) {
			return &document.Value{Shape: document.Text, Raw: l.Label}
		}
	}
	return nil
}

// alike reports whether two values are equal. A nil value equals null.
func alike(a, b *document.Value) bool {
	none := &document.Value{}
	return reflect.DeepEqual(cmp.Or(a, none).Formulaic(), cmp.Or(b, none).Formulaic())
}
