package hunt

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/testkit/scenariotest"
	"lightcone/protocols/declare"
	"lightcone/sim"
	"lightcone/sim/check"
)

// toy is a process whose failures are known in advance. Node 0 acts every 10 ms, in one of these games:
//
//   - ladder: it climbs a rung with probability 1/6, or else stops for good; reaching the eighth rung is the failure;
//   - fuse: at 50 ms it becomes doomed with probability 1/100, and the failure shows at 100 ms;
//   - pair: it sends node 1 a number; the failure is that node 1 has restarted and receives the same number twice.
type toy struct {
	game           string
	ticks, rung    int
	last           sim.Message
	doomed, broken bool
}

func (p *toy) Init(env *sim.Env) {
	if env.ID() == 0 {
		env.After(10*time.Millisecond, nil)
	}
}

func (p *toy) Timeout(env *sim.Env, _ any) {
	switch p.ticks++; p.game {
	case "ladder":
		if env.Rand().IntN(6) > 0 {
			return
		}
		p.rung++
		p.broken = p.rung == 8
	case "fuse":
		p.doomed = p.doomed || p.ticks == 5 && env.Rand().IntN(100) == 0
		p.broken = p.doomed && p.ticks == 10
	case "pair":
		env.Send(1, env.Now())
	}
	p.Init(env)
}

func (p *toy) Receive(env *sim.Env, _ sim.NodeID, m sim.Message) {
	p.broken, p.last = m == p.last && env.Incarnation() > 0, m
}

func toyScenario(t *testing.T, game, rest string) *scenario.Scenario {
	t.Helper()
	type params struct{}
	build := func(_ params, nodes int) (declare.Instance, error) {
		in := declare.Instance{New: func(sim.NodeID) sim.Process { return &toy{game: game} }}
		in.Properties = []sim.Property{{Name: "stands", Check: func(v sim.View) error {
			for id := range sim.NodeID(nodes) {
				if p, ok := v.Process(id).(*toy); ok && p.broken {
					return errors.New("fell")
				}
			}
			return nil
		}}}
		if game == "ladder" {
			in.State = func(v sim.View) uint64 { return uint64(v.Process(0).(*toy).rung) }
		}
		return in, nil
	}
	c, err := scenario.NewCatalog([]declare.Protocol{declare.Of(params{}, build, declare.Protocol{Name: "toy"})}, nil)
	require.NoError(t, err)
	s, err := c.Read("toy.yaml", []byte("protocol: toy\n"+rest))
	require.NoError(t, err)
	return s
}

func hunted(t *testing.T, h Hunt) *Hunted {
	t.Helper()
	h.First = 1
	d, err := h.Run()
	require.NoError(t, err)
	return d
}

// Only one run in 6^8, or 1.7 million, climbs the ladder by chance.
func TestLearningFindsWhatChanceDoesNot(t *testing.T) {
	s := toyScenario(t, "ladder", "nodes: 1\nduration: 2s")
	learnt := hunted(t, Hunt{Scenario: s, Last: 3000, Swarm: true})
	require.Len(t, learnt.Failures, 1)
	require.Empty(t, learnt.Worth())
	blind := hunted(t, Hunt{Scenario: s, Last: 3000, Swarm: true, Blind: true})
	require.Empty(t, blind.Failures)
	require.LessOrEqual(t, blind.Distinct, 8*3, "a run is its rung and its duration")
	require.Contains(t, blind.Worth(), fmt.Sprintf("no failure in %d distinct, independent runs", blind.Distinct))
	varied := toyScenario(t, "pair", "nodes: 2\nduration: 1s\nnetwork: {latency: 'uniform(1ms, 5ms)'}")
	short := hunted(t, Hunt{Scenario: varied, Last: generation + 22, Swarm: true})
	require.Positive(t, short.Novelty.Near)
	independent := short.Total() - short.Novelty.Near
	require.Contains(t, short.Worth(), fmt.Sprintf("%d distinct, independent runs: at most %.3g %%", independent, 300/float64(independent)))
}

const pair = `nodes: 5
duration: 20s
network: {loss: 0.1, duplicate: 0.01}
faults:
- {kind: crash, up: exponential(mean=3s), down: exponential(mean=20ms)}
- {kind: partition, up: exponential(mean=300ms), down: exponential(mean=100ms)}
`

func TestShrinkerLeavesWhatIsNeeded(t *testing.T) {
	d := hunted(t, Hunt{Scenario: toyScenario(t, "pair", pair), Last: 20})
	s, err := Shrinker{}.Shrink(d)
	require.NoError(t, err)
	require.Greater(t, s.Before.Faults+s.Before.Mishaps, 10)
	require.Regexp(t, `^toy, seed 1: violation: stands.*\n  with nodes=3\n  needs:\n +\S+ +n1 crashes, and restarts at \S+\n +\S+ +Local n0->n1#\d+ arrives after 1ms, and again after 1ms\n$`, s.Story())
	require.Less(t, s.After.Seconds, s.Before.Seconds)

	for _, most := range []int{1, 7, 40} {
		s, err = Shrinker{Most: most}.Shrink(d)
		require.NoError(t, err)
		require.LessOrEqual(t, s.Runs, most)
		require.Equal(t, sim.Violation, s.Outcome.Verdict())
	}
}

func TestWhyNamesTheMoment(t *testing.T) {
	h := Shrinker{Execution: scenario.Execution{Record: true}}
	s, err := h.Shrink(hunted(t, Hunt{Scenario: toyScenario(t, "fuse", "nodes: 2\nduration: 1s"), Last: 1000}))
	require.NoError(t, err)
	why, err := h.Why(s)
	require.NoError(t, err)
	require.Regexp(t, "^Critical event at 50ms: n0's timer.*\n  Reruns from here fail 20 times in 20, .*; from 50ms on, at least half do$", why.Says)
	for _, o := range why.Odds {
		if o.Seconds < 0.05 {
			require.LessOrEqual(t, o.Failed, 2)
		} else {
			require.Equal(t, o.Branches, o.Failed)
		}
	}
	past := s.Outcome.Files[slices.IndexFunc(s.Outcome.Files, func(f result.File) bool { return f.Name == "past.txt" })]
	require.Contains(t, string(past.Data), "n0 starts")
	require.NotContains(t, string(past.Data), "n1", "which has said nothing")
}

func TestSwarmIsTheSameOnAnyCores(t *testing.T) {
	all := func(workers int) string {
		d := hunted(t, Hunt{Scenario: toyScenario(t, "pair", pair), Last: 3 * generation, Swarm: true, KeepGoing: true, Workers: workers})
		h := Shrinker{Workers: workers, Execution: scenario.Execution{Record: true}}
		s, err := h.Shrink(d)
		require.NoError(t, err)
		summary := d.Summary(s, nil)
		summary.Why, err = h.Why(s)
		require.NoError(t, err)
		return string(summary.JSON()) + string(s.Outcome.Repro().JSON())
	}
	require.Equal(t, all(1), all(5))
}

func TestEditsOfAReproAreChecked(t *testing.T) {
	s, err := Shrinker{Most: 1}.Shrink(hunted(t, Hunt{Scenario: toyScenario(t, "pair", pair), Last: 20}))
	require.NoError(t, err)
	r := s.Outcome.Repro()
	r.Edits = &scenario.SavedEdits{Faults: []string{"1s crush n1"}, Until: "soon", Branches: []string{"1s"}, Mishaps: []string{"n0"}, Operations: [][]uint64{{2, 1}}}
	_, err = s.Outcome.Plan.Scenario.Catalog().ReadRepro("r.json", r.JSON())
	for _, path := range strings.Fields("faults[0] until branches[0] mishaps[0] operations[0][1]") {
		require.ErrorContains(t, err, "$.edits."+path+": ")
	}
}

// Three of five servers can stop if an operator has removed two of them.
func TestAnOperatorChangesTheMembers(t *testing.T) {
	const stops = "protocol: raft\nnodes: 5\nduration: 8s\nparams: {pre-vote: true}\nclients: {count: 1, timeout: 50ms, workload: {think: 50ms}}\n" +
		"faults:\n- {kind: stop, nodes: [2, 3, 4], at: 4s}\n"
	answered := func(text string) bool {
		p, err := scenariotest.ScenarioOf(t, text).Plan(1)
		require.NoError(t, err)
		o, err := runner{x: scenario.Execution{Strict: true}}.execute(p)
		require.NoError(t, err)
		require.False(t, scenario.Failed(o.Verdict()))
		return slices.ContainsFunc(o.History, func(op check.Operation) bool { return op.Invoke > 5e9 && op.Outcome == check.OK })
	}
	require.False(t, answered(stops))
	require.True(t, answered(stops+"- {kind: ask, node: leader, operation: remove-server, peers: [3, 4], at: 1s}"))
}

// A budget below the default turns restaging off, so both ways must give the same run.
func TestShrinkSeedIsShrinkWithoutRestaging(t *testing.T) {
	s := toyScenario(t, "pair", pair)
	d := hunted(t, Hunt{Scenario: s, Last: 20})
	h := Shrinker{Most: ShrinkRuns - 1}
	want, err := h.Shrink(d)
	require.NoError(t, err)
	got, err := h.ShrinkSeed(s, d.Failures[0].Seed)
	require.NoError(t, err)
	require.Equal(t, want.Outcome.Repro(), got.Outcome.Repro())

	_, err = h.ShrinkSeed(toyScenario(t, "pair", "nodes: 5\nduration: 1s\n"), 1)
	require.ErrorContains(t, err, "seed 1 passes")
}
