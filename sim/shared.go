package sim

import (
	"reflect"
	"slices"
)

// shared is a value that the checks of one world have in common.
type shared struct{ key, value any }

// Shared returns the world's value under a key, which fresh makes when it is first asked for. It is for properties that would
// each find out the same after every step. As with Property.Fresh, a fork begins without. The key is comparable, and of a type
// that is the caller's own.
func (v View) Shared(key any, fresh func() any) any {
	for _, s := range v.w.shared {
		if s.key == key {
			return s.value
		}
	}
	value := fresh()
	v.w.shared = append(v.w.shared, shared{key, value})
	return value
}

// Round is a number above 0 that grows whenever the world begins to check its properties: all see the same after one step.
func (v View) Round() uint64 { return v.w.rounds + 1 }

// Jointly returns properties with a shortcut, which fresh makes for each world as Property.Fresh does. Where the shortcut
// reports after a step that all of them hold, their own checks are not called. It serves those that are Always, OnChange and
// Fresh, and is asked once for as many as stand side by side. A property that is given another Fresh later is checked as if
// there were no shortcut.
func Jointly(fresh func() func(View) bool, properties ...Property) []Property {
	joined := slices.Clone(properties)
	for i := range joined {
		joined[i].joint = joint{&fresh, reflect.ValueOf(joined[i].Fresh).Pointer()}
	}
	return joined
}

// joint is what Jointly adds to a property.
type joint struct {
	shortcut *func() func(View) bool
	code     uintptr // of the Fresh that the shortcut speaks for
}

// shortcut returns what makes the shortcut of a property, nil if none speaks for it.
func (p *Property) shortcut() *func() func(View) bool {
	if p.Mode != Always || !p.OnChange || p.Fresh == nil || reflect.ValueOf(p.Fresh).Pointer() != p.joint.code {
		return nil
	}
	return p.joint.shortcut
}

// makeShortcuts gives the first of each row of joint properties a new shortcut.
func (w *World) makeShortcuts() {
	for i := 0; i < len(w.props); i++ {
		first := &w.props[i]
		if fresh := first.shortcut(); fresh != nil {
			for i+1 < len(w.props) && w.props[i+1].shortcut() == fresh {
				i++
			}
			first.allHold, first.upTo = (*fresh)(), i
		}
	}
}
