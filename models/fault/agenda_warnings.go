package fault

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"lightcone/internal/input/amount"
	"lightcone/models/dist"
	"lightcone/sim"
)

// Notes returns warnings about faults that probably do not do what was intended: several nodes fail at the same
// instant, a fault is scheduled just as the run ends, a staggered turn or rows of an outage trace come too late, or a trace
// is empty. The sentences have no final period.
func (a *Agenda) Notes() []string {
	notes := a.simultaneousNotes()
	for i := range a.Faults {
		if at := a.Faults[i].At; at != nil && a.Until > 0 && *at == a.Until {
			notes = append(notes, fmt.Sprintf("faults[%d] has no effect: it is scheduled for %v, when the run ends", i, time.Duration(*at)))
		}
		notes = append(notes, a.lateTurnNotes(i)...)
	}
	for i := range a.Faults {
		trace := a.Faults[i].Trace
		late := 0
		for _, v := range trace {
			if a.Until > 0 && v.From >= a.Until {
				late++
			}
		}
		notes = append(notes, LeftOut(fmt.Sprintf("the trace of faults[%d]", i), late, a.Until)...)
		if trace != nil && len(trace) == 0 {
			notes = append(notes, fmt.Sprintf("the trace of faults[%d] has no rows, so no node fails", i))
		}
	}
	return notes
}

// lateTurnNotes warns if a.Faults[i] is staggered so widely that all faults are healed before its last turns.
func (a *Agenda) lateTurnNotes(i int) []string {
	s := &a.Faults[i]
	if s.At == nil || s.Stagger == 0 {
		return nil
	}
	for k, act := range a.actions(i) {
		if a.comesTooLate(s, k, act) {
			return []string{fmt.Sprintf("faults[%d] has no effect on %s: all faults are healed at %v, before that turn",
				i, formatTargets(s.Nodes[k:], s.Roles), formatDuration(time.Duration(a.Healed)))}
		}
	}
	return nil
}

// LeftOut returns a note that the given number of log rows are ignored because they start after the run ends. It
// returns nil if rows is 0.
func LeftOut(log string, rows int, end sim.Time) []string {
	what := fmt.Sprintf("%d rows of %s are ignored: they start", rows, log)
	switch rows {
	case 0:
		return nil
	case 1:
		what = fmt.Sprintf("1 row of %s is ignored: it starts", log)
	}
	return []string{fmt.Sprintf("%s after the run, which lasts %v", what, formatDuration(time.Duration(end)))}
}

// simultaneousNotes warns about faults that hit several nodes at the same instant because their time to failure is
// constant. It returns nil under a budget, which limits simultaneous faults anyway.
func (a *Agenda) simultaneousNotes() []string {
	if a.Budget.F > 0 {
		return nil
	}
	var notes []string
	for i := range a.Faults {
		if note := a.simultaneousNote(&a.Faults[i]); note != "" {
			notes = append(notes, note)
		}
	}
	// Of the other generators, only a Tree of failure domains is checked. Its levels are zones, racks and the like.
	for _, l := range a.Laws {
		tree, _ := l.(Tree) // any other generator gives a Tree without levels
		for _, level := range tree.Levels {
			if up, constant := level.Up.(dist.Constant); constant && up.Value < float64(a.Until) {
				notes = append(notes, fmt.Sprintf("every %s fails at the same instant, because up is a constant; use exponential(mean=%v) for independent failures",
					level.Name, formatDuration(time.Duration(up.Value))))
			}
		}
	}
	return notes
}

// simultaneousNote returns a warning if a constant time to failure makes s hit all its nodes at once, and otherwise "".
func (a *Agenda) simultaneousNote(s *Spec) string {
	nodes := s.Nodes
	if nodes == nil {
		nodes = allBut(a.Nodes)
	}
	up, constant := s.Up.(dist.Constant)
	if !constant || up.Value >= float64(a.Until) { // the nodes fail at random times, or not within the run
		return ""
	}
	// Repair crews stagger the nodes after the first failure, and a fault on links is one fault for all of them.
	if len(nodes) < 2 || s.OneOf || s.Crews > 0 || s.form().isOnLinks() {
		return ""
	}
	period := time.Duration(up.Value) // the period to suggest: up plus the mean of down
	when := ""
	switch down := s.Down.(type) {
	case nil:
	case dist.Constant:
		period += time.Duration(down.Value)
	default: // random repairs make the nodes drift apart later
		period += time.Duration(dist.Mean(down)).Round(time.Millisecond)
		when = ", the first time,"
	}
	verb := cmp.Or(s.form().verb, "are hit by "+s.Kind)
	return fmt.Sprintf("all of %s %s%s at the same instant, because up is a constant; use every: %v to stagger them",
		formatTargets(nodes, s.Roles), verb, when, formatDuration(period))
}

// formatTargets formats a list of nodes, truncating a long one. A role appears as "the leader".
func formatTargets(nodes []sim.NodeID, roles []string) string {
	const maxListed, shown = 24, 20
	var names []string
	for i, id := range nodes {
		if len(nodes) > maxListed && i == shown {
			names = append(names, "...")
			break
		}
		if IsRole(id) {
			names = append(names, "the "+roles[id-RoleNode(0)]) // the placeholder RoleNode(i) stands for roles[i]
		} else {
			names = append(names, id.String())
		}
	}
	return strings.Join(names, ", ")
}

// formatDuration formats a duration concisely: 60s, not 1m0s.
func formatDuration(d time.Duration) string {
	if d%time.Second == 0 && d <= 2*time.Minute {
		return fmt.Sprintf("%ds", d/time.Second)
	}
	return amount.Short(d)
}
