package hunt

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/scenario"
	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/tier"
	"lightcone/internal/testkit/watchdog"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// limitedFaults is a random choice of the faults that a scenario lists, and of their limits.
type limitedFaults struct {
	crashes, pauses, partitions, losses, delays bool
	hasBudget, keepsFirstUp                     bool
}

const (
	longestDown  = 90 * time.Millisecond
	longestDelay = 60 * time.Millisecond
	budgetFrom   = sim.Time(200 * time.Millisecond)
	budgetHealed = sim.Time(2500 * time.Millisecond)
)

func randomLimits(seed uint64) limitedFaults {
	r := sim.NewRand(seed)
	l := limitedFaults{
		crashes:      r.Bool(0.6),
		pauses:       r.Bool(0.3),
		partitions:   r.Bool(0.25),
		losses:       r.Bool(0.25),
		delays:       r.Bool(0.4),
		hasBudget:    r.Bool(0.5),
		keepsFirstUp: r.Bool(0.5),
	}
	l.crashes = l.crashes || !l.pauses && !l.partitions
	return l
}

func (l limitedFaults) scenario(t *testing.T) *scenario.Scenario {
	var faults, network []string
	add := func(list *[]string, isOn bool, text string) {
		if isOn {
			*list = append(*list, text)
		}
	}
	recurring := fmt.Sprintf(`up: "exponential(mean=300ms)", down: "uniform(40ms, %v)"`, longestDown)
	targets := ""
	if l.keepsFirstUp {
		targets = ", nodes: [1, 2]"
	}
	add(&faults, l.crashes, "{kind: crash, "+recurring+targets+"}")
	add(&faults, l.pauses, "{kind: pause, "+recurring+"}")
	add(&faults, l.partitions, "{kind: partition, "+recurring+"}")
	add(&network, true, `latency: "uniform(1ms, 2ms)"`)
	add(&network, l.losses, "loss: 5%")
	add(&network, l.delays, fmt.Sprintf(`reorder: {share: 5%%, by: "uniform(1ms, %v)"}`, longestDelay))
	text := fmt.Sprintf("protocol: watchdog\nnodes: 3\nduration: 3s\nnetwork: {%s}\nfaults: [%s]\n", strings.Join(network, ", "), strings.Join(faults, ", "))
	if l.hasBudget {
		text += fmt.Sprintf("budget: {f: 1, from: %v, healed: %v}\n", budgetFrom, budgetHealed)
	}

	build := func(struct{}, int) (declare.Instance, error) {
		return declare.Instance{New: watchdog.New, Properties: []sim.Property{watchdog.Property()}}, nil
	}
	c, err := scenario.NewCatalog([]declare.Protocol{declare.Of(struct{}{}, build, declare.Protocol{Name: "watchdog"})}, nil)
	require.NoError(t, err)
	s, err := c.Read("watchdog.yaml", []byte(text))
	require.NoError(t, err)
	return s
}

// requireKept checks the faults of a run.
func (l limitedFaults) requireKept(t *testing.T, o *scenario.Outcome, isSwarm bool) {
	mayOutlast := l.losses || isSwarm // losses may add up to a partition of any length, and the adversary chooses its own lengths
	outages := watchdog.Outages(o.Plan.Happened(), o.Result.Now)
	for _, outage := range outages {
		length := outage.To.Sub(outage.From)
		switch fault := outage.Fault.(type) {
		case sim.Crash:
			require.True(t, l.crashes && (fault.Node > 0 || !l.keepsFirstUp), fault)
			require.LessOrEqual(t, length, longestDown, fault)
		case sim.CrashDuring:
			require.True(t, l.crashes && (fault.Node > 0 || !l.keepsFirstUp), fault)
		case sim.Pause:
			require.True(t, l.pauses, fault)
			require.LessOrEqual(t, length, longestDown, fault)
		case sim.Cut:
			require.True(t, l.partitions, fault)
			require.True(t, length <= longestDown || mayOutlast, fault)
		case sim.Block:
			require.True(t, l.losses || l.partitions, fault)
			require.True(t, length <= longestDown || mayOutlast, fault)
		case sim.Hold:
			require.True(t, l.delays, fault)
			require.LessOrEqual(t, length, longestDelay, fault)
		case sim.Heal, sim.Recover, sim.Resume:
			continue
		default:
			require.Failf(t, "the scenario has no such fault", "%v", fault)
		}
		if l.hasBudget {
			require.GreaterOrEqual(t, outage.From, budgetFrom, outage.Fault)
			require.LessOrEqual(t, outage.To, budgetHealed, outage.Fault)
		}
	}
	if l.hasBudget {
		require.LessOrEqual(t, watchdog.MostDown(outages), 1)
	}
}

func TestMinimizedRunsKeepToTheirScenarios(t *testing.T) {
	long.Only(t, "minimizes failures that stay large")
	for i := range tier.Size(0, 6, 60) {
		limits := randomLimits(uint64(i + tier.Offset()))
		t.Run(fmt.Sprintf("%+v", limits), func(t *testing.T) {
			d := hunted(t, Hunt{Scenario: limits.scenario(t), Last: 200, Swarm: i%2 == 0})
			require.NotEmpty(t, d.Failures)
			shrunk, err := Shrinker{}.Shrink(d)
			require.NoError(t, err)
			limits.requireKept(t, shrunk.Outcome, i%2 == 0)
		})
	}
}
