package check

import (
	"errors"
	"fmt"

	"lightcone/sim"
)

// Verdict is the result of a check. The zero value is Undecided.
type Verdict uint8

// The verdicts.
const (
	Undecided Verdict = iota // the budget ran out or the check does not apply; Report.Detail says which
	Holds                    // the history satisfies the guarantee
	Violated                 // the history violates it; see Report.Witness
)

var verdictNames = [...]string{"undecided", "ok", "violated"}

func (v Verdict) String() string {
	if int(v) < len(verdictNames) {
		return verdictNames[v]
	}
	return fmt.Sprintf("verdict(%d)", uint8(v))
}

// Report is the result of checking a history.
type Report struct {
	Name    string // name of the check
	Verdict Verdict
	Detail  string   // one-line explanation; a second line may name the write that a stale read has missed
	Witness *Witness // if Violated: the counterexample; nil if the check provides none
	Steps   int64    // search steps used; the same on every machine
}

func (r Report) String() string { return fmt.Sprintf("%s: %v: %s", r.Name, r.Verdict, r.Detail) }

// DefaultBudget is the default limit on search steps per key. A search of that length takes about a second.
const DefaultBudget = 2_000_000

// Options configures a check and supplies facts that are not in the history. The zero value is ready to use.
type Options struct {
	// Budget limits each search. It counts steps, so that the verdict does not depend on the machine. 0 means
	// DefaultBudget.
	Budget int64
	// Versions returns the values written to a key in the store's own version order, oldest first. Omitted values have
	// an unknown age. If Versions is nil, the order is derived from the history; see RealTime.
	Versions func(key string) []string
	// RealTime declares that if one write returned before another was invoked, the first is the older version. That is
	// true if one log or leader orders the writes, but not if wall clocks do. Without RealTime or Versions, only
	// causality orders versions.
	RealTime bool
	// Replicas are the final states of the replicas, for Convergence and the check effects-once.
	Replicas []Replica
	// Unsettled is a short reason why replicas may still lag behind, such as "clients still wrote". If it is empty, the
	// replicas have had time to synchronize and must be up to date.
	Unsettled string
	// Places gives, for each of Replicas, how far it has applied a shared log, so that lagging replicas can still be
	// compared. It is nil if there is no such log or the positions are unknown.
	Places []Place
}

// Place is a log position: the last entry that a replica has applied. Replicas at the same Place must have equal
// states.
type Place struct {
	Term  uint64 // term of the entry, if several leaders can write to one index; otherwise 0
	Index uint64
}

// Replica is the state of one copy of the data.
type Replica struct {
	Name  string
	State map[string]string
}

func (o Options) budget() int64 {
	if o.Budget > 0 {
		return o.Budget
	}
	return DefaultBudget
}

// Validate checks that the history is well formed. The error lists up to 20 problems.
func (h History) Validate() error {
	var errs []error
	bad := func(i int, format string, args ...any) {
		errs = append(errs, fmt.Errorf("check: operation %d (place %d): "+format, append([]any{h[i].ID, i}, args...)...))
	}
	for i := range h {
		o := &h[i]
		if int(o.Op.Kind) >= len(kindNames) {
			bad(i, "kind is %v, want get, put, append, cas or delete", o.Op.Kind)
		}
		if int(o.Outcome) >= len(outcomeNames) {
			bad(i, "outcome is %v, want unknown, ok or failed", o.Outcome)
		}
		if o.Outcome == Unknown && o.Return != sim.Never {
			bad(i, "it is unknown and returned at %v, want never", o.Return)
		}
		if o.Outcome != Unknown && o.Return == sim.Never {
			bad(i, "it is %v and never returned, want a time", o.Outcome)
		}
		if o.Op.Kind == Get && !o.Result.Found && o.Result.Value != "" {
			bad(i, "it found nothing and returned %q, want nothing", o.Result.Value)
		}
		if o.Return < o.Invoke {
			bad(i, "it returned at %v and was invoked at %v, want a return no earlier than the invocation", o.Return, o.Invoke)
		}
		if i > 0 && h[i-1].Invoke > o.Invoke {
			bad(i, "it was invoked at %v and the one before at %v, want the order of invocation", o.Invoke, h[i-1].Invoke)
		}
		if len(errs) == 20 {
			return errors.Join(append(errs, errors.New("check: more errors omitted"))...)
		}
	}
	return errors.Join(errs...)
}
