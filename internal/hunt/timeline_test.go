package hunt

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/scenario"
	"lightcone/models/fault"
	"lightcone/sim"
	"lightcone/sim/trace"
)

// diarist notes each of its starts, and breaks at the second one. It sends nothing, so no node knows of another.
type diarist struct{ starts int }

func (p *diarist) Broken() bool { return p.starts > 1 }

func (p *diarist) Init(env *sim.Env) {
	stored, _ := env.Recall("starts")
	p.starts, _ = stored.(int)
	p.starts++
	env.Persist("starts", p.starts)
	env.Note(fmt.Sprint("start ", p.starts))
	for i := range 100 {
		env.After(time.Duration(i+1)*time.Millisecond, i)
	}
}

func (p *diarist) Timeout(env *sim.Env, tag any) {
	env.Note("entry " + strings.Repeat("x", tag.(int)))
}

func (p *diarist) Receive(*sim.Env, sim.NodeID, sim.Message) {}

func TestSummaryHasFaultsAndNotes(t *testing.T) {
	const rest = "nodes: 2\nduration: 1s\nfaults: [{kind: crash, node: 1, at: 200ms, for: 100ms}]"
	s := shrunkOf(t, Hunt{Scenario: custom(t, func() sim.Process { return &diarist{} }, rest), Last: 1})
	summary := s.Story()
	require.Regexp(t, `(?s)200ms +n1 crashes, and restarts at 300ms\n +steps:\n +> 300ms +n1 restarts: start 2; starts 1→2\n$`, summary)
	require.NotContains(t, summary, "entry", "the failure does not depend on the timers")
	require.NotContains(t, summary, "n0", "n0 is not in the causal past")
	require.LessOrEqual(t, strings.Count(summary, "\n"), 25)
	require.Equal(t, []string{"200ms crash n1", "300ms recover n1"}, s.Faults())
}

func TestCriticalEventHasNoInternalTerms(t *testing.T) {
	p, err := custom(t, func() sim.Process { return &diarist{} }, "nodes: 3\nduration: 1s").Plan(1)
	require.NoError(t, err)
	aimed := fault.AimedCrash{Nodes: []sim.NodeID{0, 1, 2}, Window: fault.UnsyncedSend, Class: 1, Classes: 2, For: time.Second}
	cut := &sim.Cut{Name: "f1", From: []sim.NodeID{0}, To: []sim.NodeID{1, 2}}
	for want, events := range map[string][]trace.Event{
		"n1 crashes": {{Kind: sim.Custom, Node: 1, Text: aimed.String() + ": crash n1"}, {Kind: sim.Crashed, Node: 1}},
		"n0 starts":  {{Kind: sim.Init}, {Kind: sim.Held, Node: sim.Nobody, To: 1, Text: "f1"}},
		"the network releases the messages that it held back": {
			{Kind: sim.Custom, Node: sim.Nobody, Text: "heal f1", Impairment: &sim.Impairment{Type: sim.Holding, Healed: true}},
			{Kind: sim.Released, Node: sim.Nobody, To: 1},
		},
		"a partition separates n0 from n1 and n2": {{Kind: sim.CutMade, Node: sim.Nobody, Text: "f1", Cut: cut}},
	} {
		require.Equal(t, want, describeMoment(&scenario.Outcome{Plan: p, Trace: &trace.Trace{Events: events}}, 0))
	}
}
