package fault_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/models/dist"
	"lightcone/models/fault"
	"lightcone/sim"
)

// claimant takes the role of leader one millisecond per ID after it starts, and writes every 100 ms.
type claimant struct{ role string }

func (p *claimant) Init(env *sim.Env) {
	if _, ok := env.Recall("k"); ok {
		env.Note("found")
	}
	env.After(time.Duration(env.ID()+1)*time.Millisecond, nil)
}

func (p *claimant) Timeout(env *sim.Env, _ any) {
	p.role = "leader"
	env.Persist("k", env.Now())
	env.After(100*time.Millisecond, nil)
}

func (p *claimant) Receive(*sim.Env, sim.NodeID, sim.Message) {}
func (p *claimant) Badge() (role, text string)                { return p.role, "" }

// timesOfEvents runs claimants for 10 s, and returns the times of the events of each kind.
func timesOfEvents(t *testing.T, nodes int, f sim.Fault, more ...sim.Observer) map[sim.Kind][]sim.Time {
	t.Helper()
	seen := map[sim.Kind][]sim.Time{}
	record := sim.ObserverFunc(func(e *sim.Event) { seen[e.Kind] = append(seen[e.Kind], e.Time) })
	w, err := sim.New(sim.Config{
		Nodes: nodes, Until: ms(10_000), Faults: []sim.Fault{f}, Observers: append(more, record),
		New: func(sim.NodeID) sim.Process { return &claimant{} },
	})
	require.NoError(t, err)
	require.NoError(t, w.Run().Err)
	return seen
}

func planOfAgenda(t *testing.T, a *fault.Agenda) fault.Plan {
	t.Helper()
	a.Until = ms(10_000)
	plan, err := a.Draw(1)
	require.NoError(t, err)
	return plan
}

func onLeader(s fault.Spec) fault.Spec {
	s.Nodes = []sim.NodeID{fault.RoleNode(0)}
	s.Roles = []string{"leader"}
	return s
}

func TestEveryFaultEndsByTheSameRules(t *testing.T) {
	second := dist.Constant{Value: 1e9}
	for name, c := range map[string]struct {
		spec              fault.Spec
		crashes, restarts []sim.Time
	}{
		"a recurring stop of a role is not healed": {
			spec: onLeader(fault.Spec{Kind: "stop", Up: second}), crashes: []sim.Time{ms(1000)},
		},
		"a turn after the healing is left out": {
			spec:    fault.Spec{Kind: "crash", Nodes: []sim.NodeID{0, 1, 2}, At: new(ms(2000)), For: new(time.Second), Stagger: 2 * time.Second},
			crashes: []sim.Time{ms(2000), ms(4000)}, restarts: []sim.Time{ms(3000), ms(5000)},
		},
		"so is such a turn on a role": {
			spec: fault.Spec{
				Kind: "crash", Nodes: []sim.NodeID{0, fault.RoleNode(0)}, Roles: []string{"leader"}, At: new(ms(1000)), Stagger: 4 * time.Second,
			},
			crashes: []sim.Time{ms(1000)}, restarts: []sim.Time{ms(5000)},
		},
		"no length on a role ends at once": {
			spec:    onLeader(fault.Spec{Kind: "crash", At: new(ms(1000)), For: new(time.Duration(0))}),
			crashes: []sim.Time{ms(1000)}, restarts: []sim.Time{ms(1000) + 1},
		},
		"a crash that finds no handler does not come later": {
			spec: fault.Spec{Kind: "crash", Nodes: []sim.NodeID{0}, Effect: new(0), At: new(ms(1010)), For: new(10 * time.Millisecond)},
		},
	} {
		t.Run(name, func(t *testing.T) {
			a := &fault.Agenda{Nodes: 3, Healed: ms(5000), Faults: []fault.Spec{c.spec}}
			seen := timesOfEvents(t, 3, a.Schedule(planOfAgenda(t, a)))
			require.Equal(t, c.crashes, seen[sim.Crashed])
			require.Equal(t, c.restarts, seen[sim.Recovered])
		})
	}
}

func TestOnceHitsTheLatestHolderOfARoleAndEnds(t *testing.T) {
	victim := sim.Nobody
	watch := sim.ObserverFunc(func(e *sim.Event) {
		if e.Kind == sim.Crashed {
			victim = e.Node
		}
	})
	once := fault.Once{At: ms(1000), For: time.Second, Action: fault.ByRole{Text: "crash leader"}}
	seen := timesOfEvents(t, 2, fault.Model{Until: ms(5000), Laws: []fault.Law{once}}, watch)
	require.EqualValues(t, 1, victim)
	require.Equal(t, []sim.Time{ms(2000)}, seen[sim.Recovered])
}

func TestOnlyAnAgendaCountsTheCausesOfFaultsThatPickTheirNode(t *testing.T) {
	for _, first := range []string{"0s aim crash at {n0} in state-replaced for 1s", "200ms crash leader for 1s"} {
		plan, err := fault.ParsePlan(first + "\n500ms crash n0\n")
		require.NoError(t, err)
		a := &fault.Agenda{Nodes: 1}
		require.Empty(t, timesOfEvents(t, 1, a.Schedule(plan))[sim.Recovered], first)
		require.Len(t, timesOfEvents(t, 1, plan.Schedule())[sim.Recovered], 1, first)
	}
}

func TestFaultOnAClientIsIndependentOfOthers(t *testing.T) {
	partition := func(from, to sim.NodeID) fault.Spec {
		return fault.Spec{Kind: "partition", From: []sim.NodeID{from}, To: []sim.NodeID{to}, Up: dist.Exponential{Mean: 1e9}, Down: dist.Constant{Value: 1e8}}
	}
	names, starts := map[string]bool{}, map[sim.Time]bool{}
	for _, e := range planOfAgenda(t, &fault.Agenda{Nodes: 3, Clients: 1, Faults: []fault.Spec{partition(0, 1), partition(2, 3)}}) {
		if cut, ok := e.Action.(sim.Cut); ok {
			require.False(t, names[cut.Name] || starts[e.Time], fault.Line(e))
			names[cut.Name] = true
			starts[e.Time] = true
		}
	}
	require.Greater(t, len(names), 5)
}

func TestClientsReachAnIsolatedServerHoweverItIsTimed(t *testing.T) {
	second := dist.Constant{Value: 1e9}
	for _, spec := range []fault.Spec{{At: new(ms(1))}, {Every: new(4 * time.Second), For: new(time.Second)}, {Up: second, Down: second}} {
		spec.Kind = "isolate"
		spec.Nodes = []sim.NodeID{0, 4}
		others := map[sim.NodeID][]sim.NodeID{}
		for _, e := range planOfAgenda(t, &fault.Agenda{Nodes: 3, Clients: 2, Faults: []fault.Spec{spec}}) {
			if cut, ok := e.Action.(sim.Cut); ok {
				others[cut.From[0]] = cut.To
			}
		}
		require.Equal(t, map[sim.NodeID][]sim.NodeID{0: {1, 2}, 4: {0, 1, 2, 3}}, others)
	}
}

func TestEveryStaggersRequestsButNotDomains(t *testing.T) {
	asks := planOfAgenda(t, &fault.Agenda{Nodes: 3, Faults: []fault.Spec{{Kind: "ask", Operation: "transfer", Every: new(10 * time.Second)}}})
	require.IsIncreasing(t, []sim.Time{asks[0].Time, asks[1].Time, asks[2].Time})

	second := dist.Constant{Value: 1e9}
	tree := fault.Tree{Levels: []fault.Level{{Up: second, Down: second}}, Places: fault.Groups(1, 1, 1)}
	zones := planOfAgenda(t, &fault.Agenda{Nodes: 3, Laws: []fault.Law{fault.Every{Period: 10 * time.Second, Law: tree}}})
	require.Equal(t, zones[0].Time, zones[2].Time)

	nobody := fault.Renewal{Nodes: []sim.NodeID{}, Up: second, Down: second}
	require.Empty(t, planOfAgenda(t, &fault.Agenda{Nodes: 3, Laws: []fault.Law{fault.Every{Period: time.Second, Law: nobody}}}))
}

func TestTurnAfterTheHealingIsReported(t *testing.T) {
	rolling := fault.Spec{Kind: "crash", Nodes: []sim.NodeID{0, 1, 2}, At: new(ms(1000)), For: new(time.Second), Stagger: 10 * time.Second}
	a := fault.Agenda{Nodes: 3, Until: ms(60_000), Healed: ms(5000), Faults: []fault.Spec{rolling}}
	require.Len(t, a.Notes(), 1)
	require.Contains(t, a.Notes()[0], "on n1, n2")
	a.Healed = ms(30_000)
	require.Empty(t, a.Notes())
}

func TestRecurringFaultNeedsAnEnd(t *testing.T) {
	second := dist.Constant{Value: 1e9}
	a := fault.Agenda{Nodes: 3, Faults: []fault.Spec{{Kind: "crash", Up: second, Down: second}}}
	_, err := a.Draw(1)
	require.Error(t, err)
}

func TestRecurringOldDiskReturnsToItsFirstBackup(t *testing.T) {
	old := fault.Spec{Kind: "disk-old", Up: dist.Constant{Value: 2e9}, Down: dist.Constant{Value: 1e8}}
	backup := fault.Spec{Kind: "backup", Nodes: []sim.NodeID{0}, At: new(ms(1000))}
	restartsWithData := func(faults ...fault.Spec) int {
		a := &fault.Agenda{Nodes: 1, Faults: faults}
		return len(timesOfEvents(t, 1, a.Schedule(planOfAgenda(t, a)))[sim.Note])
	}
	require.Zero(t, restartsWithData(old))
	require.Equal(t, 4, restartsWithData(old, backup), "restarts at 2.1, 4.2, 6.3 and 8.4 s")
}

func TestPauseOfAPausedRoleSaysWhyItMissed(t *testing.T) {
	first := onLeader(fault.Spec{Kind: "pause", At: new(ms(1000)), For: new(50 * time.Millisecond)})
	second := onLeader(fault.Spec{Kind: "pause", At: new(ms(1020)), For: new(2 * time.Second)})
	nobody := second
	nobody.Roles = []string{"witness"}
	nobody.At = new(ms(3000))
	a := &fault.Agenda{Nodes: 1, Faults: []fault.Spec{first, second, nobody}}
	plan := planOfAgenda(t, a)
	var hits fault.Hits
	require.Equal(t, []sim.Time{ms(1050)}, timesOfEvents(t, 1, a.Schedule(plan), &hits)[sim.Resumed])
	var reasons []string
	for _, s := range a.Faults {
		reasons = append(reasons, hits.Missed(plan, s, a.Until))
	}
	require.Equal(t, []string{
		"",
		"a pause already held n0, and no other node had the role leader from 1.02s on",
		"no node had the role witness from 3s on",
	}, reasons)
}

func TestBackToBackFaultsFitABudgetInEitherOrder(t *testing.T) {
	planOf := func(faults ...fault.Spec) fault.Plan {
		return planOfAgenda(t, &fault.Agenda{Nodes: 3, Budget: fault.Budget{F: 1}, Faults: faults})
	}
	outage := func(kind string, node sim.NodeID, from int, length time.Duration) fault.Spec {
		return fault.Spec{Kind: kind, Nodes: []sim.NodeID{node}, At: new(ms(from)), For: new(length)}
	}
	second := outage("crash", 1, 2000, time.Second)
	for _, kind := range []string{"crash", "pause", "isolate"} {
		first := outage(kind, 0, 1000, time.Second)
		require.Equal(t, time.Second, planOf(first, second).Down(1, ms(10_000)), kind)
		require.Equal(t, time.Second, planOf(second, first).Down(1, ms(10_000)), kind)
	}

	first := outage("crash", 0, 1000, time.Second)
	require.Zero(t, planOf(outage("crash", 1, 1500, time.Second), first).Down(1, ms(10_000)), "an overlap exceeds the budget")
	require.Zero(t, planOf(outage("crash", 1, 2000, 0), first).Down(1, ms(10_000)), "a crash must not follow its own repair")
	require.Zero(t, planOf(second, outage("crash", 2, 2000, time.Second), first).Down(2, ms(10_000)), "the list orders the starts")
}

func TestRecurringFaultWithAClientAmongItsPeersHitsOnlyServers(t *testing.T) {
	second := dist.Constant{Value: 1e9}
	omission := fault.Spec{Kind: "omit-receive", Degree: fault.Degree{P: 1, Peers: []sim.NodeID{0, 3}}, Up: second, Down: second}
	hit := map[sim.NodeID]bool{}
	for _, e := range planOfAgenda(t, &fault.Agenda{Nodes: 3, Clients: 2, Faults: []fault.Spec{omission}}) {
		if a, ok := e.Action.(sim.OmitReceives); ok {
			hit[a.Node] = true
		}
	}
	require.Equal(t, map[sim.NodeID]bool{0: true, 1: true, 2: true}, hit)
}

func TestNestedCastHitsTheLatestHolder(t *testing.T) {
	second := dist.Constant{Value: 1e9}
	crashes := fault.Renewal{Nodes: []sim.NodeID{fault.RoleNode(0)}, Up: second, Down: second}
	periodic := fault.Every{Period: time.Minute, Law: fault.Cast{Roles: []string{"leader"}, Law: crashes}}
	w, err := sim.New(sim.Config{
		Nodes:  2,
		New:    func(sim.NodeID) sim.Process { return &claimant{} },
		Faults: []sim.Fault{fault.Model{From: ms(1000), Until: ms(5000), Laws: []fault.Law{periodic}}},
	})
	require.NoError(t, err)
	require.NoError(t, w.RunUntil(ms(1500)))
	require.True(t, w.View().Up(0))
	require.False(t, w.View().Up(1))
}
