package vr

import (
	"fmt"

	"lightcone/sim"
)

// checkedOps is how many of the latest committed operations are checked after each step. The bound keeps the cost of a
// step independent of the length of the run.
const checkedOps = 5

// Properties returns the paper's correctness condition: a committed operation survives into all later views, at the
// same position.
func Properties() []sim.Property {
	return []sim.Property{sim.Remembering("committed operations survive", func() sim.Memory { return &history{} })}
}

// history holds every operation that any replica has committed, in log order.
type history struct{ committed []committedOp }

type committedOp struct {
	op   Op
	view int // the view in which the operation was first seen to be committed
}

func (h *history) Check(v sim.View) error {
	for id := range sim.NodeID(v.Nodes()) {
		r, up := v.Process(id).(*replica)
		if !up || r.status != normal {
			continue
		}
		h.extend(r)
		if err := h.compare(r); err != nil {
			return err
		}
	}
	return nil
}

// extend records the operations that r is the first to commit.
func (h *history) extend(r *replica) {
	for i := len(h.committed); i < min(r.commit, len(r.log)); i++ {
		h.committed = append(h.committed, committedOp{op: r.log[i], view: r.view})
	}
}

// compare returns an error if r lacks an operation that it must have. A replica must have the operations up to its
// commit number, and a primary must also have all that were committed in earlier views.
func (h *history) compare(r *replica) error {
	for i := max(0, len(h.committed)-checkedOps); i < len(h.committed); i++ {
		c := h.committed[i]
		inherited := r.isPrimary() && c.view < r.view
		required := i < r.commit || inherited
		present := i < len(r.log) && r.log[i] == c.op
		if required && !present {
			return fmt.Errorf("%v in view %d lacks operation %d, which was committed in view %d",
				r.id, r.view, i+1, c.view)
		}
	}
	return nil
}
