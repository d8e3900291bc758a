package hunt

// The test uses each of the methods below if library_test.go gives it to *node. Add them one at a time.
// A line such as "var _ promiser = (*node)(nil)" makes the compiler check the signature.

import (
	"fmt"
	"slices"
	"testing"

	"lightcone/sim"
	"lightcone/sim/property"
)

type promiser interface {
	// promise returns the node's term or ballot, and its vote in that, or 0 for none. Count the nodes from 1 here.
	promise() (round, vote uint64)
}

type operator interface {
	// operations lists what an operator may ask of the node, such as a snapshot, a transfer or a change of membership.
	// It is called before start.
	operations() []operation
}

type reader interface {
	// read begins a linearizable read that bypasses the log. It may do nothing. Report its result with n.readAt.
	read(id string)
}

type member interface {
	// members returns the cluster as of the last applied entry, or nil if the node has not joined. Only members must make
	// progress. For simtest.LastingFaults, keep at least three voters.
	members() []sim.NodeID
}

// An operation has either do or doWith. flush is called after it.
type operation struct {
	name   string      // one word
	when   func() bool // reports whether the node accepts it now; nil means always
	do     func()
	doWith func(other sim.NodeID) // gets any node, which may be this one
}

// invariants returns the invariants that the adapter supports, and logs what it lacks.
func invariants(t *testing.T) []sim.Property {
	all := []sim.Property{property.LogsAgree((*node).Applied)}
	if has[promiser](t, "promise") {
		all = append(all, property.PromisesKept(promiser.promise))
	}
	if has[reader](t, "read") {
		all = append(all, readsAreFresh(t))
	}
	has[operator](t, "operations")
	has[member](t, "members")
	return all
}

func has[Interface any](t *testing.T, method string) bool {
	_, ok := any(&node{}).(Interface)
	t.Cleanup(func() {
		if !ok && !t.Failed() {
			t.Logf("not tested: the adapter lacks the optional method %s", method)
		}
	})
	return ok
}

func (n *node) allOperations() []operation {
	if o, ok := any(n).(operator); ok {
		return o.operations()
	}
	return nil
}

func operationNames() (names []string) {
	for _, o := range new(node).allOperations() {
		names = append(names, o.name)
	}
	return names
}

// accepted returns an operation, and whether the node accepts it now.
func (n *node) accepted(name string) (operation, bool) {
	all := n.offered
	i := slices.IndexFunc(all, func(o operation) bool { return o.name == name })
	if i < 0 {
		return operation{}, false
	}
	return all[i], all[i].when == nil || all[i].when()
}

// request is the message that asks a node for an operation.
type request struct {
	name  string
	other sim.NodeID // or Nobody
}

func (r request) String() string {
	if r.other == sim.Nobody {
		return r.name
	}
	return fmt.Sprint(r.name, " ", r.other)
}

// Request implements sim.Operable.
func (n *node) Request(name string, with []sim.NodeID) sim.Message {
	switch o, ok := n.accepted(name); {
	case ok && o.doWith == nil:
		return request{name, sim.Nobody}
	case ok && len(with) == 1:
		return request{name, with[0]}
	}
	return nil
}

func (n *node) perform(r request) {
	switch o, ok := n.accepted(r.name); {
	case !ok: // the node has changed while the request waited
	case o.doWith != nil:
		o.doWith(r.other)
	default:
		o.do()
	}
}

// Membership implements sim.Reconfigurable.
func (n *node) Membership() (version uint64, members []sim.NodeID) {
	if m, ok := any(n).(member); ok {
		members = m.members()
	}
	return n.first + uint64(len(n.applied)), members
}
