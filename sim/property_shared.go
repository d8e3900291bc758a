package sim

import (
	"slices"
	"unsafe" //det:ok closureOf's addresses are only compared with each other
)

// shared is a value that the property checks of one world share.
type shared struct {
	key, value any
	creator    *propertyRun // nil if no check has created the value in this world
}

// Shared returns the world's value for a key, and calls fresh to create the value on first use. It lets several
// properties share work that each would otherwise repeat after every step. As with Property.Fresh, a fork starts
// without the value. The key must be comparable and should have a type that the caller defines.
func (v View) Shared(key any, fresh func() any) any {
	// Tell a model checker what the calling property depends on.
	v.w.checks.accessed.Shared = true
	// Another property may have filled the value, from any node.
	v.w.checks.accessed.Processes = everyNode
	v.w.checks.accessed.Disks = everyNode
	for _, s := range v.w.checks.shared {
		if s.key == key {
			return s.value
		}
	}
	value := fresh()
	v.w.checks.shared = append(v.w.checks.shared, shared{key, value, v.w.checks.current})
	return value
}

// Round returns a positive number that increases each time the world starts checking its properties. All checks after
// the same step see the same number.
func (v View) Round() uint64 {
	v.w.checks.accessed.Shared = true
	return v.w.checks.rounds + 1
}

// Jointly returns the given properties with a shared fast path: a single check that reports whether all of them hold.
// fresh creates that check for each world, as Property.Fresh does. If the check returns true after a step, the
// properties' own checks are skipped. The fast path applies only to Always properties that set OnChange and Fresh, and
// is called once for each group of such properties that are adjacent in the list. A property whose Fresh is replaced
// later is checked without the fast path.
func Jointly(fresh func() func(View) bool, properties ...Property) []Property {
	joined := slices.Clone(properties)
	// The pointer to fresh identifies the group. The address of Fresh lets Property.shortcut detect a replacement.
	for i := range joined {
		joined[i].joint = joint{&fresh, closureOf(joined[i].Fresh)}
	}
	return joined
}

// joint links a property to the combined fast check of its group (see Jointly).
type joint struct {
	shortcut *func() func(View) bool
	covered  unsafe.Pointer // the closure of the Fresh function that the shortcut covers
}

// closureOf returns the identity of a function value. Package reflect gives only the address of the code, which all
// closures of one function literal share.
func closureOf(f func() func(View) error) unsafe.Pointer {
	return *(*unsafe.Pointer)(unsafe.Pointer(&f))
}

// shortcut returns the constructor of the fast check that Jointly gave the property, or nil if that check does not apply.
// A caller may have replaced Fresh since then, which a different closure reveals.
func (p *Property) shortcut() *func() func(View) bool {
	if p.Mode != Always || !p.OnChange || p.Fresh == nil || closureOf(p.Fresh) != p.joint.covered {
		return nil
	}
	return p.joint.shortcut
}

// makeShortcuts creates the fast check for each sequence of adjacent properties that one call of Jointly has grouped. It
// stores the check, and the index of the sequence's last property, in the first property of the sequence.
func (w *World) makeShortcuts() {
	for i := 0; i < len(w.checks.properties); i++ {
		first := &w.checks.properties[i]
		if fresh := first.shortcut(); fresh != nil {
			for i+1 < len(w.checks.properties) && w.checks.properties[i+1].shortcut() == fresh {
				i++
			}
			first.allHold = (*fresh)()
			first.groupEnd = i
		}
	}
}
