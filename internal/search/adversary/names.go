package adversary

import (
	"reflect"

	"lightcone/sim"
)

// typeNames caches sim.MessageType, which the adversary needs for every message. A protocol has so few types that a list is
// faster than a map.
type typeNames []typeName

type typeName struct {
	of   reflect.Type
	name string
}

func (names *typeNames) of(m sim.Message) string {
	t := reflect.TypeOf(m)
	for _, known := range *names {
		if known.of == t {
			return known.name
		}
	}
	name := sim.MessageType(m)
	if _, varies := m.(sim.Typed); !varies {
		*names = append(*names, typeName{t, name})
	}
	return name
}

// timerNames caches timerName for the tags that are small constants, whose names are slow to format.
type timerNames map[any]string

func (names timerNames) of(tag any) string {
	if v := reflect.ValueOf(tag); !v.CanInt() && !v.CanUint() {
		return timerName(tag)
	}
	name, known := names[tag]
	if !known {
		name = timerName(tag)
		names[tag] = name
	}
	return name
}
