package sim

import (
	"fmt"
	"reflect"
	"slices"
)

// Recall is [Env.Recall] for a value of a known type. If the disk has nothing under key, it returns the zero value and false:
//
//	p.term, _ = sim.Recall[int](env, "term")
//
// It panics if the value has another type, or is torn, so that the process cannot take lost state for a first start. A
// process that can recover from a torn write calls Env.Recall, and tests the result for [Torn].
func Recall[T any](env *Env, key string) (value T, ok bool) {
	stored, ok := env.Recall(key)
	if !ok {
		return value, false
	}
	if value, ok := stored.(T); ok {
		return value, true
	}
	if _, isTorn := stored.(Torn); isTorn {
		panic(fmt.Sprintf("sim.Recall: the value under %q is torn; to recover from that, call Env.Recall and test for sim.Torn", key))
	}
	panic(fmt.Sprintf("sim.Recall: the value under %q has type %T, want %v", key, stored, reflect.TypeFor[T]()))
}

// Keys returns the keys under which [Env.Recall] finds a value, in sorted order. It includes the keys of torn values.
func (e *Env) Keys() []string {
	w := e.world()
	extras := w.extras[e.id]
	if extras == nil {
		return nil
	}
	var keys []string
	for _, stored := range extras.store.data.items {
		keys = append(keys, stored.Key)
	}
	for _, pending := range slices.Concat(extras.store.onlyCached, extras.store.inFlight, w.step.writesAfterCrash) {
		keys = append(keys, pending.key)
	}
	slices.Sort(keys)
	return slices.DeleteFunc(slices.Compact(keys), func(key string) bool {
		_, exists := w.recall(e.id, key) // the latest write may have removed the key
		return !exists
	})
}
