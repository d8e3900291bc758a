package kv

import (
	"slices"

	"lightcone/sim"
	"lightcone/sim/check"
)

// register shows, one response at a time, that the gets and puts of a key are linearizable. It is the incremental form of
// the test in package check, which is still needed to explain a violation.
//
// If values are unique, one version must precede another if an operation on the first returned before one on the second
// was invoked. The history is linearizable unless two versions must each precede the other (Gibbons and Korach, "Testing
// shared memories", 1997).
type register struct {
	versions  map[Result]*version // by the result of a get that reads the version
	responses []*version          // in the order of the successful responses, without immediate repeats
	doubtful  bool                // the history is not linearizable, or this test does not apply to it
}

// version sums up the put of one value and the gets that returned it.
type version struct {
	firstReturn sim.Time // sim.Never until one has returned
	lastInvoke  sim.Time
	position    int // of the first response, in register.responses
}

func newRegister() *register {
	missing := &version{firstReturn: -1, lastInvoke: -1}
	return &register{versions: map[Result]*version{{}: missing}, responses: []*version{missing}}
}

func (r *register) invoked(op Op, at sim.Time) {
	if op.Kind == Get {
		return
	}
	written := Result{Value: op.Value, Found: true}
	r.doubtful = r.doubtful || op.Kind != Put || r.versions[written] != nil
	r.versions[written] = &version{firstReturn: sim.Never, lastInvoke: at}
}

// returned takes in an operation that has just succeeded or failed.
func (r *register) returned(op *check.Operation) {
	if r.doubtful || op.Op.Kind == Get && op.Outcome == check.Failed {
		return
	}
	value := op.Result
	if op.Op.Kind == Put {
		value = Result{Value: op.Op.Value, Found: true}
	}
	v := r.versions[value]
	switch {
	case v == nil:
		r.doubtful = true
		return
	case op.Outcome == check.Failed: // no get may see this value, earlier or later
		r.doubtful = v.firstReturn != sim.Never
		delete(r.versions, value)
		return
	case v.firstReturn == sim.Never:
		v.firstReturn = op.Return
		v.position = len(r.responses)
	}
	v.lastInvoke = max(v.lastInvoke, op.Invoke)
	if r.responses[len(r.responses)-1] != v {
		r.responses = append(r.responses, v)
	}
	// A version that must follow v has had a response since v's first.
	r.doubtful = slices.ContainsFunc(r.responses[v.position:], func(other *version) bool {
		return other != v && v.firstReturn < other.lastInvoke && other.firstReturn < v.lastInvoke
	})
}
