package txn

import (
	"fmt"
	"slices"
	"strings"
)

// shownCycles limits the cycles in the explanation of a refutation.
const shownCycles = 12

// foundRefutation records that every order of some writes leads to a forbidden cycle.
func (a *analysis) foundRefutation(r *refutation) {
	x := anomaly{name: noVersionOrder, proof: r}
	var names []string
	count := 0
	r.eachCycle(func(cycle []step) {
		if count++; count <= shownCycles {
			for _, s := range cycle {
				x.txns = append(x.txns, s.from)
			}
		}
		if name := nameOf(cycle); !slices.Contains(names, name) {
			names = append(names, name)
		}
	})
	x.txns = append(x.txns, a.installer(r.pair.earlier), a.installer(r.pair.later))
	slices.Sort(x.txns)
	x.txns = slices.Compact(x.txns)
	x.summary = fmt.Sprintf("whichever comes first, %s or %s to key %s, a cycle results (%s)",
		a.writeOf(r.pair.earlier), a.writeOf(r.pair.later), show(a.keys[a.versions[r.pair.later].key].name), strings.Join(names, " or "))
	if count > shownCycles {
		x.summary += fmt.Sprintf("; the proof has %d cases", count)
	}
	a.anomalies = append(a.anomalies, x)
}

func (r *refutation) eachCycle(visit func([]step)) {
	if r.cycle != nil {
		visit(r.cycle)
		return
	}
	r.cases[0].eachCycle(visit)
	r.cases[1].eachCycle(visit)
}

// explainCases describes the cases of a refutation, and returns how many of the given number of cycles it has left to
// show. If one order of two writes leads straight to a cycle, the other order follows without further indentation.
func (a *analysis) explainCases(b *strings.Builder, r *refutation, indent string, left int) int {
	if r.cycle != nil {
		for _, s := range r.cycle {
			b.WriteString(indent + a.explainStep(s))
		}
		fmt.Fprintf(b, "%sSo %s comes before itself (%s), which is impossible.\n", indent, a.name(r.cycle[0].from), nameOf(r.cycle))
		return left - 1
	}
	if len(indent) > 2*shownCycles {
		fmt.Fprintf(b, "%sFurther cases, which are not shown, all lead to cycles.\n", indent)
		return 0
	}
	choice, first, second := r.pair, r.cases[0], r.cases[1]
	if first.cycle == nil && second.cycle != nil {
		choice, first, second = choice.reversed(), second, first
	}
	fmt.Fprintf(b, "%sSuppose that %s.\n", indent, a.precedes(choice))
	if left = a.explainCases(b, first, indent+"  ", left); left <= 0 {
		fmt.Fprintf(b, "%sThe opposite order also leads to cycles, which are not shown.\n", indent)
		return 0
	}
	fmt.Fprintf(b, "%sTherefore %s.\n", indent, a.precedes(choice.reversed()))
	if second.cycle != nil {
		indent += "  "
	}
	return a.explainCases(b, second, indent, left)
}

func (a *analysis) precedes(c pair) string {
	return fmt.Sprintf("%s to key %s precedes %s", a.writeOf(c.earlier), show(a.keys[a.versions[c.later].key].name), a.writeOf(c.later))
}

func (a *analysis) writeOf(v int32) string {
	verb := "write"
	if a.lists() {
		verb = "append"
	}
	return fmt.Sprintf("%s's %s of %s", a.name(a.versions[v].writer), verb, a.value(v))
}
