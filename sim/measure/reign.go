package measure

import (
	"cmp"
	"slices"
	"sort"
	"time"

	"lightcone/sim"
)

// Reign is a period during which a node reports a role, such as leader.
type Reign struct {
	Node     sim.NodeID
	From, To sim.Time
}

// ReignWatch is an observer that records which nodes hold a role, and when. A node loses the role when it crashes.
type ReignWatch struct {
	role  string
	holds []Stopwatch // by node
	last  map[sim.NodeID]string
	Begun map[string]int // the number of times that each role was taken
}

// NewReignWatch returns an observer for the given role. Use a new one for each run.
func NewReignWatch(role string) *ReignWatch {
	return &ReignWatch{role: role, last: map[sim.NodeID]string{}, Begun: map[string]int{}}
}

// Wants selects status changes and crashes.
func (w *ReignWatch) Wants(k sim.Kind) bool { return k == sim.BadgeSet || k == sim.Crashed }

// Observe records the start or end of a reign.
func (w *ReignWatch) Observe(e *sim.Event) {
	if e.Node == sim.Nobody {
		return
	}
	for int(e.Node) >= len(w.holds) {
		w.holds = append(w.holds, Stopwatch{})
	}
	if e.Kind == sim.BadgeSet && e.Role == w.role {
		w.holds[e.Node].Start(e.Time)
	} else {
		w.holds[e.Node].Stop(e.Time)
	}
	if e.Kind == sim.BadgeSet && e.Role != w.last[e.Node] {
		w.Begun[e.Role]++
	}
	w.last[e.Node] = e.Role
}

// Settle ends the reigns that last until the end of the run, and returns all reigns sorted by start time.
func (w *ReignWatch) Settle(end sim.Time) []Reign {
	var reigns []Reign
	for id := range w.holds {
		w.holds[id].Stop(end)
		for _, i := range w.holds[id].Intervals(Span{0, end}) {
			reigns = append(reigns, Reign{sim.NodeID(id), i.From, i.To})
		}
	}
	sort.SliceStable(reigns, func(a, b int) bool { return reigns[a].From < reigns[b].From })
	return reigns
}

// Overlap returns the total time before end during which no node held the role, and during which several did.
func Overlap(reigns []Reign, end sim.Time) (none, several time.Duration) {
	type turn struct {
		at sim.Time
		by int
	}
	var turns []turn
	for _, r := range reigns {
		turns = append(turns, turn{r.From, 1}, turn{r.To, -1})
	}
	slices.SortFunc(turns, func(a, b turn) int { return cmp.Compare(a.at, b.at) }) //det:ok no time is between ties
	at, n := sim.Time(0), 0
	for _, t := range append(turns, turn{end, 0}) {
		switch d := t.at.Sub(at); {
		case n == 0:
			none += d
		case n > 1:
			several += d
		}
		at, n = t.at, n+t.by
	}
	return none, several
}
