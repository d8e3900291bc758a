package stress

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/scenario"
	"lightcone/internal/draw/chart"
	"lightcone/internal/services"
	"lightcone/internal/sweep/batch"
	"lightcone/internal/testkit/long"
	"lightcone/protocols/declare"
)

var catalog, _ = scenario.NewCatalog([]declare.Protocol{services.Protocol()}, nil)

func plan(t *testing.T, text string, o Options) *Test {
	t.Helper()
	s, err := catalog.Read("test.yaml", []byte(text), "duration=1m")
	require.NoError(t, err)
	o.FirstSeed, o.Seeds = cmp.Or(o.FirstSeed, 1), cmp.Or(o.Seeds, 4)
	test, err := New(s, o)
	require.NoError(t, err)
	return test
}

// only runs the baseline and the named cases.
func only(t *testing.T, test Test, names ...string) *Results {
	t.Helper()
	test.Cases = slices.DeleteFunc(slices.Clone(test.Cases), func(c Case) bool {
		return c.Kind != Baseline && !slices.Contains(names, c.String()) && !slices.Contains(names, string(c.Kind))
	})
	test.tried = test.probes()
	records, err := batch.Run(context.Background(), t.TempDir(), test.Task(), batch.Options{})
	require.NoError(t, err)
	r, err := test.Results(records, "run")
	require.NoError(t, err)
	return r
}

func (r *Results) text() string { return strings.Join(r.Findings, "\n") }

// near checks a share against its true value, within four binomial standard errors.
func near(t *testing.T, want, got float64, row *Row) {
	t.Helper()
	require.InDelta(t, want, got, 4*math.Sqrt(want*(1-want)/row.Operations), row.Name)
}

// shop has no queueing and no variation in latency, so each fault's effect follows from the call graph.
const shop = `
services:
  web:
    instances: 4
    workers: 20
    time: 1ms
    calls: [{to: db, probability: 0.3}, {to: ads, probability: 0.2, fallback: partial}, {to: log, wait: false}]
  db: {workers: 20, time: 10ms}
  ads: {workers: 20, time: 1ms}
  log: {workers: 20, time: 1ms}
clients: {workload: {loop: open, rate: 100/s}}
`

func TestFaultsHaveTheEffectThatTheCallGraphImplies(t *testing.T) {
	t.Parallel()
	r := only(t, *plan(t, shop, Options{For: 3 * time.Second}), string(Dead), string(OneDead), "db 10x slower", "ads 10x slower")
	db, one, ads, log, slow := r.find("db", Dead), r.find("web", OneDead), r.find("ads", Dead), r.find("log", Dead), r.find("db", Slow)
	near(t, 0.3, db.Failed, db)
	near(t, 0.25, one.Failed, one)
	near(t, 0.2, ads.Degraded, ads)
	near(t, 0.3, slow.Slow, slow)
	require.Zero(t, ads.Failed+slow.Failed+log.Bad.Value+r.Baseline.Bad.Value+r.find("ads", Slow).Bad.Value)
	require.Equal(t, 1.0, r.find("web", Dead).Failed)
	require.InDelta(t, 2*(0.012+3*0.002), r.Entries[0].Objective, 1e-9, "twice 12ms of work and three round trips")

	require.Equal(t, []int{1, 2, 2}, []int{r.Faults[0].Rank, db.Rank, slow.Rank}, "the same operations are hit when db is dead or slow")
	require.Greater(t, ads.Rank, db.Rank)
	require.Greater(t, log.Rank, ads.Rank)
	require.InDelta(t, 300, log.Lost, 4*math.Sqrt(300.0/4))
	require.Regexp(t, `^Single points of failure, with one instance each: db \([\d.]+ % fail\)\.\n`, r.text())
	require.Contains(t, r.text(), "one instance: web (")
	require.Contains(t, r.text(), "Damage that users do not see: log dead (")
	require.NotContains(t, r.text(), "web dead")
	require.NotContains(t, r.text(), "slow than dead")
	require.NotContains(t, r.text(), "outlast")
}

func TestIntervalsCoverTheTrueShare(t *testing.T) {
	long.Only(t, "repeats two stress tests many times")
	t.Parallel()
	// The second system is M/M/1 at 50% load, whose latency is exponential with rate 50/s and strongly correlated.
	const mm1 = "services: {db: {time: exponential(mean=10ms)}}\nclients: {workload: {loop: open, rate: 50/s}}\nnetwork: {latency: 0s}"
	for _, c := range []struct {
		test Test
		name string
		want float64
	}{
		{*plan(t, shop, Options{For: time.Second}), "db dead", 0.3},
		{*plan(t, mm1, Options{For: 6 * time.Second, SLO: 40 * time.Millisecond, Seeds: DefaultSeeds}), "baseline", math.Exp(-2)},
	} {
		n := 150
		covered := 0.0
		width := 0.0
		for i := range n {
			c.test.FirstSeed = uint64(1 + i*c.test.Seeds)
			rows := only(t, c.test, c.name).Rows()
			e := rows[len(rows)-1].Bad
			if width += (e.High - e.Low) / float64(n); e.Low <= c.want && c.want <= e.High {
				covered++
			}
		}
		t.Logf("%s: %v of %d intervals cover %.3f; mean width %.3f", c.name, covered, n, c.want, width)
		require.GreaterOrEqual(t, covered, 0.95*float64(n)-3*math.Sqrt(0.95*0.05*float64(n)), c.name)
		require.Less(t, width, c.want, c.name)
	}
}

func TestIdenticalRunsGiveNoCertainty(t *testing.T) {
	run := counts{All: 100}
	e := sample{run, run, run, run}.bad()
	require.InDelta(t, 1-math.Pow(0.025, 1.0/100), e.High, 1e-9, "the exact bound for 0 of 100, not of 400")
	d := sample{{All: 100, Failed: 1}, {All: 100, Failed: 1}}.minus(sample{run, run})
	require.False(t, d.positive(), "one operation, repeated, is no evidence")
	e = sample{{All: 1000, Failed: 1000}, {All: 1001}, {All: 1002}, {All: 1003}}.bad()
	require.Greater(t, e.High, 0.8, "one run in four collapsed")
}

func TestMMcSaturatesAtItsServiceRate(t *testing.T) {
	t.Parallel()
	const text = "services: {web: {workers: 1000, calls: [db]}, db: {workers: 4, time: exponential(mean=20ms)}}\nclients: {workload: {loop: open, rate: 50/s}}"
	test := plan(t, text, Options{})
	require.Equal(t, "db", test.Capacity.Bottleneck)
	require.InEpsilon(t, 4/0.02, test.Capacity.Rate, 0.1)
	r := only(t, *test, string(Load), string(Slow))
	first, last := r.Loads[0], r.Loads[len(r.Loads)-1]
	require.False(t, first.Harmful)
	require.True(t, last.Harmful)
	require.InEpsilon(t, (50*last.Factor-200)*last.For, last.Backlog, 0.3)
	require.Equal(t, "db", last.BacklogAt)
	require.Regexp(t, `suffer between [23]\S* and [34]\S* times the load .* The bottleneck is db`, r.text())

	web := r.find("web", Slow)
	require.Contains(t, web.Sets[0], "kind: disturb", "web has no time to multiply")
	require.InEpsilon(t, 9*22e6, float64(web.delay), 0.15)
	require.True(t, web.Harmful)
}

func TestOperationsThatNeverFinishAreBad(t *testing.T) {
	t.Parallel()
	const text = "services: {web: {workers: 10000, time: 1ms, calls: [{to: db, probability: 0.3}]}, db: {silent: true, workers: 4, time: 1ms}}\n"
	row := only(t, *plan(t, text+"clients: {workload: {loop: open, rate: 100/s}}", Options{For: 3 * time.Second}), "db dead").Faults[0]
	near(t, 0.3, row.Unfinished, row)
	require.Equal(t, row.Unfinished, row.Bad.Value)

	// Each client of a closed loop hangs after about three operations, and then sends nothing.
	test := plan(t, text+"clients: {count: 4, workload: {think: 40ms}}", Options{For: 3 * time.Second, Loads: []float64{2.5}})
	r := only(t, *test, "db dead", string(Load))
	require.Greater(t, r.Faults[0].Bad.Value, 0.9)
	require.Contains(t, r.text(), "2.5 times as many clients")
	require.NotContains(t, r.text(), "times the load")
	require.Equal(t, 4, r.Faults[0].Unrecovered)
	require.InEpsilon(t, 2.5, r.Loads[0].Operations/r.Baseline.Operations, 0.05)
}

func TestSlowIsWorseThanDeadAndOutlastsTheFault(t *testing.T) {
	t.Parallel()
	// Slow ads hold all of web's workers. With five attempts each, 50/s are more than the 100/s that web can serve.
	const text = `
services:
  web: {time: 8ms, calls: [{to: ads, probability: 0.1, fallback: partial}]}
  ads: {time: 18ms}
clients: {timeout: 200ms, retry: {policy: fixed, base: 1ms, attempts: 5}, workload: {loop: open, rate: 50/s}}`
	test := plan(t, text, Options{For: 4 * time.Second, Slow: 30})
	r := only(t, *test, "ads dead", "ads 30x slower")
	require.Contains(t, r.text(), "Worse slow than dead: ads (")
	require.Contains(t, r.text(), "outlast the fault: ads 30x slower (not recovered 8s later in 4 of 4 runs).")
	require.Equal(t, 4, r.find("ads", Dead).Recovered)
}

func TestABacklogThatUsersDoNotSee(t *testing.T) {
	t.Parallel()
	const text = `
services:
  web: {workers: 9, endpoints: {read: {time: 1ms}, order: {time: 1ms, calls: [queue]}}}
  queue: {messages: {visibility: 1s}, calls: [mail]}
  mail: {workers: 4, time: 1ms}
clients:
  entries: [{to: web, endpoint: read}, {to: web, endpoint: order}]
  workload: {loop: open, rate: 100/s}`
	r := only(t, *plan(t, text, Options{For: 4 * time.Second}), "mail dead", "queue dead")
	mail, queue := r.find("mail", Dead), r.find("queue", Dead)
	require.False(t, mail.Harmful)
	require.InDelta(t, 50*4, mail.Backlog, 4*math.Sqrt(200.0/4))
	require.Regexp(t, `do not see: mail dead \(\d+ queued at queue\)`, r.text())
	require.Len(t, queue.Hit, 1)
	require.Equal(t, "web order", queue.Hit[0].Entry)
	require.Equal(t, 1.0, queue.Hit[0].Bad.Value)
}

func TestARetryStormIsStopped(t *testing.T) {
	long.Only(t, "millions of events")
	const text = "services: {db: {workers: 4, time: 1ms}}\nclients: {retry: {policy: fixed, base: 1ms}, workload: {loop: open, rate: 100/s}}"
	row := only(t, *plan(t, text, Options{Seeds: 2}), "db dead").Faults[0]
	require.Equal(t, 2, row.Stopped)
	require.Equal(t, 1.0, row.Unfinished)
	require.Contains(t, row.Command, "limits.events=")
}

func TestTheLoadIsHeldAtItsPeak(t *testing.T) {
	t.Parallel()
	var trace strings.Builder
	for i := range 2000 { // 20/s for 50s, and then 100/s
		fmt.Fprintf(&trace, `%.3fs,%s,k%d\n`, min(float64(i), 1000)/20+max(float64(i)-1000, 0)/100, []string{"get", "get", "get", "put"}[i%4], i%50)
	}
	for clients, rate := range map[string]float64{
		"{count: 2, workload: {loop: open, rate: 10/s, operations: 5}, surges: [{at: 1s, for: 1s, factor: 3}]}": 60,
		`{count: 2, load-factor: 2, speedup: 60, trace: "time,rps\n0m,5\n20m,40\n40m,10\n90m,500"}`:             80,
		`{count: 2, trace: "time,operation,key\n` + trace.String() + `"}`:                                       100,
	} {
		test := plan(t, "services: {db: {time: 1ms}}\nfaults: [{kind: crash, service: db, at: 0s}]\nvary: {services.db.workers: [1, 2]}\nclients: "+clients, Options{For: 5 * time.Second})
		r := only(t, *test)
		require.InEpsilon(t, rate, r.Rate, 0.01)
		require.InEpsilon(t, rate*5*4, r.Baseline.Operations, 0.12)
		require.Zero(t, r.Baseline.Failed)
		require.Contains(t, r.Notes[0], "ignored: faults, vary")
		if rate == 80 {
			require.Contains(t, r.Notes[2], "rises to 1000/s at 1.5min, but the scenario ends at 1min")
		}
		if rate == 100 {
			require.Contains(t, test.Baseline.Source(), "mix: {get: 0.7500, put: 0.2500}")
			require.Contains(t, test.Baseline.Source(), "count: 50, exponent: 0.00")
		}
	}
}

func TestZipfExponent(t *testing.T) {
	require.InDelta(t, 1, zipfExponent(3, (1+1.0/4+1.0/9)/math.Pow(1+1.0/2+1.0/3, 2)), 0.005)
}

func TestAScalingGroupStartsAtItsSteadySize(t *testing.T) {
	t.Parallel()
	const text = "services: {api: {workers: 2, time: 100ms, scale: {max: 20, target: 0.6, every: 2s, warm-up: 6s}}}\nclients: {workload: {loop: open, rate: 54/s}}"
	test := plan(t, text, Options{})
	require.Equal(t, int(math.Ceil(54*0.1/2/0.6)), test.Cases[1].Instances)
	require.GreaterOrEqual(t, test.For, 2*8*time.Second)
}

func TestNotesOfTheTraceArePassedOn(t *testing.T) {
	t.Parallel()
	const text = `
services: {db: {workers: 1, time: 10ms}}
clients: {trace: "time,value\n0,100\n1,200\n2,300"}
`
	require.Contains(t, strings.Join(plan(t, text, Options{For: time.Second}).Notes, "\n"), "read as a request log")
}

func TestFindingsAllowForFailuresInTheBaseline(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ errors, calls float64 }{{0.25, 0.2}, {0.005, 0.005}} {
		text := fmt.Sprintf(`
services:
  web: {workers: 20, endpoints: {get: {time: 1ms, errors: %v}, order: {time: 1ms, calls: [db]}}}
  db: {time: 1ms}
clients:
  entries: [{to: web, endpoint: get, weight: %.0f}, {to: web, endpoint: order, weight: %.0f}]
  workload: {loop: open, rate: 300/s}`, c.errors, 1000*(1-c.calls), 1000*c.calls)
		r := only(t, *plan(t, text, Options{For: 3 * time.Second}), "db dead")
		extra := r.Faults[0].Failed - r.Baseline.Failed
		near(t, c.errors*(1-c.calls), r.Baseline.Failed, r.Baseline)
		near(t, c.calls, extra, r.Faults[0])
		require.Contains(t, r.text(), fmt.Sprintf("db (an extra %s %% fail, on top of the baseline's %s %%", barePercent(extra), barePercent(r.Baseline.Failed)))
		layers := r.plot().Panels[0].Layers
		require.Equal(t, 100*r.Baseline.Bad.Value, layers[len(layers)-1].(chart.Rule).At)
	}
}

func TestRecoveryCountsTheRunsWithoutATime(t *testing.T) {
	row := &Row{trials: []trial{{Recovers: new(true), Recovery: 5}, {Stopped: true}, {}}}
	row.recovery()
	r := &Results{Faults: []*Row{row}}
	require.Equal(t, "unknown in 2/3", r.recoveryText(row))
	require.Contains(t, r.outlasting(), "recovers in 5s in 1 of 3 runs, unknown in the rest")
	require.Equal(t, 5.0, *row.Recovery)
}

func TestLostMessagesAreCountedOnce(t *testing.T) {
	t.Parallel()
	const queue = `
services:
  q: {messages: {visibility: 1s, deliveries: 1}, calls: [worker]}
  worker: {workers: 20, time: 500ms, balancer: round-robin}
clients: {timeout: 1s, workload: {loop: open, rate: 20/s, arrivals: constant}}
`
	r := only(t, *plan(t, queue, Options{For: 2 * time.Second, Seeds: 2, Loads: []float64{2}}), string(Dead))
	require.InDelta(t, 20*(2+0.5), r.find("worker", Dead).Lost, 1, "those sent during the fault, and those in progress")
	require.Zero(t, r.find("q", Dead).Lost, "stored messages are delivered again")
}

func TestClosedLoopWithRetriesHasSinglePointsOfFailure(t *testing.T) {
	t.Parallel()
	const closed = `
services:
  web: {workers: 8, time: 10ms, calls: [db]}
  db: {workers: 4, time: 10ms}
clients: {count: 2, timeout: 1s, retry: {policy: fixed, base: 100ms, attempts: 3}}
`
	r := only(t, *plan(t, closed, Options{For: 2 * time.Second, Seeds: 2, Loads: []float64{2}}), string(Dead))
	require.InDelta(t, 1, r.find("db", Dead).Failed, 0.1, "only the last 200 ms of retries reach the repair")
	require.True(t, r.trivial(r.find("web", Dead)))
	require.Contains(t, r.singlePoints(false), "db (")
}

func TestLateClientsStartAtOnce(t *testing.T) {
	t.Parallel()
	test := plan(t, "services: {db: {time: 5ms}}\nclients: {start: 2s, workload: {loop: open, rate: 20/s}}", Options{Loads: []float64{2}})
	require.Zero(t, test.Baseline.Clients.Start)
}
