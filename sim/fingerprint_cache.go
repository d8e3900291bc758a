package sim

import "reflect"

// hashCache holds hashes that a hasher would otherwise compute again for each value. It never affects a fingerprint.
// A nil hashCache is valid, and remembers nothing.
type hashCache struct {
	names        []typeName // searched in order, which is faster than a map for the few message types of a protocol
	declarations map[reflect.Type]uint64
	fields       map[reflect.Type][]int // see stateFields

	// immutables holds the hashes of structs in interfaces that contain no references. Go cannot modify such a struct,
	// and the key keeps its memory from being reused.
	immutables map[reflect.Value]uint64
}

type typeName struct {
	typ  reflect.Type
	hash uint64
}

// Limits on a hashCache, in entries.
const (
	maxNames      = 32
	maxImmutables = 1 << 13
)

// name returns the hash of a type's printed name. It caches the first maxNames types, unless the cache is nil.
func (c *hashCache) name(t reflect.Type) uint64 {
	if c == nil {
		return foldText(0, t.String())
	}
	for _, n := range c.names {
		if n.typ == t {
			return n.hash
		}
	}
	h := foldText(0, t.String())
	if len(c.names) < maxNames {
		c.names = append(c.names, typeName{t, h})
	}
	return h
}

// declaration returns the hash of a type's import path and fields, from foldDeclaration, and caches it. A nil cache
// computes it each time.
func (c *hashCache) declaration(t reflect.Type) uint64 {
	if c == nil {
		return foldDeclaration(0, t)
	}
	h, ok := c.declarations[t]
	if !ok {
		if c.declarations == nil {
			c.declarations = map[reflect.Type]uint64{}
		}
		h = foldDeclaration(0, t)
		c.declarations[t] = h
	}
	return h
}

// stateFields returns the indexes of the fields of a struct type that a model checker compares, and caches them. A nil
// cache computes them each time.
func (c *hashCache) stateFields(t reflect.Type) []int {
	if c == nil {
		return stateFields(t)
	}
	indexes, ok := c.fields[t]
	if !ok {
		if c.fields == nil {
			c.fields = map[reflect.Type][]int{}
		}
		indexes = stateFields(t)
		c.fields[t] = indexes
	}
	return indexes
}

// immutable returns the hash that addImmutable stored for the contents of an interface.
func (c *hashCache) immutable(contents reflect.Value) (h uint64, ok bool) {
	if c == nil {
		return 0, false
	}
	h, ok = c.immutables[contents]
	return h, ok
}

// addImmutable stores the hash of a struct in an interface. The struct must contain no references.
func (c *hashCache) addImmutable(contents reflect.Value, h uint64) {
	if c == nil {
		return
	}
	if c.immutables == nil {
		c.immutables = map[reflect.Value]uint64{}
	}
	if len(c.immutables) == maxImmutables { // a long run must not keep all its old messages alive
		clear(c.immutables)
	}
	c.immutables[contents] = h
}
