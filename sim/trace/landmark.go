package trace

import (
	"slices"

	"lightcone/sim"
)

// landmark reports whether events of a kind determine the state of a lane: starts, faults and role changes. Landmarks
// have no links, so they make sense without the surrounding events.
func landmark(k sim.Kind) bool {
	return k == sim.Init || k == sim.BadgeSet || k >= sim.Crashed && !holdEvent(k)
}

// lasts reports whether an event of kind k, with the impairment m or nil, starts or ends a lasting state.
func lasts(k sim.Kind, m *sim.Impairment) bool {
	if holdEvent(k) || m != nil {
		return true
	}
	return k == sim.BadgeSet || k >= sim.Crashed && k <= sim.CutHealed
}

// standing holds the earlier events whose effects persist: crashes, pauses, role changes, partitions, impairments and
// held messages.
type standing struct {
	events []Event
	most   int // the length at which obsolete events are next pruned
}

// minStanding is the minimum number of stored events before obsolete ones are pruned.
const minStanding = 1024

func (s *standing) add(e Event) {
	s.events = append(s.events, e)
	if len(s.events) >= max(s.most, minStanding) {
		s.events = inForce(s.events)
		s.most = 2 * len(s.events)
	}
}

// inForce returns, in order, the events that start a lasting state that no later event has undone or replaced.
func inForce(events []Event) []Event {
	type state struct{ down, paused, role bool } // whether a later event has already determined each state
	nodes := map[sim.NodeID]state{}
	healed := map[string]int{}
	type impairment struct {
		node sim.NodeID
		name string
	}
	repaired := map[impairment]bool{} // a heal ends all impairments of its name
	released := map[uint64]bool{}     // by the ID of the Send
	var kept []Event
	for _, e := range slices.Backward(events) {
		s, keep := nodes[e.Node], false
		switch e.Kind {
		case sim.BadgeSet:
			keep, s.role = !s.role, true
		case sim.Crashed:
			keep = !s.down
			s = state{true, true, true}
		case sim.Recovered:
			s.down = true
		case sim.Paused:
			keep, s.paused = !s.paused, true
		case sim.Resumed:
			s.paused = true
		case sim.CutHealed:
			healed[e.Text]++
		case sim.CutMade:
			keep = healed[e.Text] == 0
			if !keep {
				healed[e.Text]--
			}
		case sim.Custom:
			if e.Impairment != nil {
				id := impairment{e.Node, e.Impairment.Name}
				repaired[id] = repaired[id] || e.Impairment.Healed
				keep = !repaired[id]
			}
		case sim.Released:
			released[e.Link] = true
		case sim.Held:
			keep = !released[e.Link]
		}
		nodes[e.Node] = s
		if keep {
			kept = append(kept, e)
		}
	}
	slices.Reverse(kept)
	return kept
}

// aftermath holds the landmarks after the fully recorded span. It includes role changes but not changes of status text,
// which can happen at every step.
type aftermath struct {
	events []Event
	room   int // remaining capacity
	last   sim.Time
	until  sim.Time // the time of the last event before capacity ran out; 0 if it has not
	roles  map[sim.NodeID]string

	hasText map[sim.NodeID]bool // the node's last recorded badge has a status text, which its next badge ends
}

// newAftermath returns an aftermath that follows the given events and can hold room events.
func newAftermath(room int, before ...[]Event) aftermath {
	a := aftermath{room: room, roles: map[sim.NodeID]string{}, hasText: map[sim.NodeID]bool{}}
	for _, events := range before {
		for i := range events {
			e := &events[i]
			a.follows(e.Time, e.Kind, e.Node, e.Role, e.Text)
		}
	}
	return a
}

// follows notes an event that is recorded in full.
func (a *aftermath) follows(at sim.Time, k sim.Kind, id sim.NodeID, role, text string) {
	a.see(k, id, role)
	a.last = at
	if k == sim.BadgeSet {
		a.hasText[id] = text != ""
	}
}

// see tracks the roles of nodes, and reports whether an event changes a role or outdates a recorded text.
func (a *aftermath) see(k sim.Kind, id sim.NodeID, role string) bool {
	switch k {
	case sim.Crashed:
		delete(a.roles, id)
	case sim.BadgeSet:
		if a.roles[id] != role || a.hasText[id] {
			a.roles[id] = role
			a.hasText[id] = false
			return true
		}
	}
	return false
}

// wants reports whether an event belongs in the aftermath and, if so, counts it.
func (a *aftermath) wants(e *sim.Event) bool {
	if a.roles == nil || a.until > 0 || !landmark(e.Kind) || !a.see(e.Kind, e.Node, e.Role) && e.Kind == sim.BadgeSet {
		return false
	}
	if a.room == 0 {
		a.until = max(a.last, 1)
		return false
	}
	a.room--
	a.last = e.Time
	return true
}

// bare removes the status text from a landmark event. Later changes to that text are not recorded, so it would go stale.
func bare(e Event) Event {
	if e.Kind == sim.BadgeSet {
		e.Text = ""
	}
	return e
}
