package adversary

import (
	"reflect"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

// idle is a process without effects, so a sim.CrashDuring waits for it forever.
type idle struct{}

func (idle) Init(*sim.Env)                             {}
func (idle) Receive(*sim.Env, sim.NodeID, sim.Message) {}
func (idle) Timeout(*sim.Env, any)                     {}

// admitted passes some actions through a guard, one after the other, and returns the world and those that were applied.
func admitted(t *testing.T, g *Guard, actions ...sim.Action) (*sim.World, []sim.Action) {
	var faults sim.Schedule
	for i, a := range actions {
		faults = append(faults, sim.At{Time: sim.Time(i + 1), Action: a})
	}
	w, err := sim.New(sim.Config{Nodes: 3, New: func(sim.NodeID) sim.Process { return idle{} }, Faults: []sim.Fault{g.Fault(faults)}})
	require.NoError(t, err)
	require.NoError(t, w.RunUntil(sim.Time(time.Second)))
	var applied []sim.Action
	for _, e := range g.Injected {
		applied = append(applied, e.Action)
	}
	return w, applied
}

func TestPendingCrashCountsAsDown(t *testing.T) {
	_, applied := admitted(t, NewGuard(&Model{MaxDown: 1}),
		sim.CrashDuring{Node: 0}, sim.Crash{Node: 1}, sim.Crash{Node: 0}, sim.Recover{Node: 0}, sim.Crash{Node: 2})
	require.Equal(t, []sim.Action{sim.CrashDuring{Node: 0}, sim.Crash{Node: 0}, sim.Recover{Node: 0}, sim.Crash{Node: 2}}, applied)
}

func TestReliableFIFOLinksOnlyStall(t *testing.T) {
	from, to := []sim.NodeID{0}, []sim.NodeID{1}
	_, applied := admitted(t, NewGuard(&Model{ReliableLinks: true, FIFOLinks: true}),
		sim.Cut{Name: "a", From: from, To: to},
		sim.Block{Name: "b", Type: "Ping", From: from, To: to},
		sim.Hold{Name: "c", Type: "Ping", From: from, To: to, For: time.Second})
	require.Equal(t, []sim.Action{
		sim.Hold{Name: "a", From: from, To: to},
		sim.Hold{Name: "b", From: from, To: to},
		sim.Hold{Name: "c", From: from, To: to},
	}, applied)
}

func TestEndLeavesNoFault(t *testing.T) {
	g := NewGuard(&Model{})
	w, _ := admitted(t, g, sim.CrashDuring{Node: 0}, sim.Crash{Node: 1}, sim.Pause{Node: 2}, sim.Hold{Name: "h"})
	require.NoError(t, w.Act(g.End()))
	for id := range sim.NodeID(3) {
		require.Equal(t, 3, w.View().Reached(id, 3))
	}
	require.Equal(t, 1, w.View().Incarnation(0), "the pending crash cannot come later")
}

func TestNoKindOfFaultCrashesAProtectedNode(t *testing.T) {
	for _, kind := range sim.ActionKinds() {
		if sim.Undo(kind.Zero) != (sim.Recover{}) {
			continue
		}
		indirect := step(func(c *sim.Control) { c.Later(100, kind.Zero) })
		for _, a := range []sim.Action{kind.Zero, indirect} {
			g := NewGuard(&Model{NeverCrash: []sim.NodeID{0}})
			w, _ := admitted(t, g, a)
			require.NoError(t, w.Act(g.End()))
			require.Zero(t, w.View().Stats().Crashes, "%T", kind.Zero)
			require.Equal(t, []Refusal{{kind.Zero, "NeverCrash"}}, g.Refused)

			g = NewGuard(&Model{NeverCrash: []sim.NodeID{1}})
			w, _ = admitted(t, g, a)
			require.NoError(t, w.Act(g.End()))
			require.EqualValues(t, 1, w.View().Stats().Crashes, "%T", kind.Zero)
		}
	}
}

// onInit is a trigger that fires when a node starts.
type onInit struct{ action sim.Action }

func (onInit) Wants(k sim.Kind) bool                  { return k == sim.Init }
func (t onInit) Fire(sim.View, *sim.Event) sim.Action { return t.action }
func (t onInit) CloneTrigger() sim.Trigger            { return t }

func TestPlannedFaultsEndWithTheOthers(t *testing.T) {
	const late = sim.Time(2 * time.Second)
	g := NewGuard(&Model{})
	w, _ := admitted(t, g, sim.Crash{Node: 0}, step(func(c *sim.Control) {
		c.Arm(onInit{sim.Crash{Node: 1}})
		c.Later(late, sim.Pause{Node: 2})
		c.Later(late, sim.Cut{From: []sim.NodeID{0}, To: []sim.NodeID{1, 2}})
		c.Later(late+1, sim.Ask{Node: 0, Operation: "transfer"})
	}))
	require.NoError(t, w.Act(g.End()))
	require.NoError(t, w.RunUntil(late))
	require.Equal(t, 3, w.View().Reached(0, 3))
	require.Empty(t, g.Refused, "no assumption has dropped them")

	before := w.Result().Records
	require.NoError(t, w.RunUntil(late+1))
	require.Equal(t, before+1, w.Result().Records, "a request is no fault")
}

func TestPlanningChecksNoProperty(t *testing.T) {
	var checked []sim.Time
	plan := step(func(c *sim.Control) { c.Later(2, sim.Hold{}) })
	w, err := sim.New(sim.Config{
		Nodes:  1,
		New:    func(sim.NodeID) sim.Process { return idle{} },
		Faults: []sim.Fault{sim.Schedule{{Time: 1, Action: plan}}},
		Properties: []sim.Property{{Name: "any", Check: func(v sim.View) error {
			checked = append(checked, v.Now())
			return nil
		}}},
	})
	require.NoError(t, err)
	require.NoError(t, w.Run().Err)
	require.Equal(t, []sim.Time{0, 2}, checked, "after Init and after the fault")
}

// The engine is the judge of which kinds lose data, so the test fails if a row of the table lacks LosesData.
func TestNoKindOfFaultExceedsMaxFaulty(t *testing.T) {
	losesData := func(m *Model, a sim.Action) bool {
		faults := sim.Schedule{
			{Time: 1, Action: sim.LoseDisk{Node: 1}},
			{Time: 2, Action: a},
			{Time: 3, Action: sim.Crash{}},
			{Time: 4, Action: sim.Recover{}},
			{Time: 5, Action: sim.Crash{}},
		}
		w, err := sim.New(sim.Config{Nodes: 2, New: func(sim.NodeID) sim.Process { return writer{} }, Faults: []sim.Fault{NewGuard(m).Fault(faults)}})
		require.NoError(t, err)
		w.Run()
		return w.View().LostData(0)
	}
	for _, kind := range sim.ActionKinds() {
		value := reflect.New(reflect.TypeOf(kind.Zero)).Elem()
		if probability := value.FieldByName("P"); probability.IsValid() {
			probability.SetFloat(1)
		}
		a := value.Interface().(sim.Action)
		require.Equal(t, kind.LosesData, losesData(&Model{}, a), "%T", a)
		require.False(t, losesData(&Model{MaxFaulty: 1}, a), "%T", a)
	}
}

// writer is a process that writes whenever it starts.
type writer struct{ idle }

func (writer) Init(env *sim.Env) { env.Persist("started", true) }
