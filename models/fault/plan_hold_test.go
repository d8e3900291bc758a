package fault

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

func TestAnyMessageTypeRoundTrips(t *testing.T) {
	types := []string{"", "Prepare", "leader", "n1", "as", "type", "sent", "all", "for", "until", "1s", "Größe",
		"Msg[int]", "a  b", `"`, "#", "{", "x: heal", "\n", "\xff"}
	for _, messageType := range types {
		for _, name := range []string{"", "h1", "as", "type"} {
			for _, action := range []sim.Action{
				sim.Hold{Name: name, Type: messageType},
				sim.Hold{Name: name, Type: messageType, From: []sim.NodeID{1}, OneWay: true, For: 1500 * time.Millisecond},
				sim.Block{Name: name, Type: messageType, From: []sim.NodeID{0}, To: []sim.NodeID{1, 2}},
			} {
				plan := Plan{{Time: sec, Action: action}}
				require.NoError(t, plan.Validate(3))
				parsed, err := ParsePlan(plan.String())
				require.NoError(t, err, plan)
				require.Equal(t, plan, parsed)
			}
		}
	}
}

func TestHoldByRole(t *testing.T) {
	entry, err := ParseLine("1s hold {leader} -/> all type leader sent within 1s as h for 5s")
	require.NoError(t, err)
	byRole := entry.Action.(ByRole)
	require.Equal(t, []string{"leader"}, byRole.Roles(), "the type is not a role")
	require.Equal(t, 5*time.Second, byRole.For)
	want := sim.Hold{Name: "h", Type: "leader", From: []sim.NodeID{2}, OneWay: true, For: time.Second}
	parsed, _ := byRole.parse()
	require.Equal(t, want, parsed.withHolders([]sim.NodeID{2}))
}

func TestBadHoldsAndBlocks(t *testing.T) {
	for line, want := range map[string]string{
		"1s hold all type":            "want a message type, such as Prepare",
		`1s hold all type "open`:      "want a text in quotes",
		"1s hold all sent within -1s": "want a duration",
		"1s block all sent within 1s": "want the end of the line",
	} {
		_, err := ParseLine(line)
		require.ErrorContains(t, err, want, line)
	}
	err := Plan{{Action: sim.Hold{For: -1}}, {Action: sim.Block{To: []sim.NodeID{3}}}}.Validate(3)
	require.ErrorContains(t, err, "Plan[0].Action.For is -1ns")
	require.ErrorContains(t, err, "Plan[1].Action.To[0] is n3")
}

func TestHoldsAndBlocksMakeNoNodeFaulty(t *testing.T) {
	plan := Plan{{Action: sim.Hold{From: []sim.NodeID{0}}}, {Action: sim.Block{To: []sim.NodeID{1}}}}
	require.Empty(t, plan.Troubles(3, sec, AnyTrouble))
}
