package stress

import (
	"fmt"
	"slices"
	"strings"

	"lightcone/internal/services/assumed"
)

// findings returns the summary, the most telling sentences first.
func (r *Results) findings() []string {
	return slices.DeleteFunc([]string{
		r.unhealthyBaseline(), r.violations(), r.dependence(), r.singlePoints(false), r.singlePoints(true), r.unmasked(false), r.unmasked(true), r.slowWorseThanDead(), r.outlasting(), r.cause(),
		r.hidden(), r.worst(), r.rising(),
	}, func(s string) bool { return s == "" })
}

// Brief returns the most telling finding, and the others that the table of the faults does not show.
func (r *Results) Brief() (answer string, rest []string) {
	if len(r.Findings) == 0 {
		return "", nil
	}
	answer = r.Findings[0]
	rest = []string{r.violations(), r.dependence(), r.hidden(), r.rising()}
	return answer, slices.DeleteFunc(rest, func(s string) bool { return s == "" || s == answer })
}

// sentence lists the rows for which item returns a text. It returns "" if there are none.
func sentence(lead string, rows []*Row, item func(*Row) string) string {
	var items []string
	for _, row := range rows {
		if text := item(row); text != "" {
			items = append(items, text)
		}
	}
	if items == nil {
		return ""
	}
	return lead + ": " + joined(items, "; ") + "."
}

func (r *Results) unhealthyBaseline() string {
	if c := r.Capacity; c != nil && c.Headroom < 1 && !r.test.closed {
		overload := fmt.Sprintf("a steady %s/s overloads the system: %s saturates at %s/s", digits(r.Rate, 3), oneLine(c.Bottleneck), digits(c.Rate, 3))
		return "Even without a fault, " + provided(r.test.condition(r.test.loadConditions()), overload) + ". That distorts all results below."
	}
	if bad := r.Baseline.Bad.Value; bad >= 5*noticeable {
		return fmt.Sprintf("Even without a fault, %s %% of operations are bad.", barePercent(bad))
	}
	return ""
}

// explained describes a finding about a row in parentheses, under the row's condition.
func (row *Row) explained(subject, finding string) string {
	return subject + " (" + provided(row.Condition, finding) + ")"
}

// dependence warns of the services that the scenario reaches more or less often than the traces do.
func (r *Results) dependence() string {
	var items []string
	for _, a := range ofKind(r.test.assumptions, assumed.Independence, nil) {
		items = append(items, oneLine(a.Service)+" ("+oneLine(a.Detail)+")")
	}
	if items == nil {
		return ""
	}
	return "The figures for these services are off, since the real calls depend on each other: " + joined(items, "; ") + "."
}

func (r *Results) violations() string {
	return sentence("Checks failed", r.Rows(), func(row *Row) string {
		if row.Violated == "" {
			return ""
		}
		return provided(row.Condition, fmt.Sprintf("%s violates %q", row.Name, row.Violated))
	})
}

// outage returns the share of operations that fail or hang in a row, or "" if the fault does not add to it.
func (r *Results) outage(row *Row) string {
	failed, before := row.Failed+row.Unfinished, r.Baseline.Failed+r.Baseline.Unfinished
	text := added(failed, before, "fail")
	switch more := failed - before; {
	case !row.visible() || more < row.Excess.Value/10 || more <= 0:
		return ""
	case r.trivial(row):
		return "the entry point"
	case len(row.Hit) == 1:
		return text + ", through " + oneLine(row.Hit[0].Entry)
	}
	return text
}

// added describes the share of operations that a fault or a load affects. It separates the baseline's share, unless that
// is too small a part to matter.
func added(all, baseline float64, what string) string {
	if baseline <= all/50 && baseline < noticeable {
		return barePercent(all) + " % " + what
	}
	return fmt.Sprintf("an extra %s %% %s, on top of the baseline's %s %%", barePercent(max(all-baseline, 0)), what, barePercent(baseline))
}

func (r *Results) addedBad(row *Row, what string) string {
	return added(row.Bad.Value, r.Baseline.Bad.Value, what)
}

// informativeFirst returns the faults with the trivial one last.
func (r *Results) informativeFirst() []*Row {
	rows := slices.Clone(r.Faults)
	if i := slices.IndexFunc(rows, r.trivial); i >= 0 {
		rows = append(slices.Delete(rows, i, i+1), r.Faults[i])
	}
	return rows
}

// singlePoints lists either the single points of failure that are certain, or those that depend on assumptions.
func (r *Results) singlePoints(conditional bool) string {
	rows := slices.DeleteFunc(r.informativeFirst(), func(row *Row) bool { return row.Kind != Dead || row.Instances > 1 || r.outage(row) == "" })
	if len(rows) == 1 && r.trivial(rows[0]) {
		return ""
	}
	lead := "Single points of failure, with one instance each"
	if conditional {
		lead = "Possible single points of failure"
	}
	return sentence(lead, rows, func(row *Row) string {
		condition := r.test.condition(slices.Concat(r.test.singleInstance(row.Service), row.conditions))
		switch {
		case conditional != (condition != ""):
			return ""
		case conditional && r.trivial(row):
			return oneLine(row.Service) + " (the entry point, " + condition + ")"
		}
		return oneLine(row.Service) + " (" + provided(condition, r.outage(row)) + ")"
	})
}

// unmasked lists either the services whose redundancy certainly fails, or those where that depends on assumptions.
func (r *Results) unmasked(conditional bool) string {
	lead := "Redundancy does not hide the loss of one instance"
	if conditional {
		lead = "Redundancy may not hide the loss of one instance"
	}
	return sentence(lead, r.Faults, func(row *Row) string {
		if row.Kind != OneDead || !row.Harmful || conditional != (row.Condition != "") {
			return ""
		}
		return row.explained(oneLine(row.Service), r.addedBad(row, fmt.Sprintf("bad with 1 of %d dead", row.Instances)))
	})
}

// find returns the row of a fault, or nil.
func (r *Results) find(service string, kind Kind) *Row {
	if i := slices.IndexFunc(r.Faults, func(row *Row) bool { return row.Service == service && row.Kind == kind }); i >= 0 {
		return r.Faults[i]
	}
	return nil
}

func (r *Results) slowWorseThanDead() string {
	return sentence("Worse slow than dead", r.Faults, func(row *Row) string {
		dead := r.find(row.Service, Dead)
		if row.Kind != Slow || dead == nil {
			return ""
		}
		if d := row.sample().minus(dead.sample()); !d.positive() || d.Value < noticeable {
			return ""
		}
		return row.explained(oneLine(row.Service), fmt.Sprintf("%s %% bad when slow, %s %% when dead", barePercent(row.Bad.Value), barePercent(dead.Bad.Value)))
	})
}

// lingers reports whether the system needs more than a quarter of the fault's length to recover.
func (row *Row) lingers() bool {
	return row.Unrecovered > 0 || row.Recovery != nil && *row.Recovery > row.For/4
}

func (r *Results) outlasting() string {
	rows := slices.Clone(r.Faults)
	slices.SortStableFunc(rows, func(a, b *Row) int { return b.Unrecovered - a.Unrecovered })
	return sentence("Failures that outlast the fault", rows, func(row *Row) string {
		switch {
		case !row.lingers():
			return ""
		case row.Unrecovered > 0:
			return row.explained(row.Name, fmt.Sprintf("not recovered %s later in %d of %d runs", seconds(r.Watched), row.Unrecovered, r.Seeds))
		case row.unknownRecoveries() > 0:
			return row.explained(row.Name, fmt.Sprintf("recovers in %s in %d of %d runs, unknown in the rest",
				seconds(*row.Recovery), row.Recovered, len(row.trials)))
		}
		return row.explained(row.Name, "recovers in "+seconds(*row.Recovery))
	})
}

func (r *Results) cause() string {
	for _, row := range r.Faults {
		if row.Stuck != "" {
			return capitalized(provided(row.Condition, "with "+row.Name+": "+row.Stuck))
		}
	}
	return ""
}

// sideEffects describes the harm that does not show in the share of bad operations.
func (row *Row) sideEffects() string {
	var parts []string
	if row.Backlog > 0 {
		parts = append(parts, fmt.Sprintf("%s queued at %s", digits(row.Backlog, 2), oneLine(row.BacklogAt)))
	}
	if row.Lost > 0 {
		parts = append(parts, digits(row.Lost, 2)+" messages or background calls lost")
	}
	if row.Stale > 0 {
		parts = append(parts, digits(row.Stale, 2)+" stale reads")
	}
	if row.Stopped > 0 {
		parts = append(parts, fmt.Sprintf("%d runs stopped at the event limit", row.Stopped))
	}
	return strings.Join(parts, ", ")
}

func (r *Results) hidden() string {
	return sentence("Damage that users do not see", r.Faults, func(row *Row) string {
		if row.Excess.Value >= noticeable || row.sideEffects() == "" {
			return ""
		}
		return row.explained(row.Name, row.sideEffects())
	})
}

// Worst returns the worst fault other than the death of the only entry point, or nil if no such fault has an effect.
func (r *Results) Worst() *Row {
	rows := r.informativeFirst()
	if i := slices.IndexFunc(rows, func(row *Row) bool { return row.notable() && !r.trivial(row) }); i >= 0 {
		return rows[i]
	}
	return nil
}

func (r *Results) worst() string {
	worst, but := r.Worst(), ""
	if slices.ContainsFunc(r.Faults, r.trivial) {
		but = ", apart from a dead entry point"
	}
	if worst == nil || !worst.visible() {
		if slices.ContainsFunc(r.Faults, func(row *Row) bool { return row.Condition != "" && !r.trivial(row) }) {
			return "If the assumptions hold, no fault has a measurable effect on users" + but + "."
		}
		return "No fault has a measurable effect on users" + but + "."
	}
	var tied []string
	for _, row := range r.Faults {
		if row != worst && row.Rank == worst.Rank && !r.trivial(row) {
			tied = append(tied, row.Name)
		}
	}
	text := fmt.Sprintf("the worst fault%s is %s: %s.", strings.Replace(but, "point", "point,", 1), worst.Name, r.addedBad(worst, "of operations are bad"))
	condition := worst.Condition
	if condition == "" && r.test.assumptions != nil { // another answer could make another fault worse
		condition = "if the assumptions hold"
	}
	text = capitalized(provided(condition, text))
	if tied != nil {
		text += " It cannot be told apart from: " + list(tied) + "."
	}
	return text
}

// rising says at which load users begin to suffer, and which service saturates.
func (r *Results) rising() string {
	if len(r.Loads) == 0 {
		return ""
	}
	text := capitalized(provided(r.Loads[0].Condition, r.suffering()))
	then := "The"
	if r.Loads[0].Condition != "" {
		then = "In that case, the"
	}
	if c := r.Capacity; c != nil && r.test.closed { // more clients do not raise the rate in proportion
		return text + fmt.Sprintf(" %s bottleneck is %s, which saturates at about %s/s.", then, oneLine(c.Bottleneck), digits(c.Rate, 2))
	} else if c != nil {
		return text + fmt.Sprintf(" %s bottleneck is %s, which saturates at about %s/s, or %s times the load.",
			then, oneLine(c.Bottleneck), digits(c.Rate, 2), digits(c.Headroom, 2))
	}
	if i := slices.IndexFunc(r.Loads, func(row *Row) bool { return row.Backlog > 0 }); i >= 0 {
		return text + fmt.Sprintf(" %s first queue to grow is at %s, at %s.", then, oneLine(r.Loads[i].BacklogAt), r.times(r.Loads[i].Factor))
	}
	return text
}

// times describes a load step. The steps of a closed loop multiply the clients, not the rate.
func (r *Results) times(factor float64) string {
	if r.test.closed {
		return digits(factor, 3) + " times as many clients"
	}
	return digits(factor, 3) + " times the load"
}

// suffering brackets the load at which users begin to suffer. Near saturation the runs differ widely, so waiting for a
// step that is certain would overstate that load.
func (r *Results) suffering() string {
	i := slices.IndexFunc(r.Loads, func(row *Row) bool { return row.Excess.Value >= noticeable })
	if i < 0 {
		return fmt.Sprintf("users do not measurably suffer at up to %s.", r.times(r.Loads[len(r.Loads)-1].Factor))
	}
	below, row, doubt := 1.0, r.Loads[i], ""
	if i > 0 {
		below = r.Loads[i-1].Factor
	}
	if !row.Harmful {
		doubt = ", but that could be chance; use more --seeds"
	}
	text := fmt.Sprintf("users begin to suffer between %s and %s (%s%s).", digits(below, 3), r.times(row.Factor), r.addedBad(row, "bad"), doubt)
	if c := r.Capacity; c != nil && i > 0 && below > c.Headroom && !r.test.closed {
		text += fmt.Sprintf(" A lasting load hurts sooner, since queues absorb a step of %s.", seconds(row.For))
	}
	return text
}
