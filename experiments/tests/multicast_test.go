package tests

import (
	"encoding/json"
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/experiments/scenario"
	"lightcone/internal/exercise/given/answer"
	"lightcone/sim"
)

// textbookMember orders multicasts by the rule of Birman, Schiper and Stephenson. It shares no code with the protocol.
type textbookMember struct {
	vector   []int
	inFlight []textbookMulticast
	holdBack []textbookMulticast
}

type textbookMulticast struct {
	name   string
	sender int
	vector []int
}

func (p *textbookMember) canDeliver(m textbookMulticast) bool {
	for k := range m.vector {
		if k != m.sender && m.vector[k] > p.vector[k] {
			return false
		}
	}
	return m.vector[m.sender] == p.vector[m.sender]+1
}

func (p *textbookMember) receive(m textbookMulticast) (outcome string) {
	p.holdBack = append(p.holdBack, m)
	if !p.canDeliver(m) {
		return "holds " + m.name
	}
	outcome = "delivers"
	for {
		i := slices.IndexFunc(p.holdBack, p.canDeliver)
		if i < 0 {
			return outcome
		}
		outcome += " " + p.holdBack[i].name
		p.vector[p.holdBack[i].sender]++
		p.holdBack = slices.Delete(p.holdBack, i, i+1)
	}
}

// randomMulticasts returns an execution, with the vector and the outcome of each event. Messages arrive in any order, and
// some never do.
func randomMulticasts(seed uint64, nodes int) (execution map[string][]string, want map[string][]string) {
	random := sim.NewRand(seed)
	members := make([]textbookMember, nodes)
	for i := range members {
		members[i].vector = make([]int, nodes)
	}
	events := make([]string, nodes)
	messages := []string{}
	want = map[string][]string{}
	happen := func(node int, maySend bool) {
		p := &members[node]
		name := fmt.Sprint("e", len(want))
		outcome := ""
		if len(p.inFlight) > 0 && random.Bool(0.8) {
			i := random.IntN(len(p.inFlight))
			messages = append(messages, p.inFlight[i].name+" -> "+name)
			outcome = p.receive(p.inFlight[i])
			p.inFlight = slices.Delete(p.inFlight, i, i+1)
		}
		if maySend && random.Bool(0.4) {
			p.vector[node]++
			for to := range members {
				if to == (node+1)%nodes || to != node && random.Bool(0.95) {
					members[to].inFlight = append(members[to].inFlight, textbookMulticast{name, node, slices.Clone(p.vector)})
				}
			}
		}
		events[node] += " " + name
		want[name] = []string{fmt.Sprint(p.vector), outcome}
	}
	for range 16 {
		happen(random.IntN(nodes), true)
	}
	for node := range members {
		for len(members[node].inFlight) > 0 {
			happen(node, false)
		}
	}
	return map[string][]string{"events": events, "messages": messages}, want
}

// wrongMulticasts counts the random executions whose answer differs from the textbook's.
func wrongMulticasts(t *testing.T, executions uint64, bug string) (wrong int) {
	catalog := experiments.Catalog()
	for seed := range executions {
		nodes := 2 + int(seed%4)
		execution, want := randomMulticasts(seed, nodes)
		params, err := json.Marshal(map[string]any{"execution": execution, "bug": bug})
		require.NoError(t, err)
		// The check of causal order would end a run with a bug, and the comparison must find that bug by itself.
		source := fmt.Sprintf("{protocol: causal-broadcast, nodes: %d, duration: 10s, checks: [integrity], params: %s}", nodes, params)
		s, err := catalog.Read("s.yaml", []byte(source))
		require.NoError(t, err)
		plan, err := s.Plan(1)
		require.NoError(t, err)
		o, err := plan.Execute(scenario.Execution{Record: true})
		require.NoError(t, err)

		rows := answer.Of(o.Trace, s.Params, nil).Rows
		require.Len(t, rows, len(want), source)
		if i := slices.IndexFunc(rows, func(row []string) bool { return !slices.Equal(row[3:], want[row[0]]) }); i >= 0 {
			t.Logf("bug %q, seed %d: got %q, want %q", bug, seed, rows[i], want[rows[i][0]])
			wrong++
		}
	}
	return wrong
}

func TestGivenMulticastsFollowTheTextbookRule(t *testing.T) {
	require.Zero(t, wrongMulticasts(t, 200, ""))
}

func TestGivenMulticastsShowPlantedBugs(t *testing.T) {
	for _, bug := range []string{"only-fifo", "one-ahead", "one-queue-retried"} {
		require.Positive(t, wrongMulticasts(t, 20, bug), bug)
	}
}
