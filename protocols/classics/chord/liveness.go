package chord

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"lightcone/protocols/classics/kit"
	"lightcone/protocols/declare"
	"lightcone/sim"
	"lightcone/sim/brief"
)

// The names of the liveness properties.
const (
	allJoin      = "every node joins"
	becomesIdeal = "the ring becomes ideal"
)

var errStarting = errors.New("not all nodes have started")

// atTheEnd returns a liveness property that must hold when the run ends. To have held earlier is not enough, since the
// ring starts ideal, and any join or failure undoes that.
func atTheEnd(name string, p Params, check func(sim.View) error) sim.Property {
	// After a restart, each entry of the successor lists is repaired in turn.
	catchUp := time.Duration(kit.Retries+p.Successors) * (p.Period + p.Timeout)
	return sim.Property{Name: name, Mode: sim.Eventually, OnChange: true, CatchUp: catchUp, Check: func(v sim.View) error {
		if starting(v) {
			return errStarting
		}
		if err := check(v); err != nil {
			return err
		}
		return sim.ErrHoldsForNow
	}}
}

// checkAllJoined tests that every node that is up is a member.
func checkAllJoined(v sim.View) error {
	var waiting []sim.NodeID
	for node := range sim.NodeID(v.Nodes()) {
		if p, ok := v.Process(node).(*Process); ok && !p.Member() && !v.Excused(node) {
			waiting = append(waiting, node)
		}
	}
	if len(waiting) > 0 {
		return fmt.Errorf("%s had not joined when the run ended", declare.NodeList(waiting))
	}
	return nil
}

// checkIdeal tests Zave's Ideal: every predecessor and every list of r successors is globally correct. The members are
// sorted by identifier.
func checkIdeal(v sim.View, members []Peer, r int) error {
	for i, m := range members {
		p := member(v, m.Node)
		have := pointers{p.Predecessor, p.Successors}
		var want pointers
		want.predecessor, want.successors = idealPointers(members, i, r)
		if have.predecessor != want.predecessor || !slices.Equal(have.successors, want.successors) {
			return wrongPointers{m, have, want}
		}
	}
	return nil
}

type pointers struct {
	predecessor Peer
	successors  []Peer
}

// wrongPointers says how a member differs from the ideal ring. It is formatted only if the run ends in that state.
type wrongPointers struct {
	member     Peer
	have, want pointers
}

func (w wrongPointers) Error() string {
	if w.have.predecessor != w.want.predecessor {
		return fmt.Sprintf("when the run ended, the predecessor of %v was %s, want %s",
			w.member, describe(w.have.predecessor), describe(w.want.predecessor))
	}
	return fmt.Sprintf("when the run ended, the successors of %v were %s, want %s",
		w.member, describeAll(w.have.successors), describeAll(w.want.successors))
}

// describe tells apart the incarnations of a node.
func describe(p Peer) string {
	if p.Incarnation == 0 {
		return p.String()
	}
	return fmt.Sprintf("%v after restart %d", p, p.Incarnation)
}

func describeAll(peers []Peer) string {
	var names []string
	for _, p := range peers {
		names = append(names, describe(p))
	}
	return brief.List(names)
}
