package fault_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"lightcone/internal/testkit/relation"
	"lightcone/models/dist"
	"lightcone/models/fault"
	"lightcone/sim"
)

// The documented behavior that limits the relations of an agenda.
const (
	roleWaits        relation.Exemption = "fault.ByRole: a node that is down does not count, nor does a paused one for a pause"
	listOrderDecides relation.Exemption = "fault.Agenda.Faults: simultaneous starts and ends happen in list order"
)

// The agendas have three servers and a client. Their times are whole seconds.
const (
	agendaServers = 3
	agendaLeader  = sim.NodeID(0)
	staggeredNode = sim.NodeID(2) // the second target of a staggered fault
	agendaClient  = sim.NodeID(3)

	staggerSeconds = 2
	healedSecond   = 8
	lastSecond     = 16
)

// The options of an agenda.
const (
	withHealing = "all healed"
	withBudget  = "budget of 1"
)

// agendaItem is a fault of an agenda, or one of its options.
type agendaItem struct {
	kind      string // an option, or the name of a fault.Form
	node      sim.NodeID
	at, lasts int

	isOnRole    bool // names the leader by its role
	isStaggered bool
	isMidway    bool // a crash inside a handler
	isPeriodic  bool // recurs with Every, and not with Up
}

func (it agendaItem) Kind() string {
	switch {
	case it.isOnRole:
		return it.kind + " of a role"
	case it.isStaggered:
		return "staggered " + it.kind
	}
	return it.kind
}

// takes reports whether the item's form has the key. An option has no keys.
func (it agendaItem) takes(key string) bool {
	form, _ := fault.FormOf(it.kind)
	return slices.Contains(form.Takes, key)
}

func inSeconds(n int) time.Duration { return time.Duration(n) * time.Second }

// formsWith returns the names of the forms that have the key.
func formsWith(key string) (names []string) {
	for _, form := range fault.Forms() {
		if slices.Contains(form.Takes, key) {
			names = append(names, form.Name)
		}
	}
	return names
}

// untimedSpec returns the item's spec without its times. It has a value for each key that some form requires. If a new form
// requires another key, drawing its agenda fails until that key has a value here.
func (it agendaItem) untimedSpec() fault.Spec {
	s := fault.Spec{Kind: it.kind}
	own := []sim.NodeID{it.node}
	form, _ := fault.FormOf(it.kind)
	for _, key := range form.Takes {
		switch key {
		case "nodes":
			if !it.takes("from") {
				s.Nodes = own
			}
		case "from":
			s.From = own
			s.To = []sim.NodeID{2}
		case "p":
			s.P = 0.5
		case "loss":
			s.Loss = 0.5
		case "factor":
			s.Factor = 2
		case "ppm":
			s.PPM = 1000
		case "by":
			s.By = dist.Constant{Value: float64(time.Millisecond)}
		case "how":
			s.How = "delay"
		case "operation":
			s.Operation = "report"
		case "version":
			s.Version = "v2"
		case "action":
			s.Action = sim.FailpointCrash
		}
	}
	return s
}

// fixedSpec returns the spec of a fault with a fixed time.
func (it agendaItem) fixedSpec() fault.Spec {
	s := it.untimedSpec()
	s.At = new(sim.Time(inSeconds(it.at)))
	if it.takes("for") {
		s.For = new(inSeconds(it.lasts))
	}
	if it.isMidway {
		s.Effect = new(0)
	}
	if it.isOnRole {
		s.Nodes = []sim.NodeID{fault.RoleNode(0)}
		s.Roles = []string{"leader"}
	}
	if it.isStaggered {
		s.Nodes = append(s.Nodes, staggeredNode)
		s.Stagger = inSeconds(staggerSeconds)
	}
	return s
}

// fixedAgenda returns the agenda of faults with fixed times.
func fixedAgenda(items []agendaItem) *fault.Agenda {
	a := &fault.Agenda{Nodes: agendaServers, Clients: 1, Until: sim.Time(inSeconds(lastSecond))}
	for _, it := range items {
		switch it.kind {
		case withHealing:
			a.Healed = sim.Time(inSeconds(healedSecond))
		case withBudget:
			a.Budget.F = 1
		default:
			a.Faults = append(a.Faults, it.fixedSpec())
		}
	}
	return a
}

// drawPlan panics on an error, which a relation reports as a violation.
func drawPlan(a *fault.Agenda, seed uint64) fault.Plan {
	plan, err := a.Draw(seed)
	if err != nil {
		panic(err)
	}
	return plan
}

// effect is what a kind of fault does for as long as it lasts.
type effect int

const (
	noLastingEffect effect = iota
	keepsDown
	keepsPaused
	impairs // until a Heal
)

// effectsOf returns the effect that a form starts, and the effect that it ends if it is a repair.
func effectsOf(kind string) (starts, ends effect) {
	if _, isForm := fault.FormOf(kind); !isForm {
		return noLastingEffect, noLastingEffect
	}
	endedBy := func(repair sim.Action) effect {
		switch repair.(type) {
		case sim.Recover:
			return keepsDown
		case sim.Resume:
			return keepsPaused
		case sim.Heal:
			return impairs
		}
		return noLastingEffect
	}
	alone := fixedAgenda([]agendaItem{{kind: kind, at: 1, lasts: 1}})
	action := drawPlan(alone, 0)[0].Action
	return endedBy(sim.Undo(action)), endedBy(action)
}

func TestRelationsCoverEveryForm(t *testing.T) {
	for _, form := range fault.Forms() {
		it := agendaItem{kind: form.Name, at: 1, lasts: 1}
		if err := fixedAgenda([]agendaItem{it}).Validate(); err != nil {
			t.Errorf("agendaItem.untimedSpec has no valid sample of %s: %v", form.Name, err)
		}
	}
}

// generateItems returns up to four faults that start at different times, and the option in half of the cases.
func generateItems(r *sim.Rand, option string) (items []agendaItem) {
	if r.Bool(0.5) {
		items = append(items, agendaItem{kind: option})
	}
	// Overlapping crashes and pauses need the most bookkeeping, so they get half of the draws.
	outages := []string{"crash", "crash", "pause", "pause", "stop"}
	all := formsWith("at")
	starts := r.Perm(healedSecond - 1)
	for _, start := range starts[:1+r.IntN(4)] {
		kinds := relation.Pick(r, outages, all)
		it := agendaItem{
			kind:  relation.Pick(r, kinds...),
			node:  sim.NodeID(r.IntN(2)),
			at:    1 + start,
			lasts: r.IntN(4),
		}
		lasting, _ := effectsOf(it.kind)
		canNameRole := it.node == agendaLeader && lasting != noLastingEffect && !it.takes("from")
		it.isOnRole = canNameRole && r.Bool(0.4)
		it.isMidway = it.takes("effect") && r.Bool(0.25)
		it.isStaggered = it.takes("stagger") && !it.isOnRole && !it.isMidway && r.Bool(0.3)
		items = append(items, it)
	}
	return items
}

// interval is the seconds in which a fault acts on one node, without the second to.
type interval struct {
	item     agendaItem
	effect   effect
	node     sim.NodeID
	from, to int
}

// intervalsOf computes when each fault acts, without regard to the other faults or a budget. Only repairs end it early.
func intervalsOf(items []agendaItem) (intervals []interval) {
	isHealed := slices.Contains(items, agendaItem{kind: withHealing})
	add := func(it agendaItem, node sim.NodeID, from int) {
		in := interval{item: it, node: node, from: from, to: lastSecond}
		in.effect, _ = effectsOf(it.kind)
		if it.takes("for") { // otherwise it is a stop, which outlasts the healing
			in.to = from + it.lasts
			if isHealed {
				in.to = min(in.to, healedSecond)
			}
		}
		for _, repair := range items {
			_, ends := effectsOf(repair.kind)
			reaches := repair.node == node || ends == impairs // a heal without a name ends all impairments
			if ends == in.effect && reaches && repair.at > from {
				in.to = min(in.to, repair.at)
			}
		}
		if in.effect != noLastingEffect {
			intervals = append(intervals, in)
		}
	}
	for _, it := range items {
		add(it, it.node, it.at)
		if it.isStaggered {
			add(it, staggeredNode, it.at+staggerSeconds)
		}
	}
	return intervals
}

func (in interval) covers(second int) bool { return in.from <= second && second < in.to }

// waitsForRole reports whether a fault on a role may find the leader unavailable.
func waitsForRole(intervals []interval) bool {
	for _, onRole := range intervals {
		for _, other := range intervals {
			hides := other.effect == keepsDown || other.effect == keepsPaused && onRole.effect == keepsPaused
			if onRole.item.isOnRole && other.node == agendaLeader && hides && other.covers(onRole.from-1) {
				return true
			}
		}
	}
	return false
}

// noter has an effect every 2.3 s, so that a crash inside a handler sometimes finds one and sometimes does not.
type noter struct{ id sim.NodeID }

func (noter) Init(e *sim.Env) { e.After(2300*time.Millisecond, nil) }

func (n noter) Timeout(e *sim.Env, _ any) {
	e.Note("alive")
	n.Init(e)
}

func (noter) Receive(*sim.Env, sim.NodeID, sim.Message) {}

func (n noter) Badge() (role, text string) {
	if n.id == agendaLeader {
		return "leader", ""
	}
	return "", ""
}

// clusterState is the state of the servers in the middle of one second.
type clusterState struct {
	Down, Paused [agendaServers]bool
	Impairments  int // the active cuts, lies and conditions
}

// statesOf runs an agenda of faults with fixed times.
func statesOf(items []agendaItem) (states [lastSecond]clusterState) {
	active := map[string]bool{}
	trackImpairments := func(e *sim.Event) {
		switch {
		case e.Kind == sim.CutMade:
			active[e.Text] = true
		case e.Kind == sim.CutHealed:
			delete(active, e.Text)
		case e.Impairment != nil && e.Impairment.Healed:
			delete(active, e.Impairment.Name)
		case e.Impairment != nil:
			active[e.Impairment.Name] = true
		}
	}
	a := fixedAgenda(items)
	w := newWorld(sim.Config{
		Nodes:     agendaServers + 1,
		New:       func(id sim.NodeID) sim.Process { return noter{id} },
		Faults:    []sim.Fault{a.Schedule(drawPlan(a, 1))},
		Liars:     map[string]sim.Liar{"delay": fault.Delaying{By: dist.Constant{Value: 1}}},
		Observers: []sim.Observer{sim.ObserverFunc(trackImpairments)},
	})
	for second := range states {
		w.RunUntil(sim.Time(inSeconds(second) + time.Second/2))
		state := &states[second]
		state.Impairments = len(active)
		for id := range sim.NodeID(agendaServers) {
			state.Down[id] = !w.View().Up(id)
			state.Paused[id] = w.View().Paused(id)
		}
	}
	return states
}

// The manual's rule is: "A node is down until its last crash ends, and otherwise paused until its last pause ends". Any other
// fault lasts for its own interval.
func TestRelationAgendaAgreesWithIntervals(t *testing.T) {
	generate := func(r *sim.Rand) []agendaItem { return generateItems(r, withHealing) }
	check := func(_ uint64, items []agendaItem) error {
		intervals := intervalsOf(items)
		if waitsForRole(intervals) {
			return roleWaits
		}
		for second, got := range statesOf(items) {
			var want clusterState
			for _, in := range intervals {
				switch {
				case !in.covers(second):
				case in.item.isMidway: // the node is down only if it has run a handler since
					want.Down[in.node] = want.Down[in.node] || got.Down[in.node]
				case in.effect == keepsDown:
					want.Down[in.node] = true
				case in.effect == keepsPaused:
					want.Paused[in.node] = true
				case in.effect == impairs:
					want.Impairments++
				}
			}
			for id, isDown := range want.Down {
				want.Paused[id] = want.Paused[id] && !isDown
			}
			if got != want {
				return fmt.Errorf("second %d has %+v, want %+v", second, got, want)
			}
		}
		return nil
	}
	testRelation(t, relation.Relation[agendaItem]{Generate: generate, Check: check})
}

func TestRelationOrderOfTheListDoesNotMatter(t *testing.T) {
	generate := func(r *sim.Rand) []agendaItem { return generateItems(r, withBudget) }
	check := func(_ uint64, items []agendaItem) error {
		if hasSimultaneousItems(items) {
			return listOrderDecides
		}
		reversed := slices.Clone(items)
		slices.Reverse(reversed)
		forward := statesOf(items)
		backward := statesOf(reversed)
		for second := range forward {
			if forward[second] != backward[second] {
				return fmt.Errorf("second %d has %+v, but %+v with the list reversed", second, forward[second], backward[second])
			}
		}
		return nil
	}
	testRelation(t, relation.Relation[agendaItem]{Generate: generate, Check: check, MinApplied: 0.35})
}

// hasSimultaneousItems reports whether an item starts just as another starts or ends.
func hasSimultaneousItems(items []agendaItem) bool {
	startsOf := func(it agendaItem) []int {
		if it.isStaggered {
			return []int{it.at, it.at + staggerSeconds}
		}
		return []int{it.at}
	}
	for _, a := range items {
		for _, b := range items {
			for _, start := range startsOf(b) {
				meetsStart := slices.Contains(startsOf(a), start)
				meetsEnd := a.takes("for") && slices.Contains(startsOf(a), start-a.lasts)
				if a != b && (meetsStart || meetsEnd) {
					return true
				}
			}
		}
	}
	return false
}

// recurringSpec returns the spec of a fault that recurs at random or periodically.
func (it agendaItem) recurringSpec() fault.Spec {
	s := it.untimedSpec()
	if it.isPeriodic {
		s.Every = new(10 * time.Second)
	} else {
		s.Up = dist.Exponential{Mean: float64(10 * time.Second)}
	}
	if it.takes("down") {
		s.Down = dist.Exponential{Mean: float64(time.Second)}
	}
	return s
}

// Independent faults never coincide to the nanosecond. Two faults that share a random stream do.
func TestRelationRecurringFaultsAreIndependent(t *testing.T) {
	generate := func(r *sim.Rand) (items []agendaItem) {
		// Faults of one kind are the likeliest to share a stream, so a case has only two kinds.
		all := formsWith("up")
		kinds := []string{relation.Pick(r, all...), relation.Pick(r, all...)}
		for range 4 {
			it := agendaItem{kind: relation.Pick(r, kinds...), node: relation.Pick(r, 0, 1, agendaClient)}
			it.isPeriodic = it.takes("every") && r.Bool(0.3)
			items = append(items, it)
		}
		return items
	}
	check := func(seed uint64, items []agendaItem) error {
		a := &fault.Agenda{Nodes: agendaServers, Clients: 1, Until: sim.Time(time.Minute)}
		for _, it := range items {
			a.Faults = append(a.Faults, it.recurringSpec())
		}
		// As fault.Renewal states, the backups of disk-old come at the start of each healthy period.
		plan := slices.DeleteFunc(drawPlan(a, seed), func(e sim.At) bool {
			_, isBackup := e.Action.(sim.Backup)
			return isBackup
		})
		for i := 1; i < len(plan); i++ {
			if plan[i].Time == plan[i-1].Time && !continuesPause(plan[i-1].Action, plan[i].Action) {
				return fmt.Errorf("%q coincides with %q", fault.Line(plan[i-1]), fault.Line(plan[i]))
			}
		}
		return nil
	}
	testRelation(t, relation.Relation[agendaItem]{Generate: generate, Check: check})
}

// continuesPause reports whether the two actions restart a node and pause it again, as they do if its pause outlasts its crash.
func continuesPause(first, second sim.Action) bool {
	restart, ok := first.(sim.Recover)
	return ok && second == sim.Pause(restart)
}
