package engine

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"lightcone/experiments/scenario"
	"lightcone/internal/input/document"
	"lightcone/internal/text/faultwords"
	"lightcone/protocols/kv"
	"lightcone/sim"
	"lightcone/sim/trace"
)

// Divergence is the first difference between two runs that a reader can see: in a fault, a role, a client's result or a message.
// Timers and disk writes do not count.
type Divergence struct {
	Found bool
	At    sim.Time
	Says  string
}

// searchLengths are the numbers of visible events that are compared. Most runs diverge early, so a short search comes first.
var searchLengths = []int{3000, 150_000}

// diverge compares the run of a scenario with the run that has the override q.Other.
func (e Engine) diverge(s *scenario.Scenario, q *Question) (d *Divergence, err error) {
	other, err := e.read(&Question{Name: q.Name, Source: q.Source, Files: q.Files, Set: []string{q.Other}})
	if err != nil {
		return nil, err
	}
	for _, length := range searchLengths {
		first, err := e.visibleEvents(s, q, length)
		if err != nil {
			return nil, err
		}
		second, err := e.visibleEvents(other, q, length)
		if err != nil {
			return nil, err
		}
		if d = firstDifference(first, second); d.Found || min(first.until, second.until) == sim.Never {
			break
		}
	}
	return d, nil
}

// visible records the first events of a run that a reader can see, and then stops the run.
type visible struct {
	trace.Recorder
	watch scenario.Watch
	room  int
	roles []string // by node
	until sim.Time // the events before this time are complete; sim.Never for the whole run
	trace *trace.Trace
}

func (e Engine) visibleEvents(s *scenario.Scenario, q *Question, length int) (*visible, error) {
	p, err := q.plan(s)
	if err != nil {
		return nil, err
	}
	v := &visible{watch: e.Watch, room: length, roles: make([]string, p.Config.Nodes), until: sim.Never}
	v.Keep.Events = length + 1
	p.Config.Observers = append(slices.Clip(p.Config.Observers), v)
	_, err = p.Execute(scenario.Execution{Quick: true, Watch: v})
	v.trace = v.Trace()
	return v, err
}

func (v *visible) Wants(k sim.Kind) bool { return prominence(k) > 0 }

func (v *visible) Observe(e *sim.Event) {
	_, result := e.Value.(kv.Returned)
	switch {
	case prominence(e.Kind) == 0, e.Kind == sim.Note && !result, e.Kind == sim.BadgeSet && e.Role == v.roles[e.Node]:
	case faultwords.Announces(e.Action()):
	case v.room == 0:
		v.until = min(v.until, e.Time)
	default:
		if v.room--; e.Kind == sim.BadgeSet {
			v.roles[e.Node] = e.Role
		}
		v.Recorder.Observe(e)
	}
}

var errEnoughEvents = errors.New("enough events are recorded")

func (v *visible) Look(p *scenario.Plan, now sim.Time, events uint64) error {
	switch {
	case v.until != sim.Never:
		return errEnoughEvents
	case v.watch != nil:
		return v.watch.Look(p, now, events)
	}
	return nil
}

// prominence ranks the events of one instant by how much they tell a reader. It is 0 for events that a reader does not see.
func prominence(k sim.Kind) int {
	switch {
	case k >= sim.Crashed:
		return 5
	case k == sim.Note:
		return 4
	case k == sim.BadgeSet:
		return 3
	case k == sim.Send:
		return 2
	case k == sim.Deliver, k == sim.Drop:
		return 1
	}
	return 0
}

// appearance is what a reader sees of an event, apart from its time.
type appearance struct {
	kind           sim.Kind
	node, from, to sim.NodeID
	role, text     string
}

func appearanceOf(t *trace.Trace, i int) appearance {
	e := &t.Events[i]
	a := appearance{e.Kind, e.Node, e.From, e.To, e.Role, e.Text}
	if e.Kind >= sim.Crashed {
		a.text = t.Sentence(i)
	} else if e.Kind != sim.BadgeSet {
		a.text = e.Value.Text
	}
	return a
}

// firstDifference compares two runs instant by instant. The order of events within an instant does not count.
func firstDifference(first, second *visible) *Divergence {
	runs, until := [2]*trace.Trace{first.trace, second.trace}, min(first.until, second.until)
	var next [2]int
	for {
		now := sim.Never
		for side, t := range runs {
			if next[side] < len(t.Events) {
				now = min(now, t.Events[next[side]].Time)
			}
		}
		switch {
		case now >= until && until == sim.Never:
			return &Divergence{Says: "The two runs have the same messages, roles, faults and client results."}
		case now >= until:
			return &Divergence{Says: fmt.Sprintf("The two runs look the same for the first %s; later events were not compared.", roughly(until))}
		}
		start, surplus := next, map[appearance]int{} // of the first run over the second
		for side, t := range runs {
			for ; next[side] < len(t.Events) && t.Events[next[side]].Time == now; next[side]++ {
				surplus[appearanceOf(t, next[side])] += 1 - 2*side
			}
		}
		bestSide, best, rank := 0, 0, 0
		for side, t := range runs {
			for i := start[side]; i < next[side]; i++ {
				if r := prominence(t.Events[i].Kind); r > rank && surplus[appearanceOf(t, i)]*(1-2*side) > 0 {
					bestSide, best, rank = side, i, r
				}
			}
		}
		if rank > 0 {
			return &Divergence{true, now, describeDifference(runs, bestSide, best, start[1-bestSide], surplus)}
		}
	}
}

// describeDifference describes event i of one run, which the other run lacks at that time. The other run's events from that time on
// start at the index from.
func describeDifference(runs [2]*trace.Trace, side, i, from int, surplus map[appearance]int) string {
	names, other := [2]string{"first", "second"}, runs[1-side]
	now, a := runs[side].Events[i].Time, appearanceOf(runs[side], i)
	instead := "does not happen then"
	for k := from; k < len(other.Events); k++ {
		b, at := appearanceOf(other, k), other.Events[k].Time
		if at == now && surplus[b]*(2*side-1) > 0 && b.kind == a.kind && b.node == a.node && b.to == a.to {
			return fmt.Sprintf("The runs diverge at %s. In the %s run, %s; in the %s, %s.", roughly(now), names[side], clause(runs[side], i), names[1-side], clause(other, k))
		}
		if at > now && b == a {
			if a.kind == sim.BadgeSet || a.kind >= sim.Crashed || other.Events[k].K == runs[side].Events[i].K {
				instead = "happens " + roughly(at-now) + " later"
			}
			break
		}
	}
	return fmt.Sprintf("The runs diverge at %s. In the %s run, %s; in the %s, that %s.", roughly(now), names[side], clause(runs[side], i), names[1-side], instead)
}

// clause describes a visible event in the present tense.
func clause(t *trace.Trace, i int) string {
	switch e := &t.Events[i]; {
	case e.Kind == sim.BadgeSet && e.Role != "":
		return strings.Replace(t.Sentence(i), " is ", " becomes ", 1)
	case e.Kind == sim.Drop:
		return fmt.Sprintf("the message %s from %v to %v is lost", document.Shorten(e.Value.Text, shownRunes), e.From, e.To)
	case e.Kind == sim.Note:
		return fmt.Sprintf("an operation of the client %v ends (%s)", e.Node, document.Shorten(e.Value.Text, shownRunes))
	}
	return cmp.Or(faultwords.Teller{}.Event(liveEvent(&t.Events[i])), t.Sentence(i))
}
