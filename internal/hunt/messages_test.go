package hunt

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/scenario"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// custom returns a scenario whose processes are created by start. Its invariant is that no process is broken.
func custom(t *testing.T, start func() sim.Process, rest string) *scenario.Scenario {
	t.Helper()
	build := func(_ struct{}, nodes int) (declare.Instance, error) {
		return declare.Instance{
			New: func(sim.NodeID) sim.Process { return start() },
			Properties: []sim.Property{{Name: "intact", Check: func(v sim.View) error {
				for id := range sim.NodeID(nodes) {
					if p, ok := v.Process(id).(interface{ Broken() bool }); ok && p.Broken() {
						return errors.New("broken")
					}
				}
				return nil
			}}},
		}, nil
	}
	c, err := scenario.NewCatalog([]declare.Protocol{declare.Of(struct{}{}, build, declare.Protocol{Name: "custom"})}, nil)
	require.NoError(t, err)
	s, err := c.Read("custom.yaml", []byte("protocol: custom\n"+rest))
	require.NoError(t, err)
	return s
}

func shrunkOf(t *testing.T, h Hunt) *Shrunk {
	t.Helper()
	s, err := Shrinker{Execution: scenario.Execution{Record: true}}.Shrink(hunted(t, h))
	require.NoError(t, err)
	return s
}

type (
	StartView struct{ View int }
	Chatter   struct{}
)

// viewer is a two-node process. Node 0 sends a message every millisecond, and node 1 breaks if its view goes backward.
// Messages 9 and 12 start views, and the order of the others does not matter.
type viewer struct {
	sent, view int
	broken     bool
}

func (p *viewer) Broken() bool { return p.broken }

func (p *viewer) Init(env *sim.Env) {
	if env.ID() == 0 {
		env.After(time.Millisecond, nil)
	}
}

func (p *viewer) Timeout(env *sim.Env, _ any) {
	if p.sent++; p.sent == 9 || p.sent == 12 {
		env.Send(1, StartView{p.sent})
	} else {
		env.Send(1, Chatter{})
	}
	p.Init(env)
}

func (p *viewer) Receive(_ *sim.Env, _ sim.NodeID, m sim.Message) {
	if m, ok := m.(StartView); ok {
		p.broken, p.view = m.View < p.view, m.View
	}
}

func TestSummaryNamesTheOvertakingThatMatters(t *testing.T) {
	for name, network := range map[string]string{
		"random latency":   "{latency: 'uniform(1ms, 20ms)'}",
		"delayed messages": "{latency: 1ms, reorder: {share: 0.3, by: 15ms}}",
	} {
		t.Run(name, func(t *testing.T) {
			summary := shrunkOf(t, Hunt{Scenario: custom(t, func() sim.Process { return &viewer{} }, "nodes: 2\nduration: 100ms\nnetwork: "+network), Last: 100}).Story()
			require.Contains(t, summary, "StartView{View:12} from n0 to n1 overtakes the earlier StartView{View:9}")
			require.Equal(t, 1, strings.Count(summary, "overtakes"), summary)
		})
	}
}

// counter sends as viewer does, and node 1 breaks when it has missed 30 messages.
type counter struct{ sent, got, newest int }

type Numbered struct{ N int }

func (p *counter) Broken() bool { return p.newest-p.got >= 30 }

func (p *counter) Init(env *sim.Env) {
	if env.ID() == 0 {
		env.After(time.Millisecond, nil)
	}
}

func (p *counter) Timeout(env *sim.Env, _ any) {
	p.sent++
	env.Send(1, Numbered{p.sent})
	p.Init(env)
}

func (p *counter) Receive(_ *sim.Env, _ sim.NodeID, m sim.Message) {
	p.got, p.newest = p.got+1, m.(Numbered).N
}

func TestSummaryNamesTheLastOfManyMessageFaults(t *testing.T) {
	d := hunted(t, Hunt{Scenario: custom(t, func() sim.Process { return &counter{} }, "nodes: 2\nduration: 200ms\nnetwork: {latency: 100us, loss: 0.5}"), Last: 1})
	s, err := Shrinker{Most: ShrinkRuns - 1, Execution: scenario.Execution{Record: true}}.Shrink(d) // restaging would replace the losses with one fault
	require.NoError(t, err)
	lines := s.Lines()
	require.Equal(t, "steps:", lines[fewMessageFaults+2])
	require.Regexp(t, `Numbered\{N:\d+\} from n0 to n1 is lost`, lines[1])
	require.Contains(t, lines[fewMessageFaults+1], fmt.Sprintf("the repro has %d other faults", 30-fewMessageFaults))
}

// veteran breaks if it restarts after it has stored a mark, which it does 700 ms into the run.
type veteran struct{ broken bool }

func (p *veteran) Broken() bool { return p.broken }

func (p *veteran) Init(env *sim.Env) {
	_, p.broken = env.Recall("mark")
	env.After(700*time.Millisecond-time.Duration(env.Now()), nil)
}
func (p *veteran) Timeout(env *sim.Env, _ any)               { env.Persist("mark", true) }
func (p *veteran) Receive(*sim.Env, sim.NodeID, sim.Message) {}

func TestFaultsMoveAsEarlyAsTheyCan(t *testing.T) {
	for _, down := range []string{"'uniform(5s, 9s)'", "5s"} {
		s := custom(t, func() sim.Process { return &veteran{} }, "nodes: 1\nduration: 100s\nfaults: [{kind: crash, up: 'uniform(30s, 60s)', down: "+down+"}]")
		faults := shrunkOf(t, Hunt{Scenario: s, Last: 1}).faults()
		require.Len(t, faults, 2)
		require.GreaterOrEqual(t, faults[0].Time, sim.Time(700*time.Millisecond))
		require.Less(t, faults[0].Time, sim.Time(770*time.Millisecond))
		if down == "5s" {
			require.Equal(t, 5*time.Second, faults[1].Time.Sub(faults[0].Time), "a fixed downtime stays")
		} else {
			require.Less(t, faults[1].Time, sim.Time(850*time.Millisecond))
		}
	}
}

// promiser tells node 1 every second what it is about to store. The write takes 10 µs, so a crash at a random time loses a
// promised value about once in 100,000 crashes.
type promiser struct {
	heard  int
	broken bool
}

type Recovered struct{ Stored int }

func (p *promiser) Broken() bool { return p.broken }

func (p *promiser) Init(env *sim.Env) {
	if env.ID() == 0 {
		stored, _ := env.Recall("n")
		p.heard, _ = stored.(int)
		env.Send(1, Recovered{p.heard})
		env.After(time.Second, nil)
	}
}

func (p *promiser) Timeout(env *sim.Env, _ any) {
	p.heard++
	env.Send(1, Numbered{p.heard})
	env.Persist("n", p.heard)
	env.After(time.Second, nil)
}

func (p *promiser) Receive(_ *sim.Env, _ sim.NodeID, m sim.Message) {
	switch m := m.(type) {
	case Numbered:
		p.heard = m.N
	case Recovered:
		p.broken = m.Stored < p.heard
	}
}

func TestSwarmAimsCrashesAtNarrowWindows(t *testing.T) {
	const rest = "nodes: 2\nduration: 30s\ndisk: {latency: 10us}\nfaults: [{kind: crash, up: 'exponential(mean=9s)', down: %s}]"
	start := func() sim.Process { return &promiser{} }
	s := custom(t, start, fmt.Sprintf(rest, "'exponential(mean=1s)'"))
	require.Empty(t, hunted(t, Hunt{Scenario: s, Last: 200}).Failures, "random crashes miss the window")

	s, err := s.With("faults[0].up=exponential(mean=9s)") // so that the swarm adds no crashes inside handlers
	require.NoError(t, err)
	found := hunted(t, Hunt{Scenario: s, Last: 200, Swarm: true, KeepGoing: true})
	found.Failures = slices.DeleteFunc(found.Failures, func(f Failure) bool { // the adversary can also cut the handler
		return settingsOf(*found.failures.runs[f.Seed].trial).Attacked()
	})
	small, err := Shrinker{}.Shrink(found)
	require.NoError(t, err)
	require.Equal(t, 1, small.Left)
	require.Regexp(t, `^1(\.00000\d+)?s crash n0$`, small.Faults()[0], "the first window, as a plain crash")

	fixed := custom(t, start, fmt.Sprintf(rest, "1s"))
	fixed, err = fixed.With("faults[0].up=exponential(mean=9s)")
	require.NoError(t, err)
	require.Empty(t, hunted(t, Hunt{Scenario: fixed, Last: 200, Swarm: true}).Failures, "a fixed downtime rules out quick restarts")
}
