package sim

import "reflect"

// Undoer is an action that provides the action that reverses it.
type Undoer interface{ Undo() Action }

// Undo returns the action that ends the effect of a, or nil if there is none.
func Undo(a Action) Action {
	if c, ok := a.(Condition); ok { // also a type of another package that embeds one
		return Heal{Name: c.Label()}
	}
	if kind := kindOf(a); kind != nil {
		return kind.undo(a)
	}
	if u, ok := a.(Undoer); ok {
		return u.Undo()
	}
	return nil
}

// undo returns the action that ends a, which has this kind.
func (k *ActionKind) undo(a Action) Action {
	node, _ := Subject(a)
	switch k.endedBy.(type) {
	case Recover:
		return Recover{Node: node}
	case Resume:
		return Resume{Node: node}
	case Heal:
		return Heal{Name: reflect.ValueOf(a).FieldByName("Name").String()}
	}
	return nil
}

// Subject returns the node that an action targets. It returns false if the action targets the network or is not defined
// in this package.
func Subject(a Action) (NodeID, bool) {
	switch a := a.(type) {
	case Crash: // needs no reflection, since a study of availability plans millions of crashes
		return a.Node, true
	case Condition:
		return a.subject(), a.subject() != Nobody
	}
	if kindOf(a) != nil {
		if node := reflect.ValueOf(a).FieldByName("Node"); node.IsValid() {
			return NodeID(node.Int()), true
		}
	}
	return Nobody, false
}
