package fault

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"lightcone/sim"
)

// Plan lists every fault of a run in time order. It can be printed, parsed and edited. Times are absolute and cuts are
// healed by name, so removing one entry does not change the others.
type Plan []sim.At

// String returns the plan as text, with one entry per line. See [ParsePlan].
func (p Plan) String() string {
	var b strings.Builder
	for _, e := range p {
		b.WriteString(Line(e))
		b.WriteByte('\n')
	}
	return b.String()
}

// Line returns an entry as a line of text, such as "1.5s crash n2".
func Line(e sim.At) string { return fmt.Sprintf("%v %v", e.Time, e.Action) }

// MarshalText returns the plan as text.
func (p Plan) MarshalText() ([]byte, error) { return []byte(p.String()), nil }

// UnmarshalText parses the output of MarshalText.
func (p *Plan) UnmarshalText(text []byte) error {
	q, err := ParsePlan(string(text))
	if err == nil {
		*p = q
	}
	return err
}

// Schedule returns the plan as a fault for Config.Faults.
func (p Plan) Schedule() sim.Schedule { return sim.Schedule(p) }

// Validate reports every problem with the plan, for a world with the given number of nodes. A valid plan that uses only
// the actions of package sim round-trips through String and ParsePlan.
func (p Plan) Validate(nodes int) error {
	var errs []error
	for i, e := range p {
		q := problems{subject: fmt.Sprintf("Plan[%d]", i)}
		if e.Time < 0 {
			q.add("Time is %v, want 0 or later", e.Time)
		}
		if i > 0 && e.Time < p[i-1].Time {
			q.add("Time is %v, want no earlier than the entry before it, at %v", e.Time, p[i-1].Time)
		}
		q.action("Action", e.Action, nodes)
		errs = append(errs, q.errs...)
	}
	return errors.Join(errs...)
}

// Merge combines several plans into one. At equal times, entries from earlier arguments come first.
func Merge(plans ...Plan) Plan {
	all := slices.Concat(plans...)
	slices.SortStableFunc(all, func(a, b sim.At) int { return cmp.Compare(a.Time, b.Time) })
	return all
}

// isPause reports whether an action pauses a node.
func isPause(a sim.Action) bool {
	_, ok := a.(sim.Pause)
	return ok
}

// without returns a copy of the plan that omits the actions that satisfy the predicate.
func (p Plan) without(omit func(sim.Action) bool) Plan {
	return slices.DeleteFunc(slices.Clone(p), func(e sim.At) bool { return omit(e.Action) })
}
