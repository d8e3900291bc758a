package sim

import (
	"reflect"
	"slices"
)

// Processes may have an object in common that no message has brought, such as a recorder that their factory gives them. What
// a node reaches only through that object is not its own. A parallel run may also be writing to the object, and Go ends the
// program if a map is iterated during a write. The search for holders therefore advances through all nodes together, and enters
// maps last, so that it recognizes a common object before it reads a map there.

// A root is a value that a node holds directly.
type root struct {
	node      NodeID
	value     any
	isProcess bool
}

// roots returns the processes, the stored values and the tags of the pending timers.
func (w *World) roots() (roots []root) {
	for id := range NodeID(len(w.nodes)) {
		process := w.nodes[id].proc
		if process == nil {
			process = w.strict.crashed[id]
		}
		for layer := range withInner(process) {
			roots = append(roots, root{node: id, value: layer, isProcess: true})
		}
		if w.extras[id] == nil {
			continue
		}
		store := &w.extras[id].store
		for _, item := range store.data.items {
			roots = append(roots, root{node: id, value: item.Value})
		}
		for _, pending := range slices.Concat(store.inFlight, store.onlyCached) {
			roots = append(roots, root{node: id, value: pending.value})
		}
	}
	for i := range w.pending.slots {
		if s := &w.pending.slots[i]; s.kind == slotTimer && s.value != nil && w.isAlive(s.to, s.setterIncarnation()) {
			roots = append(roots, root{node: s.to, value: s.value})
		}
	}
	return roots
}

// A holderSearch finds the nodes that can reach the delivered memory. Reflection cannot see the variables of a closure or a Script.
type holderSearch struct {
	w            *World
	scanner      *memoryScanner
	delivered    holdings         // the memory that the pieces watch
	processTypes []reflect.Type   // a pointer of such a type may lead to another node, or to an earlier incarnation
	common       map[address]bool // several nodes reach these objects, and no message has brought them

	// These describe the current attempt.
	visits     map[address]visit
	nextLevel  []lead // pointers and slices that are yet to be entered
	maps       []lead // maps that are yet to be entered
	found      []holding
	hasStrayed bool // the attempt has entered an object that has turned out to be common
}

// A holder is a node, or the process that a node had before it went down. That process holds nothing, but still shows which
// objects are common.
type holder struct {
	node      NodeID
	isCrashed bool
}

// A lead is a reference that a holder can reach.
type lead struct {
	holder
	reference reflect.Value
}

// A visit is what an attempt knows about an object.
type visit struct {
	first      NodeID
	hasSecond  bool // further nodes are left out, so that the work does not grow with their number
	wasEntered bool
}

// findHoldings returns which nodes can reach the delivered memory.
func (w *World) findHoldings(delivered holdings) holdings {
	roots := w.roots()
	w.strict.delivered.spent += uint64(len(w.pending.slots))
	s := holderSearch{w: w, scanner: w.strict.memoryScanner(), delivered: delivered, common: map[address]bool{}}
	for _, r := range roots {
		if t := reflect.TypeOf(r.value); r.isProcess && t.Kind() == reflect.Pointer && !slices.Contains(s.processTypes, t) {
			s.processTypes = append(s.processTypes, t)
		}
	}
	s.attempt(roots)
	for s.hasStrayed { // each attempt knows more of the common objects
		s.attempt(roots)
	}
	return newHoldings(s.found)
}

// attempt searches breadth first from the roots. It gives up if it has strayed into a common object.
func (s *holderSearch) attempt(roots []root) {
	s.visits = map[address]visit{}
	s.nextLevel = nil
	s.maps = nil
	s.found = nil
	s.hasStrayed = false
	for _, r := range roots {
		h := holder{node: r.node, isCrashed: r.isProcess && s.w.nodes[r.node].proc == nil}
		if v := reflect.ValueOf(r.value); r.isProcess && v.Kind() == reflect.Pointer && !v.IsNil() {
			s.reach(lead{h, v}) // a node's own process is entered even if it has a lock
		} else {
			s.reachAll(h, s.scanner.referencesOf(r.value))
		}
	}
	for !s.hasStrayed && len(s.nextLevel)+len(s.maps) > 0 {
		level := s.nextLevel
		s.nextLevel = nil
		if len(level) == 0 {
			level = s.maps
			s.maps = nil
		}
		s.enterLevel(level)
	}
}

// enterLevel reads the objects of a level that are not common. It selects them first, so that the order within the level, which
// may be that of a map, has no effect.
func (s *holderSearch) enterLevel(level []lead) {
	level = slices.DeleteFunc(level, func(l lead) bool { return s.common[addressOf(l.reference)] })
	for _, l := range level {
		at := addressOf(l.reference)
		v := s.visits[at]
		v.wasEntered = true
		s.visits[at] = v
	}
	for _, l := range level {
		s.reachAll(l.holder, s.scanner.referencesBehind(l.reference))
	}
}

// reachAll takes the references of one object.
func (s *holderSearch) reachAll(h holder, references []reflect.Value) {
	// A lock behind a pointer is probably shared, and so are the maps next to it, even if only one node reaches them.
	sharesLock := slices.ContainsFunc(references, pointsToLock)
	for _, reference := range references {
		switch {
		case s.scanner.isOpaque(reference) || slices.Contains(s.processTypes, reference.Type()):
		case sharesLock && reference.Kind() == reflect.Map && !s.delivered.isHeld(spanOf(reference)):
		default:
			s.reach(lead{h, reference})
		}
	}
}

func pointsToLock(reference reflect.Value) bool {
	return reference.Kind() == reflect.Pointer && reference.Type().Elem().PkgPath() == "sync"
}

// reach notes that a holder has a reference, and plans to enter the object unless it is common.
func (s *holderSearch) reach(l lead) {
	s.scanner.work++
	memory := spanOf(l.reference)
	isDelivered := s.delivered.isHeld(memory)
	canLeadOn := s.scanner.leadsOn(l.reference.Type())
	if isDelivered && l.isCrashed || !isDelivered && !canLeadOn {
		return
	}
	at := addressOf(l.reference)
	v, isVisited := s.visits[at]
	switch {
	case !isVisited:
		v.first = l.node
	case v.first == l.node || v.hasSecond:
		return
	case !isDelivered:
		s.common[at] = true
		s.hasStrayed = s.hasStrayed || v.wasEntered
		return
	default:
		v.hasSecond = true
	}
	s.visits[at] = v
	if isDelivered {
		s.found = append(s.found, holding{span: memory, node: l.node})
	}
	switch {
	case !canLeadOn: // most shared statistics are such maps, and are never read
	case l.reference.Kind() == reflect.Map:
		s.maps = append(s.maps, l)
	default:
		s.nextLevel = append(s.nextLevel, l)
	}
}
