package sim

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
)

// maxFactor is the largest slowdown. A larger factor is taken to be in the wrong unit.
const maxFactor = 1e9

// validate reports every problem with the fields of an action, for a world with the given number of nodes. Fields of
// one name follow the same rule in every action.
func validate(a Action, nodes int) error {
	fields := reflect.ValueOf(a)
	p := problems{actionType: fields.Type()}
	for i := range fields.NumField() {
		v := fields.Field(i)
		switch name := p.actionType.Field(i).Name; name {
		case "Node":
			p.want(v.Int() >= 0 && v.Int() < int64(nodes), name, v, "n0 to n%d", nodes-1)
		case "From", "To", "Peers":
			p.nodes(name, v.Interface().([]NodeID), nodes)
		case "OneWay":
			if v.Bool() && fields.FieldByName("From").IsNil() && fields.FieldByName("To").IsNil() {
				p.add("OneWay is set but From and To are both nil, want at least one of them")
			}
		case "P":
			p.want(v.Float() > 0 && v.Float() <= 1, name, v, "more than 0, at most 1")
		case "Loss":
			p.want(v.Float() >= 0 && v.Float() <= 1, name, v, "0 to 1")
		case "Max":
			p.want(v.Int() >= 0, name, v, "at least 1, or 0 for no limit")
		case "Factor":
			p.want(v.Float() >= 1 && v.Float() <= maxFactor, name, v, "1 to %v", maxFactor)
		case "PPM":
			p.want(v.Int() != 0 && v.Int() >= -MaxDrift && v.Int() <= MaxDrift, name, v, "-%d to %[1]d and not 0", MaxDrift)
		case "By":
			p.want(v.Int() > 0, name, v, "more than 0: a monotonic clock does not step back")
		case "Work", "For", "Delay", "Jitter":
			p.want(v.Int() >= 0, name, v, "0 or more")
		case "How":
			if !slices.Contains(FailpointEffects(), v.String()) {
				p.add("How is %q, want one of %q", v.String(), FailpointEffects())
			}
		}
	}
	return errors.Join(p.errs...)
}

// arePlainLinks reports whether the fields From and To of an action are valid and in their usual form. If it returns
// false, they may still be valid. It saves the reflection in validate, which is slow for the many holds and blocks of a
// random search for bugs.
func arePlainLinks(from, to []NodeID, nodes int) bool {
	return (from == nil || areAscendingNodes(from, nodes)) && areAscendingNodes(to, nodes)
}

// areAscendingNodes reports whether a list has one or more nodes that exist, in ascending order.
func areAscendingNodes(ids []NodeID, nodes int) bool {
	last := NodeID(-1)
	for _, id := range ids {
		if id <= last {
			return false
		}
		last = id
	}
	return last >= 0 && int(last) < nodes
}

// problems collects the validation errors of an action.
type problems struct {
	actionType reflect.Type
	errs       []error
}

// add records a problem. The format starts with the name of a field.
func (p *problems) add(format string, args ...any) {
	p.errs = append(p.errs, fmt.Errorf("sim: "+p.actionType.Name()+"."+format, args...))
}

// want adds a problem unless a field is valid. The format says what a valid field holds.
func (p *problems) want(valid bool, field string, got reflect.Value, format string, args ...any) {
	if !valid {
		p.add("%s is %v, want %s", field, got, fmt.Sprintf(format, args...))
	}
}

// nodes checks a field that lists nodes: it must be nil or nonempty, and name each node at most once and only if it
// exists.
func (p *problems) nodes(field string, ids []NodeID, nodes int) {
	if ids != nil && len(ids) == 0 {
		p.add("%s is empty, want at least 1 node, or nil for all", field)
	}
	for i, id := range ids {
		if id < 0 || int(id) >= nodes {
			p.add("%s[%d] is %v, want n0 to n%d", field, i, id, nodes-1)
		} else if slices.Contains(ids[:i], id) {
			p.add("%s[%d] is %v, which is already in the list", field, i, id)
		}
	}
}
