package sim

import "reflect"

// Memory is what a property remembers of a run, such as the value that was chosen at each log index. It is a pointer to
// plain data: no functions or channels, and no processes. Check updates the memory, and returns nil if the property
// holds now.
//
// A model checker copies the memory and compares it as a part of the state, so keep in it only what the property needs.
// A cache belongs in [View.Shared]. Check must not change the memory if it sees the same state twice in a row.
type Memory interface{ Check(View) error }

// Remembering returns an invariant over the history of a run. fresh creates the memory for each world. Set the result's
// Mode for another kind of property.
//
//	type leaders struct{ byTerm map[int]sim.NodeID }
//
//	func (l *leaders) Check(v sim.View) error { ... }
//
//	sim.Remembering("one leader per term", func() sim.Memory { return &leaders{byTerm: map[int]sim.NodeID{}} })
func Remembering(name string, fresh func() Memory) Property {
	p := Property{Name: name}
	p.Fresh = func() func(View) error { return fresh().Check }
	p.memory = memorySource{fresh: fresh, code: reflect.ValueOf(p.Fresh).Pointer()}
	return p
}

// memorySource links a property to the memory that its Fresh uses.
type memorySource struct {
	fresh func() Memory
	code  uintptr // the address of that Fresh function, which a caller may replace
}

// NewMemory returns a new memory for a property from [Remembering]. It returns nil for any other property, or if Fresh
// has been replaced.
func (p Property) NewMemory() Memory {
	if p.Fresh == nil || reflect.ValueOf(p.Fresh).Pointer() != p.memory.code {
		return nil
	}
	return p.memory.fresh()
}
