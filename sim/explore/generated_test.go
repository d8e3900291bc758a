package explore_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search/untimed"
	"lightcone/internal/testkit/long"
	"lightcone/sim"
	"lightcone/sim/explore"
)

// automaton is a random protocol for three nodes. Nodes 1 and 2 follow the same rules. A message only causes messages of
// higher types, so a run with few timeouts is short.
type automaton struct {
	rules [2][stateCount][inputCount][]rule // by kind of node, state and input; the alternatives

	barriers bool // handlers call Env.Barrier before some of their effects

	// The planted violation: a follower has been in the state trigger, and then the nodes look like this.
	trigger int
	target  appearance
}

// appearance is what the planted property sees of the nodes.
type appearance struct {
	states [3]int // of node 0, and of the followers in ascending order; -1 for a node that is down
	disk   [2]int // of node 0
}

const (
	stateCount = 4
	typeCount  = 3 // of messages; they are also the first inputs
	timerInput = typeCount
	initInput  = typeCount + 1
	inputCount = typeCount + 2
)

type rule struct {
	next    int
	effects []action
	rearms  bool
}

// action is a write if to is toDisk, and otherwise a message.
type action struct{ to, key, value int }

const (
	toDisk = iota
	toSelf
	toSender
	toOthers
)

func generate(seed uint64) *automaton {
	r := sim.NewRand(seed)
	a := &automaton{trigger: -1, barriers: seed/10%2 == 1}
	for kind := range a.rules {
		for state := range stateCount {
			for input := range inputCount {
				for range 1 + r.IntN(5)/4 {
					a.rules[kind][state][input] = append(a.rules[kind][state][input], generateRule(&r, state, input))
				}
			}
		}
	}
	return a
}

func generateRule(r *sim.Rand, state, input int) rule {
	x := rule{next: state, rearms: input == initInput || r.Bool(0.6)}
	if input < typeCount && r.Bool(0.35) {
		return x
	}
	if r.Bool(0.6) {
		x.next = r.IntN(stateCount)
	}
	lowestType := 0
	if input < typeCount {
		lowestType = input + 1
	}
	for range r.IntN(3) + r.IntN(2) {
		to := []int{toDisk, toDisk, toDisk, toSelf, toSender, toOthers}[r.IntN(6)]
		switch {
		case to == toDisk:
			x.effects = append(x.effects, action{toDisk, r.IntN(2), r.IntN(3)})
		case lowestType < typeCount && (input != initInput || r.Bool(0.3)):
			x.effects = append(x.effects, action{to: to, value: lowestType + r.IntN(typeCount-lowestType)})
		}
	}
	return x
}

// receivers returns where a node sends a message.
func receivers(to int, self, sender sim.NodeID) []sim.NodeID {
	switch {
	case to == toSelf:
		return []sim.NodeID{self}
	case to == toSender && sender != self:
		return []sim.NodeID{sender}
	case to == toSender && self != 0:
		return []sim.NodeID{0}
	}
	return []sim.NodeID{(self + 1) % 3, (self + 2) % 3}
}

// machine runs an automaton.
type machine struct {
	rules *automaton `explore:"-"`
	state int
}

func stored(value any, _ bool) int {
	n, _ := value.(int) // a torn write reads as 0
	return n
}

func (m *machine) Init(env *sim.Env) {
	m.state = (stored(env.Recall("0")) + stored(env.Recall("1"))) % stateCount
	m.handle(env, env.ID(), initInput)
}

func (m *machine) Timeout(env *sim.Env, _ any) { m.handle(env, env.ID(), timerInput) }

func (m *machine) Receive(env *sim.Env, from sim.NodeID, input sim.Message) {
	m.handle(env, from, input.(int))
}

func (m *machine) handle(env *sim.Env, from sim.NodeID, input int) {
	alternatives := m.rules.rules[min(env.ID(), 1)][m.state][input]
	x := alternatives[env.Rand().IntN(len(alternatives))]
	m.state = x.next
	if x.rearms && input >= timerInput {
		env.After(env.Rand().Duration(1e6, 1e9), nil)
	}
	for _, e := range x.effects {
		if m.rules.barriers && e.value == 2 {
			env.Barrier()
		}
		if e.to == toDisk {
			env.Persist(fmt.Sprint(e.key), e.value)
			continue
		}
		for _, to := range receivers(e.to, env.ID(), from) {
			env.Send(to, e.value)
		}
	}
}

// snapshot is a state of a generated protocol, for the planted property and for the obvious search.
type snapshot struct {
	nodes [3]struct {
		isUp, hasStarted, hasTimer bool
		state                      int
		disk                       [2]int
		own                        string // the types of its messages to itself
	}
	net        [3][3][typeCount]uint8 // counts, by sender, receiver and type
	hasBegun   bool                   // all nodes have been up
	triggered  bool
	crashes    int
	duplicates int
}

func (s *snapshot) appearance() appearance {
	x := appearance{disk: s.nodes[0].disk}
	for id, n := range s.nodes {
		x.states[id] = -1
		if n.isUp {
			x.states[id] = n.state
		}
	}
	slices.Sort(x.states[1:])
	return x
}

// isViolated updates s.triggered, and checks the planted property.
func (a *automaton) isViolated(s *snapshot) bool {
	for _, n := range s.nodes[1:] {
		s.triggered = s.triggered || n.isUp && n.state == a.trigger
	}
	return s.triggered && s.appearance() == a.target
}

// plant chooses a violation that few states have. It may need a trigger that never comes first.
func (a *automaton) plant(seed uint64, budget explore.Budget, bound int) {
	r := sim.NewRand(seed, 1)
	o := newObvious(a, budget, bound)
	o.visit(snapshot{}, 0)
	counts := map[appearance]int{}
	for _, s := range o.visited {
		counts[s.appearance()]++
	}
	var distinct []appearance
	for _, s := range o.visited {
		if !slices.Contains(distinct, s.appearance()) {
			distinct = append(distinct, s.appearance())
		}
	}
	a.target = distinct[r.IntN(len(distinct))]
	if other := distinct[r.IntN(len(distinct))]; counts[other] < counts[a.target] {
		a.target = other
	}
	a.trigger = max(distinct[r.IntN(len(distinct))].states[1+r.IntN(2)], 0)
}

// planted is the memory of the planted property. It ignores the runs' first steps, in which the nodes start one by one.
type planted struct {
	isViolated func(*snapshot) bool `explore:"-"`
	hasBegun   bool
	triggered  bool
}

func (p *planted) Check(v sim.View) error {
	p.hasBegun = p.hasBegun || v.Up(0) && v.Up(1) && v.Up(2)
	if !p.hasBegun {
		return nil
	}
	s := snapshot{triggered: p.triggered}
	for id := range sim.NodeID(3) {
		if m, ok := v.Process(id).(*machine); ok {
			s.nodes[id].isUp = true
			s.nodes[id].state = m.state
		}
	}
	s.nodes[0].disk = [2]int{stored(v.Durable(0, "0")), stored(v.Durable(0, "1"))}
	isViolated := p.isViolated(&s)
	p.triggered = s.triggered
	if isViolated {
		return errors.New("the planted violation")
	}
	return nil
}

func (a *automaton) config() sim.Config {
	property := sim.Remembering("planted", func() sim.Memory { return &planted{isViolated: a.isViolated} })
	return world(3, machine{rules: a}, property)
}

// obvious searches the runs of an automaton without the engine, the table or any reduction. A node may crash after any
// number of a handler's effects.
type obvious struct {
	*automaton
	budget  explore.Budget
	costs   map[snapshot]int
	visited []snapshot // the keys of costs, in order
	least   int        // the cost of the cheapest violation
}

func newObvious(a *automaton, budget explore.Budget, bound int) *obvious {
	return &obvious{automaton: a, budget: budget, costs: map[snapshot]int{}, least: bound + 1}
}

// minCost returns the fewest timeouts and faults that lead to the violation, or bound+1.
func minCost(a *automaton, budget explore.Budget, bound int) int {
	o := newObvious(a, budget, bound)
	o.visit(snapshot{}, 0)
	return o.least
}

func (o *obvious) visit(s snapshot, cost int) {
	if cost >= o.least {
		return
	}
	s.hasBegun = s.hasBegun || s.nodes[0].isUp && s.nodes[1].isUp && s.nodes[2].isUp
	if s.hasBegun && o.isViolated(&s) {
		o.least = cost
		return
	}
	if known, ok := o.costs[s]; ok && known <= cost {
		return
	} else if !ok {
		o.visited = append(o.visited, s)
	}
	o.costs[s] = cost

	for id := range sim.NodeID(3) {
		if !s.nodes[id].hasStarted {
			o.start(s, id, cost)
			return
		}
	}
	for id := range sim.NodeID(3) {
		if own := s.nodes[id].own; own != "" {
			o.crash(s, id, cost)
			s.nodes[id].own = own[1:]
			o.handle(s, id, id, int(own[0]), cost)
			return
		}
	}
	for id := range sim.NodeID(3) {
		o.move(s, id, cost)
	}
}

// move gives a node every input that it can get.
func (o *obvious) move(s snapshot, id sim.NodeID, cost int) {
	if !s.nodes[id].isUp {
		o.start(s, id, cost)
		return
	}
	o.crash(s, id, cost)
	if next := s; next.nodes[id].hasTimer {
		next.nodes[id].hasTimer = false
		o.handle(next, id, id, timerInput, cost+1)
	}
	for from := range sim.NodeID(3) {
		for input, count := range s.net[from][id] {
			if count == 0 {
				continue
			}
			next := s
			next.net[from][id][input]--
			o.handle(next, id, from, input, cost)
			if next := s; next.duplicates < o.budget.Duplicates {
				next.duplicates++
				o.handle(next, id, from, input, cost+1)
			}
		}
	}
}

func (o *obvious) start(s snapshot, id sim.NodeID, cost int) {
	n := &s.nodes[id]
	n.isUp = true
	n.hasStarted = true
	n.state = (n.disk[0] + n.disk[1]) % stateCount
	o.handle(s, id, id, initInput, cost)
}

func (o *obvious) crash(s snapshot, id sim.NodeID, cost int) {
	if s.crashes == o.budget.Crashes {
		return
	}
	s.crashes++
	n := &s.nodes[id]
	n.isUp = false
	n.hasTimer = false
	n.state = 0
	n.own = ""
	o.visit(s, cost+1)
}

func (o *obvious) handle(before snapshot, id, from sim.NodeID, input, cost int) {
	for _, x := range o.rules[min(id, 1)][before.nodes[id].state][input] {
		s := before
		n := &s.nodes[id]
		if input == initInput && len(x.effects) > 0 {
			o.crash(s, id, cost)
		}
		n.state = x.next
		n.hasTimer = n.hasTimer || x.rearms && input >= timerInput
		for _, e := range x.effects {
			if e.to == toDisk {
				n.disk[e.key] = e.value
				o.crash(s, id, cost)
				continue
			}
			for _, to := range receivers(e.to, id, from) {
				if to == id {
					n.own += string(rune(e.value))
				} else {
					s.net[id][to][e.value]++
				}
				o.crash(s, id, cost)
			}
		}
		o.visit(s, cost)
	}
}

// Every reduction must find the cheapest violation at the same cost as a search without it. Where the obvious search
// applies, it gives that cost too.
func TestReductionsAgreeOnGeneratedProtocols(t *testing.T) {
	const bound = 2
	byCost := make([]int, bound+2)
	refused := 0
	protocols := long.Size(12, 1000)
	for seed, compared := uint64(0), 0; compared < protocols; seed++ {
		a := generate(seed)
		o := explore.Options{Untimed: true, Bounds: explore.Bounds{Timeouts: bound}, Frail: []sim.NodeID{0, 1, 2}}
		o.Budget.Crashes = int(seed % 2)
		o.Write = &explore.Window{}
		switch seed / 2 % 5 {
		case 0:
			o.Budget.Duplicates = 1
		case 1:
			o.FIFO = true
			o.Budget.Losses = 1
		case 2:
			o.Write = &explore.Window{Max: 1}
			o.Fates = []sim.WriteFate{sim.WriteGone, sim.WriteKept, sim.WriteTorn}
		}
		base := untimed.Model{
			Config: a.config(), Crashes: o.Budget.Crashes, Duplicates: o.Budget.Duplicates, Frail: o.Frail,
			FIFO: o.FIFO, Losses: o.Budget.Losses, Fates: o.Fates,
			KeepMessages: true, OnlyAnyOrder: true, PayEveryTimeout: true,
		}
		if !isSmall(t, base, bound) {
			continue
		}
		compared++
		a.plant(seed, o.Budget, bound)
		cost := func(change func(*untimed.Model)) (int, error) {
			m := base
			change(&m)
			r, err := untimed.Check(m, untimed.Limits{Cost: bound})
			if err != nil {
				return 0, err
			}
			require.Empty(t, r.BlindSpots)
			if r.Counterexample == nil {
				return bound + 1, nil
			}
			return r.Orders[0].Completed + 1, nil
		}

		want, err := cost(func(*untimed.Model) {})
		require.NoError(t, err)
		byCost[want]++
		if !o.FIFO && o.Write.Max == 0 {
			require.Equal(t, minCost(a, o.Budget, bound), want, "seed %d", seed)
		}
		got, err := cost(func(m *untimed.Model) { m.KeepMessages = false })
		require.NoError(t, err)
		require.Equal(t, want, got, "seed %d, with discarded messages", seed)

		for _, keeps := range []bool{true, false} {
			got, err = cost(func(m *untimed.Model) {
				m.KeepMessages = keeps
				m.Symmetric = []sim.NodeID{1, 2}
			})
			if errors.Is(err, untimed.ErrAsymmetric) { // a crash inside a broadcast tells its receivers apart
				refused++
				break
			}
			require.NoError(t, err)
			require.Equal(t, want, got, "seed %d, with symmetry", seed)
		}

		// Free timeouts and ties may find a violation that the searches above lack. The engine confirms each one.
		o.Bounds.States = 100_000
		r := search(t, a.config(), o)
		if r.Bound == explore.StatesBound && want > bound {
			continue
		}
		if spots := r.Untimed.BlindSpots; len(spots) == 1 && strings.Contains(spots[0], "the bound went to ticks") {
			require.Greater(t, want, bound, "seed %d: ticks must not hide a violation within the bound", seed)
			continue
		}
		triedTies := r.Untimed.Orders[len(r.Untimed.Orders)-1].Name == withTies
		if triedTies && r.Verdict == sim.Undecided && want > bound { // ties reach states that the searches above lack
			require.ErrorContains(t, r.Err(), "writes in flight", "seed %d", seed)
			continue
		}
		require.Contains(t, []sim.Verdict{sim.Pass, sim.Violation}, r.Verdict, "seed %d: %v", seed, r.Err())
		if r.Untimed.BeyondBounds != "" {
			require.Greater(t, want, bound, "seed %d", seed)
			continue
		}
		if r.Untimed.FoundIn == inSample { // only a tie that the search says it has not tried is an excuse
			require.Contains(t, r.Fixed[0], "messages to itself", "seed %d: the search missed %v", seed, r.Err())
			continue
		}
		if want <= bound {
			require.Equal(t, sim.Violation, r.Verdict, "seed %d", seed)
		} else if r.Run != nil && r.Untimed.FoundIn != withTies {
			require.Greater(t, timeoutsAndFaults(r.Run), bound, "seed %d", seed)
		}
	}
	t.Logf("protocols by the cost of their violation, the last having none: %v; symmetry refused for %d", byCost, refused)
	require.Less(t, byCost[bound+1], protocols*3/4)
	require.LessOrEqual(t, refused, protocols/3)
}

// isSmall reports whether a model has a few thousand states at most, whatever its properties.
func isSmall(t *testing.T, m untimed.Model, bound int) bool {
	m.Config.Properties = nil
	m.FIFO = false // the obvious search, which plants the violation, has no FIFO links
	r, err := untimed.Check(m, untimed.Limits{Cost: bound, States: 3000})
	require.NoError(t, err)
	return r.Orders[0].Stopped == untimed.NotStopped
}

func timeoutsAndFaults(r *explore.Run) (n int) {
	for _, e := range r.Trace.Events {
		isLoss := e.Kind == sim.Drop && e.From != e.To
		if e.Kind == sim.Timeout || e.Kind == sim.Crashed || e.Kind == sim.Deliver && e.Copy > 0 || isLoss {
			n++
		}
	}
	return n
}
