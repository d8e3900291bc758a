package fault

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/input/sheet"
	"lightcone/internal/search/shrink"
	"lightcone/sim"
)

func planOfSpecs(t *testing.T, specs ...Spec) Plan {
	t.Helper()
	plan, err := (&Agenda{Nodes: 3, Until: 60 * sec, Faults: specs}).Draw(1)
	require.NoError(t, err)
	again, err := ParsePlan(plan.String())
	require.NoError(t, err)
	require.Equal(t, plan, again)
	return plan
}

func TestRollingUpgradeTakesTurnsAndRestartsAtOnce(t *testing.T) {
	plan := planOfSpecs(t, Spec{Kind: "upgrade", At: new(sec), Nodes: []sim.NodeID{2, 0}, Stagger: 5 * time.Second, Degree: Degree{Version: "v2"}})
	require.Equal(t, `1s upgrade n2 to v2 with grace 10s
1s recover n2
6s upgrade n0 to v2 with grace 10s
6s recover n0
`, plan.String())
	require.Equal(t, [][]int{{0, 1}, {2, 3}}, shrink.Outages(plan))
}

func TestUpgradeWithoutADurationEndsHoweverItIsTimed(t *testing.T) {
	v2 := Degree{Version: "v2"}
	for _, s := range []Spec{{Kind: "upgrade", Degree: v2, Up: seconds(5)}, {Kind: "upgrade", Degree: v2, Every: new(5 * time.Second)}} {
		plan := planOfSpecs(t, s)
		require.NotEmpty(t, plan)
		require.Less(t, plan.Down(0, 60*sec), time.Microsecond)
	}
	plan := planOfSpecs(t, Spec{Kind: "upgrade", Degree: v2, At: new(sec), Nodes: []sim.NodeID{RoleNode(0)}, Roles: []string{"leader"}})
	require.Equal(t, "1s upgrade leader to v2 with grace 10s for 1ns\n", plan.String())
}

func TestUpgradeOfACrashedNodeStaysInThePlan(t *testing.T) {
	plan := planOutages([]Outage{
		{From: sec, To: 4 * sec, Action: sim.Crash{Node: 0}},
		{From: 2 * sec, To: 3 * sec, Action: sim.Upgrade{Node: 0, Version: "v2"}},
	}, 1, Budget{}, nil)
	require.Equal(t, "1s crash n0\n2s upgrade n0 to v2\n4s recover n0\n", plan.String())
}

func TestHostLogPrefersNamesToNumbers(t *testing.T) {
	v, err := ParseHostLog("node,from,to\nn1,1s,2s\ndb,3s,4s\n", 2, []string{"n1", "db"}, sheet.Zero{})
	require.NoError(t, err)
	require.Equal(t, Intervals{{0, sec, 2 * sec}, {1, 3 * sec, 4 * sec}}, v)
}

func TestARollingUpgradeEndsNoCrash(t *testing.T) {
	const s = time.Second
	a := Agenda{Nodes: 2, Faults: []Spec{
		{Kind: "crash", Nodes: []sim.NodeID{1}, At: new(sim.Time(2 * s)), For: new(5 * s)},
		{Kind: "upgrade", Degree: Degree{Version: "v2"}, Nodes: []sim.NodeID{0, 1}, At: new(sim.Time(s)), Stagger: 2 * s},
	}}
	plan, err := a.Draw(1)
	require.NoError(t, err)
	require.Equal(t, 5*s, plan.Down(1, 60*sec))
}
