package abstract

import (
	"reflect"
	"time"

	"lightcone/sim"
)

// maxCounters limits how many of a process's counter fields are used. They are taken in declaration order.
const maxCounters = 6

// fields computes a run's default abstract state, used for coverage, by reflecting on the fields of its processes.
type fields struct {
	nodes []figures
	begun bool
}

// figures caches the values that were extracted from a node's process after its last step.
type figures struct {
	of       reflect.Type // the type of its process; nil while it is down
	places   []int        // the indexes of the relevant fields
	reach    uint64
	kind     uint64 // a hash of its role and boolean fields
	counters [maxCounters]int64
}

func (f *fields) state(v sim.View) uint64 {
	if id := v.Touched(); f.begun && id != sim.Nobody && v.Up(id) == (f.nodes[id].of != nil) {
		f.nodes[id].read(v.Process(id))
	} else {
		f.readAll(v)
	}
	var most [maxCounters]int64
	for i := range f.nodes {
		for k, n := range f.nodes[i].counters {
			most[k] = max(most[k], n)
		}
	}
	var all Set
	for i := range f.nodes {
		x := &f.nodes[i]
		kind := x.kind*prime + x.reach
		for k, n := range x.counters {
			kind = bit(kind, x.of != nil && n < most[k])
		}
		all.Add(kind)
	}
	return all.Sum()
}

// prime is the 64-bit FNV prime.
const prime = 1099511628211

func (f *fields) readAll(v sim.View) {
	f.begun = true
	majority := len(f.nodes)/2 + 1
	for id := range sim.NodeID(len(f.nodes)) {
		reached := v.Reached(id, len(f.nodes))
		f.nodes[id].read(v.Process(id))
		f.nodes[id].reach = Bits(v.Up(id), v.Paused(id), reached >= majority, reached == majority)
	}
}

// read extracts the features of a process, which is nil if the node is down.
func (x *figures) read(p sim.Process) {
	if t := reflect.TypeOf(p); t != x.of {
		*x = figures{of: t, places: places(t), reach: x.reach}
	}
	x.kind = 0
	if b, ok := p.(sim.StatusReporter); ok {
		role, _ := b.Badge()
		for i := range len(role) {
			x.kind = x.kind*prime + uint64(role[i])
		}
	}
	value, counters := reflect.Indirect(reflect.ValueOf(p)), x.counters[:0]
	for _, i := range x.places {
		switch field := value.Field(i); {
		case field.Kind() == reflect.Bool:
			x.kind = bit(x.kind, field.Bool())
		case len(counters) == maxCounters:
		case field.CanInt():
			counters = append(counters, field.Int())
		case field.CanUint():
			counters = append(counters, int64(field.Uint()))
		default:
			counters = append(counters, int64(field.Len()))
		}
	}
}

// places returns the indexes of a process's boolean, integer, slice and map fields. Times, timers and node IDs are
// excluded.
func places(t reflect.Type) (list []int) {
	if t != nil && t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if t == nil || t.Kind() != reflect.Struct {
		return nil
	}
	for i := range t.NumField() {
		switch of := t.Field(i).Type; of {
		case reflect.TypeFor[sim.Timer](), reflect.TypeFor[sim.Local](), reflect.TypeFor[sim.NodeID](), reflect.TypeFor[time.Duration]():
		default:
			if k := of.Kind(); k >= reflect.Bool && k <= reflect.Uint64 || k == reflect.Slice || k == reflect.Map {
				list = append(list, i)
			}
		}
	}
	return list
}
