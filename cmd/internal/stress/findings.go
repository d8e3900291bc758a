package stress

import (
	"fmt"
	"slices"
	"strings"
)

// findings returns the summary, the most telling sentences first.
func (r *Results) findings() []string {
	return slices.DeleteFunc([]string{
		r.unhealthyBaseline(), r.violations(), r.singlePoints(), r.unmasked(), r.slowWorseThanDead(), r.outlasting(), r.cause(),
		r.hidden(), r.worst(), r.rising(), r.assumptions(),
	}, func(s string) bool { return s == "" })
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
		return fmt.Sprintf("Even without a fault, a steady %s/s overloads the system: %s saturates at %s/s. That distorts all results below.",
			digits(r.Rate, 3), oneLine(c.Bottleneck), digits(c.Rate, 3))
	}
	if bad := r.Baseline.Bad.Value; bad >= 5*noticeable {
		return fmt.Sprintf("Even without a fault, %s %% of operations are bad.", percent(bad))
	}
	return ""
}

func (r *Results) assumptions() string {
	if r.test.assumed == nil {
		return ""
	}
	return "The results for slow services and rising load depend on numbers of workers that are marked as assumed: " + list(r.test.assumed) +
		". Give the real numbers with import --workers, or in the scenario."
}

func (r *Results) violations() string {
	return sentence("Checks failed", r.Rows(), func(row *Row) string {
		if row.Violated == "" {
			return ""
		}
		return fmt.Sprintf("%s violates %q", row.Name, row.Violated)
	})
}

// outage returns the share of operations that fail or hang in a row, or "" if the fault does not add to it.
func (r *Results) outage(row *Row) string {
	failed, before := row.Failed+row.Unfinished, r.Baseline.Failed+r.Baseline.Unfinished
	text := percent(failed) + " % fail" + upFrom(before)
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

// upFrom names the baseline's share of operations, unless it is too small to matter.
func upFrom(baseline float64) string {
	if baseline < noticeable {
		return ""
	}
	return ", up from " + percent(baseline) + " %"
}

// informativeFirst returns the faults with the trivial one last.
func (r *Results) informativeFirst() []*Row {
	rows := slices.Clone(r.Faults)
	if i := slices.IndexFunc(rows, r.trivial); i >= 0 {
		rows = append(slices.Delete(rows, i, i+1), r.Faults[i])
	}
	return rows
}

func (r *Results) singlePoints() string {
	rows := slices.DeleteFunc(r.informativeFirst(), func(row *Row) bool { return row.Kind != Dead || row.Instances > 1 || r.outage(row) == "" })
	if len(rows) == 1 && r.trivial(rows[0]) {
		return ""
	}
	return sentence("Single points of failure, with one instance each", rows, func(row *Row) string {
		return oneLine(row.Service) + " (" + r.outage(row) + ")"
	})
}

func (r *Results) unmasked() string {
	return sentence("Redundancy does not hide the loss of one instance", r.Faults, func(row *Row) string {
		if row.Kind != OneDead || !row.Harmful {
			return ""
		}
		return fmt.Sprintf("%s (%s %% bad with 1 of %d dead%s)", oneLine(row.Service), percent(row.Bad.Value), row.Instances, upFrom(r.Baseline.Bad.Value))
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
		return fmt.Sprintf("%s (%s %% bad when slow, %s %% when dead)", oneLine(row.Service), percent(row.Bad.Value), percent(dead.Bad.Value))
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
			return fmt.Sprintf("%s (not recovered %s later in %d of %d runs)", row.Name, seconds(r.Watched), row.Unrecovered, r.Seeds)
		}
		return fmt.Sprintf("%s (recovers in %s)", row.Name, seconds(*row.Recovery))
	})
}

func (r *Results) cause() string {
	for _, row := range r.Faults {
		if row.Stuck != "" {
			return "With " + row.Name + ": " + row.Stuck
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
		return row.Name + " (" + row.sideEffects() + ")"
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
		return "No fault has a measurable effect on users" + but + "."
	}
	var tied []string
	for _, row := range r.Faults {
		if row != worst && row.Rank == worst.Rank && !r.trivial(row) {
			tied = append(tied, row.Name)
		}
	}
	text := fmt.Sprintf("The worst fault%s is %s: %s %% of operations are bad.", strings.Replace(but, "point", "point,", 1), worst.Name, percent(worst.Bad.Value))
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
	text := r.suffering()
	if c := r.Capacity; c != nil && r.test.closed { // more clients do not raise the rate in proportion
		return text + fmt.Sprintf(" The bottleneck is %s, which saturates at about %s/s.", oneLine(c.Bottleneck), digits(c.Rate, 2))
	} else if c != nil {
		return text + fmt.Sprintf(" The bottleneck is %s, which saturates at about %s/s, or %s times the load.", oneLine(c.Bottleneck), digits(c.Rate, 2), digits(c.Headroom, 2))
	}
	if i := slices.IndexFunc(r.Loads, func(row *Row) bool { return row.Backlog > 0 }); i >= 0 {
		return text + fmt.Sprintf(" The first queue to grow is at %s, at %s.", oneLine(r.Loads[i].BacklogAt), r.times(r.Loads[i].Factor))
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
		return fmt.Sprintf("Users do not measurably suffer at up to %s.", r.times(r.Loads[len(r.Loads)-1].Factor))
	}
	below, row, doubt := 1.0, r.Loads[i], ""
	if i > 0 {
		below = r.Loads[i-1].Factor
	}
	if !row.Harmful {
		doubt = ", but that could be chance; use more --seeds"
	}
	text := fmt.Sprintf("Users begin to suffer between %s and %s (%s %% bad%s%s).", digits(below, 3), r.times(row.Factor),
		percent(row.Bad.Value), upFrom(r.Baseline.Bad.Value), doubt)
	if c := r.Capacity; c != nil && i > 0 && below > c.Headroom && !r.test.closed {
		text += fmt.Sprintf(" A lasting load hurts sooner, since queues absorb a step of %s.", seconds(row.For))
	}
	return text
}
