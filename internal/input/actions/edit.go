package actions

import (
	"reflect"
	"slices"

	"lightcone/sim"
)

// Renamed returns a fault that is healed by name, or a heal, with its name changed by the function. It returns any other
// action unchanged.
func Renamed(a sim.Action, rename func(string) string) sim.Action {
	_, heals := a.(sim.Heal)
	_, healed := sim.Undo(a).(sim.Heal)
	if !heals && !healed {
		return a
	}
	return edited(a, func(name string, field reflect.Value) {
		if name == "Name" && field.Kind() == reflect.String {
			field.SetString(rename(field.String()))
		}
	})
}

// Renumbered returns an action with its nodes mapped by the function, which may map several nodes to one. It drops the
// nodes that map to sim.Nobody. It returns nil if the action loses its node or all nodes of a list, since an empty list
// would mean all nodes.
func Renumbered(a sim.Action, to func(sim.NodeID) sim.NodeID) sim.Action {
	lost := false
	a = edited(a, func(_ string, field reflect.Value) {
		switch nodes := field.Addr().Interface().(type) {
		case *sim.NodeID:
			*nodes = to(*nodes)
			lost = lost || *nodes == sim.Nobody
		case *[]sim.NodeID:
			var kept []sim.NodeID
			for _, id := range *nodes {
				if id = to(id); id != sim.Nobody && !slices.Contains(kept, id) {
					kept = append(kept, id)
				}
			}
			lost = lost || kept == nil && len(*nodes) > 0
			*nodes = kept
		}
	})
	if lost {
		return nil
	}
	return a
}

// edited returns a copy of an action in which the function has changed the exported fields.
func edited(a sim.Action, edit func(name string, field reflect.Value)) sim.Action {
	t := reflect.TypeOf(a)
	if t.Kind() != reflect.Struct {
		return a
	}
	fields := reflect.New(t).Elem()
	fields.Set(reflect.ValueOf(a))
	for i := range t.NumField() {
		if f := t.Field(i); f.IsExported() {
			edit(f.Name, fields.Field(i))
		}
	}
	return fields.Interface().(sim.Action)
}
