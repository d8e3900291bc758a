package realsystems_test

import (
	"cmp"
	"encoding/csv"
	"maps"
	"os"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"gonum.org/v1/gonum/stat"

	"lightcone/experiments"
	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/caveats"
	"lightcone/internal/testkit/long"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// shortenedTimers has the settings of the servers in testdata/cases.csv, as overrides.
var shortenedTimers = map[string][]string{
	"etcd":           {"params.election-timeout=3s", "params.heartbeat=300ms"},
	"redis-sentinel": {"down-after-milliseconds=5000"},
	"patroni":        {"params.timeout=20s", "params.ping=5s", "params.lease=10s"},
}

// returnAt is when a server returns in the cases with two crashes.
const returnAt = 3 * time.Minute

// The real servers were in three sites for the cases that cut a link, and their leader was in the first.
var inThreeSites = []string{"sites={a: 1, b: 1, c: 1}", "rtt=1ms", "leader=a"}

// overridesOfCases has the faults of each measured case.
var overridesOfCases = map[string][]string{
	"kill":                   {"faults=[{crash: leader, at: 1m}]"},
	"freeze":                 {"faults=[{kind: pause, node: leader, at: 1m}]"},
	"leader-disk-hangs":      {"faults=[{kind: disk-full, node: leader, at: 1m}]"},
	"leader-disk-slow":       {"faults=[{kind: disk-slow, node: leader, factor: 100, at: 1m}]", "disk.latency=1ms"},
	"leader-cannot-receive":  {"faults=[{kind: deafen, node: leader, at: 1m}]"},
	"primary-restarts-in-2s": {"faults=[{crash: leader, at: 1m, for: 2s}]"},

	"successor-fails":          {"faults=[{crash: leader, at: 1m, for: 2m}, {crash: leader, at: 2m}]"},
	"crash-in-rolling-restart": {"faults=[{crash: follower, at: 1m, for: 2m}, {crash: leader, at: 2m}]"},

	"site-link-cut":                   append([]string{"faults=[{partition: [[a], [b]], at: 1m}]"}, inThreeSites...),
	"site-link-cut-local-member-only": append([]string{"faults=[{partition: [[a], [b]], at: 1m}]"}, inThreeSites...),
}

type measuredCase struct{ system, settings, name string }

func (c measuredCase) String() string { return c.system + " " + c.name + " " + c.settings }

// An effect is what a case did to real or to simulated servers.
type effect struct {
	staysDown   bool
	losesWrites *bool   // nil if a real trial did not count them
	seconds     float64 // the longest outage or, after two crashes, its part after the server's return
}

func TestScenariosAgreeWithMeasuredCasesOrSayNotModeled(t *testing.T) {
	long.Only(t, "simulates each case ten times")
	measured := readCases(t)
	compared := map[string]bool{}
	byName := func(a, b measuredCase) int { return cmp.Compare(a.String(), b.String()) }
	for _, c := range slices.SortedFunc(maps.Keys(measured), byName) {
		t.Run(c.String(), func(t *testing.T) {
			var simulated []effect
			margin := 0.0
			for seed := range uint64(10) {
				o := simulateCase(t, c, seed+1)
				notes := o.ClassifiedKinds()
				if caveats.Has(notes, caveats.NotModeled) {
					t.Logf("%v: real %.1f s, not modeled", c, meanSeconds(measured[c]))
					return
				}
				margin = caveats.Margin(notes)
				simulated = append(simulated, effectOf(o))
			}
			t.Logf("%v: %d trials, real %.1f s, simulated %.1f s", c, len(measured[c]), meanSeconds(measured[c]), meanSeconds(simulated))
			for _, real := range measured[c] {
				for _, model := range simulated {
					require.Equal(t, real.staysDown, model.staysDown, "whether the service stays down")
					if real.losesWrites != nil {
						require.Equal(t, *real.losesWrites, *model.losesWrites, "whether writes are lost")
					}
				}
			}
			if margin > 0 {
				require.LessOrEqual(t, meanSeconds(measured[c]), meanSeconds(simulated)+margin, "failover-adds is too small")
			}
			compared[c.system+" "+c.name] = true
		})
	}
	for _, system := range []string{"patroni", "redis-sentinel"} {
		for _, name := range []string{"kill", "successor-fails", "crash-in-rolling-restart"} {
			require.True(t, compared[system+" "+name], "%s must model %s", system, name)
		}
	}
}

func meanSeconds(effects []effect) float64 {
	var seconds []float64
	for _, e := range effects {
		seconds = append(seconds, e.seconds)
	}
	return stat.Mean(seconds, nil)
}

func simulateCase(t *testing.T, c measuredCase, seed uint64) *scenario.Outcome {
	require.Contains(t, overridesOfCases, c.name)
	sets := slices.Concat(shortenedTimers[c.system], overridesOfCases[c.name], []string{"duration=4m", "clients.workload.rate=2/s"})
	s, _, err := experiments.Catalog().Open(c.system, sets...)
	require.NoError(t, err)
	plan, err := s.Plan(seed)
	require.NoError(t, err)
	o, err := plan.Execute(scenario.Execution{Lean: true})
	require.NoError(t, err)
	require.Contains(t, []sim.Verdict{sim.Pass, sim.Unseen}, o.Result.Verdict)
	return o
}

func effectOf(o *scenario.Outcome) effect {
	e := effect{staysDown: o.Outages().EndsInOutage()}
	e.losesWrites = new(caveats.Has(o.ClassifiedKinds(), caveats.LostWrites))
	for _, m := range o.Measures {
		if m.Name == declare.WritesLost && m.Value > 0 {
			e.losesWrites = new(true)
		}
	}
	for _, outage := range o.Outages().Report.Outages {
		if outage.From < sim.Time(returnAt) && sim.Time(returnAt) <= outage.To && !outage.Open {
			e.seconds = outage.To.Sub(sim.Time(returnAt)).Seconds()
			return e
		}
		if outage.To > sim.Time(faultAt) {
			e.seconds = max(e.seconds, outage.Length().Seconds())
		}
	}
	return e
}

func readCases(t *testing.T) map[measuredCase][]effect {
	file, err := os.Open("testdata/cases.csv")
	require.NoError(t, err)
	defer file.Close()
	lines, err := csv.NewReader(file).ReadAll()
	require.NoError(t, err)

	cases := map[measuredCase][]effect{}
	for _, line := range lines[1:] {
		field := func(column string) string { return line[slices.Index(lines[0], column)] }
		e := effect{staysDown: field("down_at_end") == "1"}
		if lost := field("lost"); lost != "" {
			e.losesWrites = new(lost != "0")
		}
		e.seconds, err = strconv.ParseFloat(cmp.Or(field("back_after_return_s"), field("longest_gap_s")), 64)
		require.NoError(t, err)
		c := measuredCase{field("system"), field("settings"), field("case")}
		cases[c] = append(cases[c], e)
	}
	return cases
}
