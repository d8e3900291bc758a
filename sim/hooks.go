package sim

// planner is an Action that only schedules other actions or arms triggers, as the adversary of a hunt does. It changes nothing
// that a property could see, and a replay of the faults lacks it, so no check follows it.
type planner interface{ OnlyPlans() }

// faultPhases is the value of View.Shared through which simtest.Hunt says when it has ended the faults.
type faultPhases interface {
	HasPhases() bool // false if no hunt controls the run
	IsSettling() bool
}

// orderedNetwork is a Network that asks the world to keep each link FIFO from Env.Send to Process.Receive, as simtest.Hunt
// does for a protocol that assumes so. A network cannot do that alone: a message may wait for a write before it is routed,
// be delayed by a fault afterward, and wait at a paused receiver.
type orderedNetwork interface{ OrdersLinksEndToEnd() }

// hashWatcher is an Observer that wants to know the cost of strict mode. It gets the world's count of the elements of slices and
// the entries of maps that have been hashed.
type hashWatcher interface{ WatchHashing(items *uint64) }

// A rehearser is an Observer that asks what a handler or an invariant would have done in another state. Failure summaries use
// that to find the variables that decide a failure. Only package internal/search/timeline needs it, so the package exports no name for
// it: the argument is a rehearsal, and the observer declares an interface with that type's methods.
type rehearser interface{ SetRehearsal(any) }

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
