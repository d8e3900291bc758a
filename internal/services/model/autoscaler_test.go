package services_test

import (
	"fmt"
	"math"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	sv "lightcone/internal/services/model"
	"lightcone/protocols/kv"
	"lightcone/sim"
)

// scaling returns a group under a steady load that keeps the given number of instances busy.
func scaling(instances int, load float64, g sv.Scale) *rig {
	return rigOf(stream{gap: fixed(100 / load)}, sv.Service{Name: "api", Instances: instances, Time: fixed(100), Scale: &g})
}

// sizes lists the changes of a group as "second:size".
func (r ran) sizes() (list []string) {
	for _, m := range r.record.Marks {
		if m.Kind == sv.Scaled {
			list = append(list, fmt.Sprint(int(m.Time/1e9), ":", m.Text[strings.LastIndexByte(m.Text, ' ')+1:]))
		}
	}
	return list
}

// The cases follow the "Algorithm details" and "Default behavior" of Kubernetes' Horizontal Pod Autoscaling page.
func TestKubernetesFollowsItsDocumentation(t *testing.T) {
	for name, c := range map[string]struct {
		instances int
		load      float64
		scale     sv.Scale
		want      []string
	}{
		"twice the target doubles the group":       {4, 3.1, sv.Scale{Target: 0.4}, []string{"15:8"}},
		"half of it halves the group, after 5 m":   {8, 3.1, sv.Scale{}, []string{"300:4"}},
		"9% above is tolerated":                    {10, 10 * 0.8 * 1.09, sv.Scale{}, nil},
		"11% above is not":                         {10, 10 * 0.8 * 1.11, sv.Scale{}, []string{"15:12"}},
		"9% below is tolerated":                    {20, 20 * 0.8 * 0.91, sv.Scale{}, nil},
		"four more, or twice as many":              {1, 0.9, sv.Scale{Target: 0.001}, []string{"15:5", "30:10", "45:20", "60:30"}},
		"the rate is per 15 s":                     {1, 0.9, sv.Scale{Target: 0.001, Every: 5 * time.Second}, []string{"5:5", "20:10", "35:20", "50:30"}},
		"starting instances are not ordered again": {4, 3.1, sv.Scale{Target: 0.4, WarmUp: 100 * time.Second}, []string{"115:8"}},
	} {
		c.scale.Policy, c.scale.Max = sv.Kubernetes, 30
		require.Equal(t, c.want, scaling(c.instances, c.load, c.scale).until(400_000).run(t).sizes(), name)
	}
}

// A missing instance counts as fully used when scaling down, and as idle when scaling up. Retries move its load to the
// others.
func TestKubernetesIsCautiousAboutMissingInstances(t *testing.T) {
	for load, want := range map[float64][]string{
		0.7: {"15:4", "30:2"}, // (0.7 + 1) / 0.5, and then 0.7 / 0.5
		2.4: nil,              // 2.4 / 4 is above the target, but 2.4 / 5 is not
		3.2: {"15:7"},
	} {
		g := scaling(5, load, sv.Scale{Policy: sv.Kubernetes, Max: 30, Target: 0.5, Window: new(time.Duration)})
		g.Users.Call = sv.Call{Timeout: time.Second, Retry: kv.Fixed{Attempts: 2}, Avoid: true}
		require.Equal(t, want, g.at(0, sim.Crash{Node: 0}).until(44_000).run(t).sizes(), load)
	}
}

// A fluid model of the tolerance and the window, under a load that changes at random every minute.
func TestStabilizationMatchesAFluidModel(t *testing.T) {
	const target, every, window, minutes = 0.25, 15, 120, 30
	g := scaling(10, 1, sv.Scale{Max: 20, Target: target, Every: every * time.Second, Tolerance: new(0.1), Window: new(window * time.Second)})
	r, size, recommended := sim.NewRand(3), 10, []int{10}
	var want []string
	for minute := range minutes {
		load := target * (float64(6+r.IntN(8)) + 0.45)
		g.Users.Surges = append(g.Users.Surges, sv.Surge{At: time.Duration(minute) * time.Minute, For: time.Minute, Factor: load})
		for second := 60*minute + every; second <= 60*(minute+1); second += every {
			next := size
			if math.Abs(load/float64(size)/target-1) > 0.1 {
				next = int(math.Ceil(load / target))
			}
			recommended = append(recommended, next)
			for _, earlier := range recommended[max(0, len(recommended)-window/every):] {
				next = max(next, min(earlier, size))
			}
			if next != size {
				size, want = next, append(want, fmt.Sprint(second, ":", next))
			}
		}
	}
	require.Greater(t, len(want), 8)
	require.Equal(t, want, g.until(minutes*60_000+500).run(t).sizes())
}

func TestCPUExcludesWaitingForCalls(t *testing.T) {
	for metric, want := range map[sv.Metric][]string{sv.Utilisation: {"10:7"}, sv.CPU: {"10:2"}} {
		g := scaling(5, 0.8, sv.Scale{Max: 10, Metric: metric, Target: 0.5})
		g.Services[0].Calls = inOrder(sv.Call{To: "db"})
		g.Services = append(g.Services, sv.Service{Name: "db", Workers: 100, Time: fixed(300)})
		require.Equal(t, want, g.until(15_000).run(t).sizes())
	}
}

func TestScaleInRemovesUnhealthyInstancesFirst(t *testing.T) {
	const controller = 5
	for name, change := range map[string]func(*rig){
		"dead":   func(g *rig) { g.at(0, sim.Crash{Node: 0}) },
		"silent": func(g *rig) { g.at(0, sim.Pause{Node: 0}).Services[0].Scale.Every = 5 * time.Second },
		"across a restart": func(g *rig) {
			g.at(0, sim.Crash{Node: 0}).at(12_000, sim.Crash{Node: controller}).at(13_000, sim.Recover{Node: controller})
		},
		"and not added back": func(g *rig) {
			g.at(0, sim.Crash{Node: 0}).Users.Surges = []sv.Surge{{At: 30 * time.Second, For: time.Hour, Factor: 15}}
		},
	} {
		g := scaling(3, 0.1, sv.Scale{Max: 5})
		g.Users.Call.Timeout = time.Minute
		change(g)
		r := g.until(55_000).run(t)
		late := sv.Sum(r.record.Periods[len(r.record.Periods)/5:])
		require.InDelta(t, late.Users.Asked, late.Services[0].Arrived, 1, name)
		require.Zero(t, late.Users.Ended[sv.Crashed], name)
	}
}

// Every attempt times out after it has started, so three attempts triple the work, unless cancellation interrupts it.
// Health checks pass, and change nothing.
func TestKubernetesSeesTheWorkOfRetries(t *testing.T) {
	for cancel, want := range map[bool][]string{false: {"15:6"}, true: {"15:3"}} { // 3 × 0.0475 / 0.025, and half of that
		g := scaling(4, 0.95, sv.Scale{Policy: sv.Kubernetes, Max: 30, Target: 0.025, Window: new(time.Duration)})
		g.Services[0].Workers, g.Services[0].Interruptible, g.Services[0].Health = 20, true, &sv.Health{}
		g.Users.Call = sv.Call{Timeout: 50 * milli, Retry: kv.Fixed{Attempts: 3}, Cancel: cancel}
		require.Equal(t, want, g.until(50_000).run(t).sizes(), cancel)
	}
}

func TestScaleInRemovesAnInstanceThatFailsItsHealthChecks(t *testing.T) {
	g := scaling(3, 0.5, sv.Scale{Policy: sv.Kubernetes, Min: 2, Max: 3, Target: 0.9, Window: new(time.Duration)})
	g.Services[0].Health = &sv.Health{Waiting: 100 * milli}
	r := g.at(0, sim.Slow{Node: 0, Factor: 1000}).until(30_000).run(t)
	require.Equal(t, []string{"15:2"}, r.sizes())
	require.Greater(t, r.record.Loads[0][2].Arrived, 60, "instance 2 stays, and gets nearly half of the 150 requests")
}

// A saturated group at a target of 0.5 doubles with each evaluation, wherever in the interval its new instances join.
func TestNewInstancesAreNotMeasuredBeforeTheyJoin(t *testing.T) {
	for _, warmUp := range []time.Duration{0, 300 * milli, 500 * milli, 900 * milli, 1500 * milli} {
		g := scaling(2, 40, sv.Scale{Max: 16, Target: 0.5, Every: time.Second, WarmUp: warmUp})
		var sizes []string
		for _, change := range g.until(12_000).run(t).sizes() {
			_, size, _ := strings.Cut(change, ":")
			sizes = append(sizes, size)
		}
		require.Equal(t, []string{"4", "8", "16"}, sizes, warmUp)
	}
}

// If the interval is near the service time, a saturated group less than doubles. That is no measurement error:
// the backlog stays at the old instances, and the new ones really are idle until their first requests arrive.
func TestTheFirstMeasurementAfterAResizeIsTheTimeSpentBusy(t *testing.T) {
	const target, every = 0.48, 100 * milli
	r := scaling(2, 4, sv.Scale{Max: 16, Target: target, Every: every}).until(350).run(t)
	var busy [4]float64 // by interval: the mean number of busy instances
	for _, p := range r.record.Periods {
		busy[time.Duration(p.From)/every] += p.Services[0].Busy / float64(every)
	}
	var want []string
	for _, mean := range busy[:3] {
		want = append(want, fmt.Sprint("0:", math.Ceil(mean/target)))
	}
	require.Equal(t, want, r.sizes())
}

func TestScaleOutAddsNoInstanceThatIsDown(t *testing.T) {
	for name, c := range map[string]struct {
		max    int
		change func(*rig)
		want   []string
	}{
		"crashed":                   {4, func(g *rig) { g.at(0, sim.Crash{Node: 1}) }, []string{"15:2"}},
		"crashed while it warms up": {4, func(g *rig) { g.at(12_000, sim.Crash{Node: 1}) }, []string{"15:2"}},
		"paused":                    {4, func(g *rig) { g.at(0, sim.Pause{Node: 1}) }, []string{"25:2"}},
		"no other is left":          {2, func(g *rig) { g.at(0, sim.Crash{Node: 1}) }, nil},
		"added once it is back": {2, func(g *rig) {
			g.at(0, sim.Crash{Node: 1}).at(27_000, sim.Recover{Node: 1})
		}, []string{"35:2"}},
	} {
		g := scaling(1, 0.9, sv.Scale{Max: c.max, Target: 0.5, WarmUp: 5 * time.Second})
		c.change(g)
		r := g.until(60_000).run(t)
		require.Equal(t, c.want, r.sizes(), name)
		require.InDelta(t, r.Users.Asked, r.Users.Ended.Good(), 1, name)
	}
}
