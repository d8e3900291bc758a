package recovery

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/meter"
	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/tier"
	"lightcone/protocols/kv"
	"lightcone/sim"
	"lightcone/sim/measure"
)

// A starter is the scenario that a store's name stands for, on one network.
type starter struct {
	store
	network string
}

// forEachStarter runs a subtest for each store on a LAN and on a WAN.
func forEachStarter(t *testing.T, test func(*testing.T, starter)) {
	long.Only(t, "it runs each starter many times")
	for _, st := range stores() {
		for _, network := range []string{"lan", "wan"} {
			t.Run(st.name+"/"+network, func(t *testing.T) { test(t, starter{st, network}) })
		}
	}
}

// seeds returns n seeds, which make soak varies.
func seeds(n int) (list []uint64) {
	for i := range n {
		list = append(list, uint64(1+tier.Offset()+i))
	}
	return list
}

func (s starter) plan(t *testing.T, seed uint64, sets ...string) *scenario.Plan {
	t.Helper()
	c, err := catalog()
	require.NoError(t, err)
	read, _, err := c.StartersFirst().Open(s.name, append([]string{"network=" + s.network}, sets...)...)
	require.NoError(t, err)
	plan, err := read.Plan(seed)
	require.NoError(t, err)
	return plan
}

// command returns the command line that repeats a run.
func (s starter) command(seed uint64, sets ...string) string {
	words := []string{fmt.Sprintf("lightcone run --protocol %s --network %s --seed %d", s.name, s.network, seed)}
	for _, set := range sets {
		words = append(words, "--set '"+set+"'")
	}
	return strings.Join(words, " ")
}

func execute(t *testing.T, plan *scenario.Plan, observers ...sim.Observer) *scenario.Outcome {
	t.Helper()
	plan.Config.Observers = append(plan.Config.Observers, observers...)
	o, err := plan.Execute(scenario.Execution{Lean: true})
	require.NoError(t, err)
	return o
}

// metric returns a metric of a run, or NaN.
func metric(o *scenario.Outcome, name string) float64 {
	i := slices.IndexFunc(o.Measures, func(m result.Measure) bool { return m.Name == name })
	if i < 0 {
		return math.NaN()
	}
	return o.Measures[i].Value
}

func TestStarterMeasuresASteadyState(t *testing.T) {
	// The sampling error of a starter's 99th percentile is a few percent. That of a share is below one point.
	within := tolerance{share: 0.15, slack: 0.02}
	forEachStarter(t, func(t *testing.T, s starter) {
		for _, seed := range seeds(tier.Size(0, 1, 2)) {
			leading := execute(t, s.plan(t, seed)).Overview().Metrics
			require.NotEmpty(t, leading)
			for _, set := range []string{"duration=30s", "duration=3m", "warm-up=20s"} {
				other := execute(t, s.plan(t, seed, set))
				for _, m := range leading {
					if m.Kind == measure.KindCount {
						continue // a total, such as the committed entries, grows with the measured time
					}
					delta := within.share*m.Value + within.slack
					assert.InDelta(t, m.Value, metric(other, m.Name), delta, "%s in %s", m.Name, s.command(seed, set))
				}
			}
		}
	})
}

// coordinators is an observer that collects the servers which sent a successful response.
type coordinators map[sim.NodeID]bool

func (c coordinators) Wants(k sim.Kind) bool { return k == sim.Send }

func (c coordinators) Observe(e *sim.Event) {
	if reply, ok := e.Value.(kv.Reply); ok && reply.Status == kv.OK {
		c[e.From] = true
	}
}

func TestStarterWithoutALeaderSpreadsItsClients(t *testing.T) {
	const brief = "duration=5s"
	forEachStarter(t, func(t *testing.T, s starter) {
		for _, seed := range seeds(30) {
			plan := s.plan(t, seed, brief)
			declaration := plan.Scenario.Declaration()
			if declaration.LeadingRole() != "" {
				return
			}
			used := coordinators{}
			execute(t, plan, used)
			replicas := plan.Scenario.NodeCount() - len(plan.Instance.Helpers)
			assert.Len(t, used, min(replicas, plan.Scenario.Clients.Count), s.command(seed, brief))
		}
	})
}

func TestStarterIsNoMoreAvailableThanItsClientsSee(t *testing.T) {
	// The failure takes about half of the run, so a stall that is missed makes a difference of 40 points or more.
	const allowed = 0.15
	during := period{10 * time.Second, 25 * time.Second} // on a WAN, the clients start after several seconds
	duration := "duration=" + (during.end + during.start).String()
	forEachStarter(t, func(t *testing.T, s starter) {
		seed := seeds(1)[0]
		calm := s.plan(t, seed, "duration="+during.start.String())
		m := newMembers(calm.Scenario.NodeCount(), during.start)
		execute(t, calm, m)
		// The clients' deadline depends on the network.
		step := 2 * time.Duration(s.plan(t, seed).Scenario.Clients.Deadline)

		for _, kind := range grayKinds() {
			for _, target := range tier.Size(nil, []target{onAll}, targets()) {
				if target == onFollower && m.servers == 1 {
					continue
				}
				g := grayFailure{kind, target, step}
				sets := []string{duration, "faults=" + string(text([]keys{g.fault(s.hit(m, target), during)}))}
				for key, value := range g.hardware("parallel") {
					sets = append(sets, key+"="+string(text(value)))
				}
				slices.Sort(sets)
				o := execute(t, s.plan(t, seed, sets...))
				if scenario.Failed(o.Verdict()) && g.breaks(o.Plan.Instance.Assumes, 0) {
					continue // the violation has ended the run before the clients could give up
				}
				got := min(metric(o, meter.ReadsName), metric(o, meter.WritesName))
				assert.LessOrEqual(t, metric(o, result.ByTimeName), got+allowed, s.command(seed, sets...))
			}
		}
	})
}
