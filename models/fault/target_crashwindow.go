package fault

import (
	"reflect"
	"strings"

	"lightcone/sim"
)

// CrashWindow is a kind of short, vulnerable period during which an [AimedCrash] can crash a node.
type CrashWindow string

// The kinds of crash windows.
const (
	// UnsyncedSend begins when a node sends a message while one of its writes is not yet durable. The receiver may act
	// on state that the crash loses.
	UnsyncedSend CrashWindow = "unsynced-send"

	// PartialWrite begins when one write of a node is durable and a later one is not. Recovery may find half of an update.
	PartialWrite CrashWindow = "partial-write"

	// RoleChange begins when a node reports a new role (see sim.StatusReporter), including its first role after a
	// restart.
	RoleChange CrashWindow = "role-change"

	// StateReplaced begins when a node receives or writes a large value, such as a snapshot, or overwrites or deletes a
	// stored one.
	StateReplaced CrashWindow = "state-replaced"
)

// CrashWindows returns all windows.
func CrashWindows() []CrashWindow {
	return []CrashWindow{UnsyncedSend, PartialWrite, RoleChange, StateReplaced}
}

// wants reports whether events of kind k are needed to recognize this kind of crash window.
func (w CrashWindow) wants(k sim.Kind) bool {
	switch w {
	case UnsyncedSend:
		return k == sim.Send || k == sim.Persist // a handler may send and write in either order
	case PartialWrite:
		return k == sim.Durable || k == sim.Persist
	case RoleChange:
		return k == sim.BadgeSet || k == sim.Crashed // a process reports its role, or loses it in a crash
	}
	return k == sim.Deliver || k == sim.Persist // StateReplaced
}

// watchedNode is the per-node state needed to recognize crash windows.
type watchedNode struct {
	role     string
	key      string      // the key of its latest write
	sent     sim.Message // its latest message
	sentStep uint64      // View.Events when that message left
}

// watchNode starts watching a node. It records the node's current role, so that the next change is recognized.
func watchNode(v sim.View, id sim.NodeID) (n watchedNode) {
	if b, ok := v.Process(id).(sim.StatusReporter); ok {
		n.role, _ = b.Badge() // the role and the status text that diagrams show
	}
	return n
}

// enters processes the node's next event. It reports whether the event opens a crash window of kind w, a short period in
// which a crash is likely to expose a bug. The caller narrows the windows down with selects, which receives a hash of the
// message type, storage key or roles involved.
func (n *watchedNode) enters(w CrashWindow, v sim.View, e *sim.Event, selects func(hash uint64) bool) bool {
	if e.Kind == sim.Persist {
		n.key = e.Text // the Text of a write is its key
	}
	switch {
	case w == UnsyncedSend && e.Kind == sim.Send && e.To != e.From:
		n.sent = e.Value
		n.sentStep = v.Events()
		return v.Unsynced(e.Node) > 0 && selects(classHash(typeName(e.Value), keyStem(n.key)))
	case w == UnsyncedSend && e.Kind == sim.Persist: // the handler sent first and wrote afterward
		isSameHandler := n.sentStep == v.Events()
		return isSameHandler && selects(classHash(typeName(n.sent), keyStem(n.key), "sent first"))
	case w == PartialWrite && e.Kind == sim.Durable: // one write is durable; the window opens if another is not
		return v.Unsynced(e.Node) > 0 && selects(classHash(keyStem(e.Text), keyStem(n.key)))
	case w == RoleChange && (e.Kind == sim.BadgeSet || e.Kind == sim.Crashed): // BadgeSet: the process reports its role
		was := n.role
		n.role = e.Role
		hasNewRole := e.Role != was && e.Role != "" // a crash only clears the role, so that the first one after it is new
		return hasNewRole && selects(classHash(was, e.Role))
	case w == StateReplaced && e.Kind == sim.Deliver: // a large message may be a snapshot
		return selects(classHash(typeName(e.Value))) && isLarge(e.Value)
	case w == StateReplaced && e.Kind == sim.Persist:
		if isDeletion := e.Value == nil; isDeletion {
			return selects(classHash(keyStem(e.Text), "deleted"))
		}
		if !selects(classHash(keyStem(e.Text))) {
			return false
		}
		_, overwrites := v.Durable(e.Node, e.Text)
		return overwrites || isLarge(e.Value)
	}
	return false
}

// typeName returns the name of a message's type, or "" for nil.
func typeName(v any) string {
	if v == nil {
		return ""
	}
	return reflect.TypeOf(v).String()
}

// keyStem drops the index from a storage key, so that "log/7" and "log/8" hash alike.
func keyStem(key string) string {
	if i := strings.IndexAny(key, "0123456789"); i >= 0 {
		return key[:i]
	}
	return key
}

// classHash returns the FNV-1a hash of the words. It folds the high bits into the low ones, which select the class.
func classHash(words ...string) uint64 {
	const offsetBasis, prime = 14695981039346656037, 1099511628211
	h := uint64(offsetBasis)
	for _, word := range words {
		for i := range len(word) {
			h = (h ^ uint64(word[i])) * prime
		}
		h = (h ^ 0xff) * prime // a separator, so that "ab", "c" differs from "a", "bc"
	}
	return h ^ h>>32
}

// isLarge reports whether a value holds a collection of at least four elements, or 256 bytes, in its top few levels.
func isLarge(v any) bool {
	const maxDepth = 6
	return containsLarge(reflect.ValueOf(v), maxDepth)
}

// containsLarge reports whether v is or contains a large string, slice or map. It follows pointers, interfaces and struct
// fields for at most depth levels, which also stops it on cyclic values.
func containsLarge(v reflect.Value, depth int) bool {
	const elements, bytes = 4, 256
	if depth == 0 {
		return false
	}
	switch v.Kind() {
	case reflect.String:
		return v.Len() >= bytes
	case reflect.Slice, reflect.Map:
		if v.Type().Elem().Kind() == reflect.Uint8 {
			return v.Len() >= bytes
		}
		return v.Len() >= elements
	case reflect.Pointer, reflect.Interface:
		return containsLarge(v.Elem(), depth-1)
	case reflect.Struct:
		for i := range v.NumField() {
			if containsLarge(v.Field(i), depth-1) {
				return true
			}
		}
	}
	return false
}
