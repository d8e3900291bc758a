package crdt

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"time"

	"lightcone/protocols/classics/kit"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// Convergence names the property that replicas with the same updates have the same value.
const Convergence = "same updates, same value"

// Specification defines a data type's semantics independently of its payload.
type Specification struct {
	Name       string
	Operations string // a regular expression for the operations that a script may use
	Wrong      func(at sim.NodeID, value string, known []Update) error
}

// Terms returns the declare.Terms of a data type.
func Terms(source, guarantees string) declare.Terms {
	return declare.Terms{Source: source, Guarantees: guarantees, Timing: "asynchronous", Failures: "crash-recovery, partitions, lost messages"}
}

// Edits returns the default load.
func Edits() kit.Load { return kit.Load{Each: 4, Within: 300 * time.Millisecond} }

// Instance returns an instance that replicates a payload.
func Instance(initial Payload, spec Specification, load kit.Load, every time.Duration, nodes int) (declare.Instance, error) {
	errs := []error{load.Fits("a replicated data type", nodes), kit.Lasts("every", every)}
	for _, c := range load.Script {
		if ok, _ := regexp.MatchString("^("+spec.Operations+")?$", c.Do); !ok {
			errs = append(errs, fmt.Errorf("protocols: the script does %q, want %s", c.Do, spec.Operations))
		}
	}
	noMoreUpdates := func(sim.View) bool { return len(load.Script) == 0 } // after a restart, only a script resumes
	delivery := declare.Liveness{
		Unmet:   "never learned of all updates",
		Blocked: behind,
		Enough:  noMoreUpdates,
		CatchUp: kit.Retries * every,
	}.Property("all learn of all updates")
	delivery.EachNode = caughtUp
	return declare.Instance{
		New: func(id sim.NodeID) sim.Process {
			return &Replica{State: State{initial, initial.String(), make([][]Update, nodes)}, Load: load, Every: every, id: id}
		},
		Properties: []sim.Property{
			kit.OfEach(spec.Name, spec.check),
			kit.OfPairs(Convergence, converged),
			delivery,
			kit.Somebody("concurrent updates are merged", concurrent),
		},
		Watch:    load.Watch(kit.Cost(nil)),
		Assumes:  declare.Benign(),
		Warnings: declare.IgnoredIf(len(load.Script) > 0, "with params.load.script", "load.each", "load.within"),
	}, errors.Join(errs...)
}

func (s Specification) check(_ sim.View, r *Replica) error {
	if !r.changed {
		return nil
	}
	if err := s.Wrong(r.id, r.Value, slices.Concat(r.History...)); err != nil {
		return fmt.Errorf("reads %s, %w", r.Value, err)
	}
	return nil
}

func converged(_ sim.View, p, q *Replica) error {
	if p.Value != q.Value && p.knowsAs(q.State) {
		return fmt.Errorf("they know the same updates but read %s and %s", p.Value, q.Value)
	}
	return nil
}

// behind reports whether a replica has updates left to make, or lacks an update that another running replica knows.
func behind(v sim.View, id sim.NodeID) bool {
	r, ok := v.Process(id).(*Replica)
	if !ok || r.left > 0 {
		return ok
	}
	for _, other := range kit.Up[*Replica](v) {
		for i, known := range other.History {
			if !contains(r.History[i], known) {
				return true
			}
		}
	}
	return false
}

// caughtUp checks that a replica is not behind. A restarted replica must also pass on what it recovered from its disk,
// since the others may have agreed without those updates while it was down.
func caughtUp(v sim.View, id sim.NodeID) error {
	if behind(v, id) {
		return fmt.Errorf("%v never learned of all updates", id)
	}
	r, ok := v.Process(id).(*Replica)
	if !ok || v.Incarnation(id) == 0 {
		return nil
	}
	for otherID, other := range kit.Up[*Replica](v) {
		if !r.knowsAs(other.State) {
			return fmt.Errorf("%v never passed all its updates to %v", id, otherID)
		}
	}
	return nil
}

func concurrent(r *Replica) bool {
	a, b := r.History[0], r.History[1]
	return len(a) > 0 && len(b) > 0 && !a[len(a)-1].Saw(b[len(b)-1]) && !b[len(b)-1].Saw(a[len(a)-1])
}
