package sim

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
