package sim

// screener is a Fault that has the last word on every fault and repair, also on those that another action applies,
// schedules or triggers. simtest.Hunt uses it to keep the actions of a test within the protocol's assumptions.
type screener interface {
	// ScreenAction is called before an action takes effect. It returns true if it has dealt with the action, by applying
	// it, replacing it or dropping it.
	ScreenAction(c *Control, a Action) bool
	// IsScreening is false while the screener applies an action itself. ScreenAction is then not called.
	IsScreening() bool
	// Excuses is the result of View.Excused.
	Excuses(NodeID) bool
}

// Excused reports whether a node need not reach the goal of a liveness property, because simtest.Hunt keeps it down, lying
// or cut off for the rest of the run (see simtest.LastingFaults), or because it is not a member (see [Reconfigurable]).
// A property that waits for every node should skip such nodes.
func (v View) Excused(id NodeID) bool {
	s := v.w.faults.screener
	return s != nil && s.Excuses(id) || v.isOutsider(id)
}

// screened reports whether a screener has dealt with an action. It is generic so that it allocates an Action only for
// a screener that wants to see it.
func screened[A Action](c *Control, a A) bool {
	s := c.w.faults.screener
	return s != nil && s.IsScreening() && s.ScreenAction(c, a)
}

// screenerOf returns the first screener among some faults, or nil.
func screenerOf(faults []Fault) screener {
	for _, f := range faults {
		if s, ok := f.(screener); ok {
			return s
		}
	}
	return nil
}
