package fault

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/models/dist"
	"lightcone/sim"
)

func TestByRolePrints(t *testing.T) {
	const text = "1s crash leader\n" +
		"1s crash leader after effect 3 for 1s\n" +
		"1s crash leader losing its disk until 20s\n" +
		"2s pause follower for 2s until 1m0s\n" +
		"2s cut c1 {leader n0} | {follower n1 n2} for 1.5s\n" +
		"2s omit sends of n0 to {leader} with 0.5 at most 3 as o1 for 1s\n" +
		"2s slow disk of leader by 10 as d1 for 1s\n" +
		"2s rot leader \"a  b # c\" undetected\n" +
		"3s recover leader\n"
	plan, err := ParsePlan(text)
	require.NoError(t, err)
	require.Equal(t, text, plan.String())
	require.NoError(t, plan.Validate(3))
	require.Equal(t, ByRole{Text: "pause follower", For: 2 * time.Second, Until: 60e9}, plan[3].Action)
	require.Equal(t, []string{"leader", "follower"}, plan[4].Action.(ByRole).Roles())
}

func TestByRoleErrors(t *testing.T) {
	for text, want := range map[string]string{
		"1s crash Leader":          `column 10: got "Leader", want a node, such as n0`,
		"1s crash leader for":      "got the end of the line, want a duration, such as 10ms",
		"1s crash leader for 0s":   "want a duration, such as 10s",
		"1s crash n0 for 1s":       `got "for"`,
		"1s pause n0 until 2s":     `got "until", want the end of the line`,
		"1s crash leader soon":     `got "soon"`,
		"1s crash leader until -1": "want a time since the start",
	} {
		_, err := ParsePlan(text)
		require.ErrorContains(t, err, want, text)
	}
	require.ErrorContains(t, Plan{{Action: ByRole{Text: "crash n0"}}}.Validate(3), `Plan[0].Action.Text is "crash n0", want an action in ParsePlan syntax with a role`)
	require.ErrorContains(t, Plan{{Action: ByRole{Text: "cut c {leader} | {n7}"}}}.Validate(3), "n7, want n0 to")
}

// noble reports the role "duke". Node 2 becomes king at 5 s, and node 1 also becomes king at 15 s.
type noble struct{ role string }

func (p *noble) Init(env *sim.Env) {
	p.role = "duke"
	if at := map[sim.NodeID]time.Duration{2: 5 * time.Second, 1: 15 * time.Second}[env.ID()]; at > 0 && env.Incarnation() == 0 {
		env.After(at, nil)
	}
}
func (p *noble) Receive(*sim.Env, sim.NodeID, sim.Message) {}
func (p *noble) Timeout(*sim.Env, any)                     { p.role = "king" }
func (p *noble) Badge() (role, text string)                { return p.role, "" }

// came runs a plan and returns it as it actually happened.
func came(t *testing.T, plan Plan) string {
	t.Helper()
	hits := &Hits{}
	w, err := sim.New(sim.Config{Nodes: 3, New: func(sim.NodeID) sim.Process { return &noble{} }, Faults: []sim.Fault{plan.Schedule()}, Observers: []sim.Observer{hits}, Until: 60e9})
	require.NoError(t, err)
	require.NoError(t, w.Run().Err)
	return hits.Plan(plan).String()
}

// A Schedule is not validated, so its actions may have any text.
func TestByRoleWithInvalidText(t *testing.T) {
	for _, text := range []string{"", "explode leader", "crash n0", "crash leader now"} {
		w, err := sim.New(sim.Config{Nodes: 3, New: func(sim.NodeID) sim.Process { return &noble{} }, Until: 60e9,
			Faults: []sim.Fault{sim.Schedule{{Time: 1, Action: ByRole{Text: text}}}}})
		require.NoError(t, err)
		for w.Step() {
		}
		require.ErrorContains(t, w.Err(), `ByRole.Text is "`+text+`", want an action`)
	}
}

func TestByRoleHits(t *testing.T) {
	for text, want := range map[string]string{
		"10s crash king for 3s":                    "10s crash n2\n13s recover n2\n",
		"20s crash king for 3s":                    "20s crash n1\n23s recover n1\n", // the most recent holder of the role
		"1s crash king for 3s\n2s pause n0":        "2s pause n0\n5s crash n2\n8s recover n2\n",
		"1s crash king for 3s until 4s":            "",
		"1s crash king for 3s until 6s":            "5s crash n2\n6s recover n2\n",
		"10s crash king\n12s recover king":         "10s crash n2\n12s recover n2\n",
		"10s recover king\n10s resume king":        "",
		"20s pause king for 9s\n21s pause king":    "20s pause n1\n21s pause n2\n29s resume n1\n",
		"20s cut c {king king n0} | {n0 n1 n2}":    "20s cut c {n1 n2 n0} | {}\n",
		"10s cut c {king} -/> {n0 n1 n2} for 1s":   "10s cut c {n2} -/> {n0 n1}\n11s heal c\n",
		"10s cut c {n0 n1 n2} -/> {king} for 1s":   "10s cut c {n0 n1} -/> {n2}\n11s heal c\n", // deafened
		"20s cut c {n0 king} | {n1 n2 king}":       "20s cut c {n0 n1} | {n2}\n",
		"10s disturb {king} | all losing 1 for 1s": "10s disturb {n2} | all losing 1\n11s heal\n",
		"10s crash queen":                          "",
	} {
		plan, err := ParsePlan(text)
		require.NoError(t, err)
		require.Equal(t, want, came(t, plan), text)
	}
}

// The budget holds whichever node has the role. A role-targeted fault counts as one more faulty node, and cannot wait
// into a period reserved for another fault.
func TestByRoleWithinABudget(t *testing.T) {
	plan, err := ParsePlan("1s crash king for 5s\n2s crash n0\n6s crash n1\n7s recover n1\n7s pause king for 1s\n")
	require.NoError(t, err)
	require.Equal(t, "1s crash king for 5s until 6s\n6s crash n1\n7s recover n1\n7s pause king for 1s until 8s\n", plan.Within(3, Budget{F: 1}).String())
	require.Equal(t, plan, plan.Within(3, Budget{}))
	require.Equal(t, plan.Within(3, Budget{F: 1}), plan.Within(3, Budget{F: 1}).Within(3, Budget{F: 1}))
}

func TestCast(t *testing.T) {
	generator := Renewal{Nodes: []sim.NodeID{RoleNode(0)}, Kind: Isolate, Up: dist.Constant{Value: 10e9}, Down: dist.Constant{Value: 2e9}}
	m := Model{Laws: []Law{Cast{Roles: []string{"king"}, Law: generator}}, Until: 23e9}
	plan, err := m.Draw(1, 3)
	require.NoError(t, err)
	require.Equal(t, "10s cut isolate.king.1 {king} | {n0 n1 n2} for 2s until 23s\n22s cut isolate.king.2 {king} | {n0 n1 n2} until 23s\n", plan.String())
	require.Equal(t, "10s cut isolate.king.1 {n2} | {n0 n1}\n12s heal isolate.king.1\n22s cut isolate.king.2 {n1} | {n0 n2}\n23s heal isolate.king.2\n", came(t, plan))

	hits := &Hits{}
	w, err := sim.New(sim.Config{Nodes: 3, New: func(sim.NodeID) sim.Process { return &noble{} }, Faults: []sim.Fault{m}, Observers: []sim.Observer{hits}, Until: 60e9})
	require.NoError(t, err)
	require.NoError(t, w.Run().Err)
	require.Equal(t, came(t, plan), hits.Plan(plan).String(), "the model as a fault of its own")
	require.ErrorContains(t, Cast{Roles: []string{"King"}}.Validate(3), `Cast.Roles[0] is "King", want a role`)
}
