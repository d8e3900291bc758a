package mutant

import (
	"fmt"
	"maps"
	"slices"

	"lightcone/sim"
)

// Effect says how the runs of a mutant that has passed differ from the original's.
type Effect struct {
	Rank   Rank
	Kind   string // the same for all mutants that one property would catch
	Text   string // a clause, such as "a client gets Granted{Token:0} instead of Granted{Token:1}"
	Seed   uint64 // of a run that shows it; 0 if it takes many runs to show
	Faults string // with MissedFailure, those that catch the mutant
	// Strength orders the effects of one rank. It is at most 1.
	Strength float64
}

// Rank orders effects, the most alarming first.
type Rank int

// The ranks.
const (
	Disagreement  Rank = iota + 1
	MissedFailure      // a property fails under faults that the hunt lacks
	Standstill         // far fewer results
	OtherAnswer        // for a client
	OtherResult        // the events are equal, but an exported field ends with another value
	Costlier           // clients wait longer, or an answer takes more messages
	NeverRuns          // no mutant has this rank, which places the code that no run has reached
	LostWrite          // a write is missing, or a message does not wait for it
	Internal           // the lowest: timers, and messages between servers
)

// IsWorseThan accepts nil for no effect.
func (e *Effect) IsWorseThan(other *Effect) bool {
	return e != nil && (other == nil || e.Rank < other.Rank || e.Rank == other.Rank && e.Strength > other.Strength)
}

// comparison sums up pairs of runs. Soon after two runs part, everything in them differs. So it looks only at the first
// difference of each pair, and at totals over all pairs.
type comparison struct {
	servers  int
	runs     int
	worst    *Effect
	perRank  map[Rank]int
	original map[outcome]int
	mutant   map[outcome]int

	originalCost, mutantCost cost
}

// outcome is something that a run achieves, as the two halves of a sentence: "clients", "get Granted".
type outcome struct{ subject, predicate string }

func newComparison(servers int) *comparison {
	return &comparison{servers: servers, perRank: map[Rank]int{}, original: map[outcome]int{}, mutant: map[outcome]int{}}
}

func (c *comparison) isClient(id sim.NodeID) bool { return c.servers > 0 && int(id) >= c.servers }

func (c *comparison) add(seed uint64, original, mutant *probe) {
	c.runs++
	c.count(original, c.original)
	c.count(mutant, c.mutant)
	c.measure(original, &c.originalCost)
	c.measure(mutant, &c.mutantCost)
	e := c.firstDifference(original, mutant)
	if e == nil {
		return
	}
	e.Seed = seed
	c.perRank[e.Rank]++
	if e.IsWorseThan(c.worst) {
		c.worst = e
	}
}

// count counts the messages to clients and the roles that nodes take. If a test has no clients and a run shows no role, it
// counts the exported fields that end with some value.
func (c *comparison) count(run *probe, totals map[outcome]int) {
	roles := map[sim.NodeID]string{}
	for _, a := range run.acts {
		switch {
		case a.kind == sim.Send && c.isClient(a.to):
			totals[outcome{"clients", "get " + sim.MessageType(a.value)}]++
		case a.kind == sim.BadgeSet && a.role != roles[a.node]:
			roles[a.node] = a.role
			totals[outcome{"nodes", fmt.Sprintf("reach the role %q", a.role)}]++
		}
	}
	if c.servers > 0 || len(roles) > 0 {
		return
	}
	for id, p := range run.processes {
		for name, value := range exported(p) {
			if !value.IsZero() {
				totals[outcome{sim.NodeID(id).String(), "ends with a value in " + name}]++
			}
		}
	}
}

// effect returns nil if no pair differs.
func (c *comparison) effect() *Effect {
	if c.worst == nil {
		return nil
	}
	worst := c.worst
	worst.Strength = float64(c.perRank[worst.Rank]) / float64(c.runs)
	if e := c.mutantCost.beyond(c.originalCost); e.IsWorseThan(worst) {
		worst = e
	}
	const enough, seldom = 15, 0.25
	byText := func(a, b outcome) int {
		return slices.Compare([]string{a.subject, a.predicate}, []string{b.subject, b.predicate})
	}
	for _, o := range slices.SortedFunc(maps.Keys(c.original), byText) {
		was, is := c.original[o], c.mutant[o]
		share := float64(is) / float64(was)
		if was < enough || share >= seldom {
			continue
		}
		how := "seldom"
		if is == 0 {
			how = "never"
		}
		text := fmt.Sprintf("%s %s %s: %d times in %d runs, instead of %d", o.subject, how, o.predicate, is, c.runs, was)
		if e := (&Effect{Rank: Standstill, Kind: o.predicate, Text: text, Strength: 1 - share}); e.IsWorseThan(worst) {
			worst = e
		}
	}
	return worst
}
