package sweep

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/caveats"
	"lightcone/internal/analysis/meter"
	"lightcone/internal/input/document"
	"lightcone/internal/input/sweepspec"
	"lightcone/internal/sweep/batch"
	"lightcone/internal/sweep/runs"
	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/scenariotest"
	"lightcone/sim"
)

// lossy is a sweep whose answer is known: a round takes 1/(1-p)^2 pings on average. Further factors can be appended to
// its text.
const lossy = scenariotest.Lossy

// declarationFile writes a declaration to a file, for New.
func declarationFile(t testing.TB, yaml string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "declared.yaml")
	require.NoError(t, os.WriteFile(file, []byte(yaml), 0o644))
	return file
}

func sweepOf(t testing.TB, yaml string, o Options) *Sweep {
	t.Helper()
	s, err := New(catalog, declarationFile(t, yaml), o)
	require.NoError(t, err)
	return s
}

// swept runs a sweep.
func swept(t testing.TB, yaml string, o Options) *Swept {
	t.Helper()
	return worked(t, sweepOf(t, yaml, o), 0)
}

func worked(t testing.TB, s *Sweep, workers int) *Swept {
	t.Helper()
	r, err := batch.Run(context.Background(), t.TempDir(), s.Task(), batch.Options{Workers: workers})
	require.NoError(t, err)
	w, err := s.Results(r)
	require.NoError(t, err)
	return w
}

// The grid is the product of the factors in declaration order, and the first factor varies slowest.
func TestGridOrder(t *testing.T) {
	s := sweepOf(t, lossy+"  params.retry: [50ms, 100ms]\n", Options{})
	require.Equal(t, Extent{Points: 12, Least: 240, Most: 240}, s.Extent())
	var labels []string
	for i := range s.Extent().Points {
		p := s.Point(i)
		require.Equal(t, i, p.Index)
		labels = append(labels, p.Label)
	}
	require.Equal(t, []string{
		"network.loss=0, policy=few, params.retry=50ms", "network.loss=0, policy=few, params.retry=100ms",
		"network.loss=0, policy=many, params.retry=50ms", "network.loss=0, policy=many, params.retry=100ms",
		"network.loss=0.1, policy=few, params.retry=50ms",
	}, labels[:5])
	require.Equal(t, "network.loss=0.3, policy=many, params.retry=100ms", labels[11])
	require.Equal(t, []string{"network.loss=0.3", "params.rounds=800", "params.retry=100ms"}, s.Point(11).Set)

	require.True(t, s.Factors[0].Numeric)
	require.Equal(t, 0.3, s.Factors[0].Levels[2].Value)
	require.False(t, s.Factors[1].Numeric, "cases that are no numbers")
	require.Equal(t, "s", s.Factors[2].Unit)
	require.Equal(t, 0.05, s.Factors[2].Levels[0].Value)
}

// A level of any form gives the same scenario whether it is declared or set as a text override.
func TestPointsAreOverrides(t *testing.T) {
	s := sweepOf(t, lossy+`  faults: [null, [{kind: crash, node: 1, at: 2s}], [{kind: pause, node: 0, at: 1s, for: 100ms}]]
  network.latency: ["uniform(1ms, 2ms)", 5ms, "12ms"]
  name with words: {cases: {"two, three": {limits: {events: 3000}, checks: [all rounds are played]}, "3": {}}}
`, Options{})
	require.Equal(t, 6*3*3*2, s.Extent().Points)
	for i := range s.Extent().Points {
		p := s.Point(i)
		at, err := s.At(p)
		require.NoError(t, err)
		again, err := s.Scenario.With(p.Set...)
		require.NoError(t, err)
		bare := again.Document().Clone()
		bare.Keys = slices.DeleteFunc(bare.Keys, func(k *document.Key) bool { return k.Name != "about" && slices.Contains(document.Sections(), k.Name) })
		require.Equal(t, bare.Flow(), at.Document().Flow(), p.Label)
		require.Equal(t, again.Set(), at.Set())
	}
}

func TestRanges(t *testing.T) {
	for text, want := range map[string]string{
		"{from: 10ms, to: 100ms, count: 5, scale: log}":          "10ms 17.78ms 31.62ms 56.23ms 100ms", // 10^(1/4) = 1.7783
		"{from: 0, to: 1, count: 5}":                             "0 0.25 0.5 0.75 1",
		"{from: 0.1, to: 0.5, step: 0.1}":                        "0.1 0.2 0.3 0.4 0.5",
		"{from: 1, to: 8, step: 3}":                              "1 4 7",
		"{from: 1, to: 1000, count: 7, scale: log, whole: true}": "1 3 10 32 100 316 1000",
		"{from: 1, to: 4, count: 7, scale: log, whole: true}":    "1 2 3 4",
		"{from: 1Mbit/s, to: 4Mbit/s, count: 3}":                 "1Mbit/s 2.5Mbit/s 4Mbit/s",
		"{from: 900ms, to: 1100ms, step: 100ms}":                 "900ms 1s 1.1s",
		"{from: 10ppm, to: 1000ppm, count: 3, scale: log}":       "10ppm 100ppm 1000ppm",
	} {
		d := &document.Decoder{}
		v, problems := document.Parse("a.yaml", []byte(text))
		require.Empty(t, problems)
		f := sweepspec.Variable{Name: "nodes", Key: &document.Key{Name: "nodes", Value: v, Src: v.Src, Line: 1, Column: 1}}
		f.Fill(d, v, "$.vary.nodes")
		require.Empty(t, d.Problems, text)
		var labels []string
		for _, s := range f.Levels {
			labels = append(labels, s.Label)
		}
		require.Equal(t, want, strings.Join(labels, " "), text)
	}
}

// A grid's size is checked before the grid is built.
func TestLargeGrids(t *testing.T) {
	_, err := New(catalog, declarationFile(t, lossy), Options{Vary: []string{"network.loss={from: 0, to: 0.9, count: 1000}",
		"params.rounds={from: 1, to: 1000, count: 1000}", "policy=few", "duration={from: 1s, to: 1000s, count: 1000}"}})
	require.ErrorContains(t, err, "got params.rounds, which policy sets too")
	_, err = New(catalog, declarationFile(t, lossy), Options{Vary: []string{"network.loss={from: 0, to: 0.9, count: 1000}",
		"params.retry={from: 1s, to: 1000s, count: 1000}", "duration={from: 1s, to: 1000s, count: 1000}"}})
	require.ErrorContains(t, err, "has 2000000000 points (network.loss 1000 x policy 2 x params.retry 1000 x duration 1000), want at most 1000000")

	long.Only(t, "checks thousands of points")
	s := sweepOf(t, lossy, Options{Vary: []string{"network.loss={from: 0, to: 0.9, count: 600}"}})
	require.Equal(t, Extent{Points: 1200, Least: 24000, Most: 24000}, s.Extent())
	require.NoError(t, s.Check())
	s = sweepOf(t, strings.Replace(lossy, "1h", "3h", 1), Options{Vary: []string{"network.loss={from: 0, to: 0.9, count: 300}",
		"faults=[null, [{kind: heal, at: 2h}]]", "more={cases: {none: {}, short: {duration: 1h}}}"}})
	require.ErrorContains(t, s.Check(), `$.faults[0].at: got "2h", want at most the scenario's duration, 1h0m0s (at network.loss=0, policy=few, faults=[{kind: "heal", at: "2h"}], more=short and 599 more)`,
		"what no level shows by itself")
}

func TestAPointCostsNoMoreInALongRange(t *testing.T) {
	allocations := func(levels string) float64 {
		s := sweepOf(t, lossy, Options{Vary: []string{"params.retry={from: 1s, to: 1000s, count: " + levels + "}"}})
		return testing.AllocsPerRun(3, func() {
			_, err := s.Scenario.At(s.Point(0))
			require.NoError(t, err)
		})
	}
	require.Less(t, allocations("1000"), 1.2*allocations("10"))
}

// With common random numbers, adding a level to any factor leaves the existing rows unchanged.
func TestCommonRandomNumbers(t *testing.T) {
	rows := func(w *Swept) map[string]string {
		m := map[string]string{}
		for _, r := range w.Table.Rows {
			m[w.Sweep.Point(r.Point).Label+scenario.Hex(r.Seed)] = r.Digest
		}
		return m
	}
	few := rows(swept(t, lossy, Options{Vary: []string{"network.loss=0,0.3"}}))
	many := rows(swept(t, lossy, Options{Seeds: "1..25"}))
	require.Len(t, few, 2*2*20)
	require.Len(t, many, 3*2*25)
	for run, digest := range few {
		require.Equal(t, digest, many[run], run)
	}
}

// The files are byte-identical for any number of cores. Their directory may hold nothing but an earlier sweep's files.
func TestSweepFiles(t *testing.T) {
	yaml := lossy + "baseline: {policy: few}\nexpect: [{measure: pings per round, value: 1/(1-loss)^2}]\nplot: [{x: network.loss, y: pings per round, by: policy}]\n"
	var first []result.File
	for _, workers := range []int{1, 2, 8} {
		files, err := worked(t, sweepOf(t, yaml, Options{}), workers).ResultFiles()
		require.NoError(t, err)
		if first == nil {
			first = files
		}
		require.Equal(t, first, files, "%d workers", workers)
	}
	require.Subset(t, result.Names(first), []string{"study.yaml", "runs.csv", "summary.csv", "summary.json", "runs.parquet", "report.html", "report.md",
		"pings-per-round-loss-policy.svg", "pings-per-round-loss-policy.png"})
	require.Equal(t, result.ManifestName, first[len(first)-1].Name)

	dir := filepath.Join(t.TempDir(), "out")
	require.NoError(t, result.Save(dir, first))
	require.NoError(t, result.Save(dir, first), "its like is replaced")
	require.NoError(t, os.WriteFile(filepath.Join(dir, "notes.txt"), nil, 0o644))
	require.ErrorContains(t, result.CanSave(dir), "notes.txt")
}

func TestPlotsAreTheSameOnAnyNumberOfCores(t *testing.T) {
	yaml := lossy + "plot: [{x: network.loss, y: pings per round, by: policy}, {x: network.loss, y: rounds, by: policy}]\n"
	w := worked(t, sweepOf(t, yaml, Options{}), 1)
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	serial, missing := w.figures()
	require.Empty(t, missing)
	require.Len(t, serial, 2)
	runtime.GOMAXPROCS(4)
	parallel, _ := w.figures()
	require.Equal(t, serial, parallel)
}

// The scenario saved with the results declares the same sweep.
func TestStudyFileRepeats(t *testing.T) {
	s := sweepOf(t, lossy, Options{Vary: []string{"policy=many"}, Seeds: "3", Set: []string{"params.retry=70ms"}})
	require.Equal(t, "lightcone sweep study.yaml --set params.retry=70ms --set "+
		`'vary.policy={cases: {"many": {"params.rounds": 800}}}' --set seeds=3`, s.Command())
	again := sweepOf(t, s.Scenario.Source(), Options{Set: s.Scenario.Set()})
	require.Equal(t, s.Point(1), again.Point(1))
	require.Equal(t, s.Extent(), again.Extent())
}

// A metric that no run has is reported after the first run, before the sweep continues.
func TestMissingMeasure(t *testing.T) {
	s := sweepOf(t, lossy, Options{Measure: []string{"pings per ruond"}})
	task := s.Task()
	var runs atomic.Int64
	run := task.Run
	task.Run = func(j batch.Job) ([]byte, error) { runs.Add(1); return run(j) }
	_, err := batch.Run(context.Background(), t.TempDir(), task, batch.Options{Workers: 2})
	require.ErrorContains(t, err, `--metric pings per ruond: $.metrics[0]: got "pings per ruond", which no run measures, want one of rounds, pings per round; nearest is pings per round`)
	require.LessOrEqual(t, runs.Load(), int64(4), "for each worker, one buffered result and one run in flight")
}

func TestAMetricMayBeMissingAtTheFirstPoint(t *testing.T) {
	w := swept(t, `services: {api: {}}
clients: {count: 1}
duration: 100ms
vary:
  remedy: {cases: {none: {}, outliers: {services.api.outliers: {}}, health: {services.api.health: {}}}}
  services.api.workers: [1, 2]
seeds: 2
metrics: ["api: outlier ejections", "api: instances"]
`, Options{})
	require.Subset(t, w.measureNames(), []string{"api: outlier ejections", "api: instances"})
}

// A failed run is counted and saved as a repro. Its metrics still count.
func TestFailingRuns(t *testing.T) {
	w := swept(t, `protocol: raft
nodes: 3
duration: 2s
seeds: 6
clients: {count: 2, timeout: 100ms, workload: {think: 10ms}}
vary: {params.bug: ["", quorum-off-by-one]}
`, Options{})
	all, failures := w.Runs()
	require.Equal(t, 12, all)
	require.GreaterOrEqual(t, failures, 4)
	require.Len(t, w.Failures, failuresPerPoint)
	require.Zero(t, w.Table.Failed(0).Value)
	require.InDelta(t, float64(failures)/6, w.Table.Failed(1).Value, 1e-9)
	for i, f := range w.Failures {
		require.Equal(t, 1, f.Point)
		r, err := scenariotest.Protocols.ReadRepro(f.Repro, w.Repros[i].Data)
		require.NoError(t, err)
		require.Equal(t, f.Check, r.Property)
		p, err := r.Plan()
		require.NoError(t, err)
		o, err := p.Execute(scenario.Execution{Record: true})
		require.NoError(t, err)
		require.Nil(t, r.Compare(o))
		require.Equal(t, sim.Violation, o.Verdict())
		s, err := p.Scenario.With("network.latency=2ms")
		require.NoError(t, err)
		p, err = s.Plan(f.Seed)
		require.NoError(t, err)
		o, err = p.Execute(scenario.Execution{})
		require.NoError(t, err)
		d := r.Compare(o)
		require.True(t, d.First > 0 && d.Last < r.Records, "its trail tells where another run parts from it: %v", d)
	}
	_, err := w.ResultFiles()
	require.NoError(t, err)
}

func TestFullSweep(t *testing.T) {
	s := sweepOf(t, lossy, Options{Full: true})
	require.Equal(t, Extent{Points: 6, Least: 300, Most: 300}, s.Extent())
	require.Equal(t, []string{"seeds=50", "params.rounds=4000"}, s.Scenario.Set())
	s = sweepOf(t, lossy, Options{Full: true, Set: []string{"seeds=7"}})
	require.Equal(t, 42, s.Extent().Most, "what the command line sets goes over it")
	s = sweepOf(t, lossy, Options{Full: true, Set: []string{"full={vary.network.loss: [0.2]}"}})
	require.Equal(t, 2, s.Extent().Points, "a factor by its key")
	_, err := New(catalog, declarationFile(t, scenariotest.Served), Options{Full: true})
	require.ErrorContains(t, err, "has no full section")
}

func TestSweepOptions(t *testing.T) {
	labels := func(vary ...string) (list []string) {
		s := sweepOf(t, lossy, Options{Vary: vary})
		for i := range s.Extent().Points {
			list = append(list, s.Point(i).Label)
		}
		return list
	}
	require.Equal(t, []string{"network.loss=0.2, policy=many"}, labels("network.loss=0.2", "policy=many"))
	require.Equal(t, []string{"network.loss=0.2, policy=many, network.latency=uniform(1ms, 2ms)", "network.loss=0.2, policy=many, network.latency=5ms"},
		labels("network.loss=0.2", "policy=many", "network.latency=uniform(1ms, 2ms),5ms"))
	require.Len(t, labels("network.loss=[0, 0.5]", "policy=few"), 2)
	require.Len(t, labels("network.loss={from: 0, to: 0.5, count: 6}", "policy=few"), 6)
	yaml := lossy + "baseline: {policy: few}\nexpect: [{measure: pings per round, value: 1, where: {network.loss: 0}}]\n" +
		"plot: [{x: network.loss, y: pings per round, where: {policy: few}}]\n"
	w := swept(t, yaml, Options{Vary: []string{"network.loss=0.1", "policy=many"}})
	require.Empty(t, w.Expectations, "what was expected where nothing is run now")
	require.Empty(t, w.Differences())
	_, undrawn := w.figures()
	require.Len(t, undrawn, 1)
	_, err := New(catalog, declarationFile(t, strings.Replace(yaml, "policy: few}", "policy: fw}", 1)), Options{})
	require.ErrorContains(t, err, `$.baseline.policy: got "fw", which is not a level of policy, want one of few, many; nearest is few`)
	for option, want := range map[string]string{
		"network.loss":     `--vary is "network.loss", want key=a,b,c`,
		"network.loss=":    `want key=a,b,c`,
		"network.loss=0,2": `--vary network.loss=0,2: $.network.loss: got 2, want a probability from 0 to 1 (at network.loss=2, policy=few and 1 more)`,
		"policy=fwe":       `--vary policy is "fwe", want one of few, many; nearest is few`,
		"los=1":            `--vary los=1: $.los: got the unknown key los`,
		"seeds=1":          `--vary seeds=1: $.vary.seeds: got seeds, want a key that affects a run`,
	} {
		_, err := New(catalog, declarationFile(t, lossy), Options{Vary: []string{option}})
		require.ErrorContains(t, err, want)
	}
	_, err = New(catalog, declarationFile(t, lossy), Options{Seeds: "9..1"})
	require.ErrorContains(t, err, `--seeds 9..1: $.seeds: got "9..1", want a first seed that is not after the last`)
	_, err = New(catalog, declarationFile(t, lossy), Options{Set: []string{"seeds={first: 18446744073709551610, count: 7}"}})
	require.ErrorContains(t, err, `$.seeds.first: got 18446744073709551610, want at most 18446744073709551609, to leave room for 7 seeds`)
	_, err = New(catalog, declarationFile(t, lossy), Options{Set: []string{"seeds={first: 18446744073709551610, count: 6}"}})
	require.NoError(t, err)
}

// A sweep records the same metrics for a run as running it alone does.
func TestLeanRuns(t *testing.T) {
	for _, yaml := range []string{lossy, transient, "protocol: raft\n" + scenariotest.Electing, scenariotest.Served + "availability: {probes: 20/s}\nfaults: [{kind: crash, node: 0, at: 1s, for: 300ms}]\n"} {
		s, err := scenariotest.Protocols.Read("a.yaml", []byte(yaml))
		require.NoError(t, err)
		run := func(x scenario.Execution) *scenario.Outcome {
			p, err := s.Plan(7)
			require.NoError(t, err)
			o, err := p.Execute(x)
			require.NoError(t, err)
			return o
		}
		lean, whole := run(scenario.Execution{Lean: true}), run(scenario.Execution{})
		require.Equal(t, whole.Result.Digest, lean.Result.Digest)
		require.Equal(t, fmt.Sprint(whole.Measures), fmt.Sprint(lean.Measures), "as texts, in which what is not a number equals itself")
		require.Equal(t, whole.Verdicts, lean.Verdicts)
		require.Empty(t, lean.Files)
		require.Empty(t, lean.Trail.Steps)
	}
}

// BenchmarkSweptRun compares a run in a sweep with a run that computes only verdicts, and with one that records its
// digest trail.
func BenchmarkSweptRun(b *testing.B) {
	for _, c := range []struct{ name, yaml string }{
		{"pingpong, 400 rounds", lossy},
		{"raft, an election", "protocol: raft\n" + scenariotest.Electing},
		{"raft, 2 s of two clients", "protocol: raft\nnodes: 3\nduration: 2s\nclients: {count: 2, timeout: 100ms, workload: {think: 10ms}}\n"},
	} {
		s, err := scenariotest.Protocols.Read("a.yaml", []byte(c.yaml))
		require.NoError(b, err)
		for _, x := range []struct {
			name string
			scenario.Execution
		}{{"quick", scenario.Execution{Quick: true}}, {"swept", scenario.Execution{Lean: true}}, {"with trail", scenario.Execution{}}} {
			b.Run(c.name+"/"+x.name, func(b *testing.B) {
				seed := uint64(0)
				for b.Loop() {
					seed++
					p, err := s.Plan(seed)
					require.NoError(b, err)
					_, err = p.Execute(x.Execution)
					require.NoError(b, err)
				}
				b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "runs/s")
			})
		}
	}
}

// An override has no effect on a key that the sweep varies.
func TestOverridesInVain(t *testing.T) {
	const text = `protocol: kv
nodes: 1
duration: 2s
clients: {count: 1, timeout: 100ms, workload: {}}
seeds: 2
vary:
  network.loss: [0, 0.1]
  case: {cases: {a: {clients.timeout: 50ms, network.latency: 2ms}, b: {clients.timeout: 60ms}}}
`
	w := swept(t, text, Options{Set: []string{"network.loss=0.2", "network.latency=3ms", "clients.timeout=70ms", "duration=1s"}})
	var vain []string
	for _, note := range caveats.Texts(w.reservations()) {
		if strings.Contains(note, "has no effect") {
			vain = append(vain, note)
		}
	}
	require.Len(t, vain, 3)
	require.Contains(t, vain[0], "The override network.loss=0.2 has no effect, since network.loss is varied: use --vary network.loss=0.2")
	require.Contains(t, vain[1], "network.latency=3ms has no effect at case=a,")
	require.Contains(t, vain[2], "clients.timeout=70ms has no effect, since every case of case sets clients.timeout")
}

// The warning appears if and only if the override changes no run.
func TestOnlyAnOverrideWithoutEffectGetsAWarning(t *testing.T) {
	const base = "protocol: raft\nnodes: 3\nduration: 2s\nclients: 1\nseeds: 1\n"
	for _, c := range []struct {
		vary, set string
		isInVain  bool
	}{
		{"{network: [1ms, 2ms]}", "network.loss=20%", false},
		{"{network: [1ms, 2ms]}", "network=5ms", true},
		{"{clients: [1, 2]}", "clients.timeout=1ms", false},
		{"{c: {cases: {a: {faults: [{pause: 0}]}, b: {faults: [{pause: 1}]}}}}", "faults[]={crash: 2}", false},
		{"{c: {cases: {a: {'faults[]': {pause: 0}}, b: {'faults[]': {pause: 1}}}}}", "faults[]={crash: 2}", false},
		{"{network.latency: [1ms, 2ms]}", "network.loss=20%", false},
	} {
		text := base + "vary: " + c.vary
		without := swept(t, text, Options{})
		with := swept(t, text, Options{Set: []string{c.set}})
		require.Equal(t, c.isInVain, without.Summary(nil).Digest == with.Summary(nil).Digest, c)

		isWarning := func(n caveats.Note) bool { return n.Class == caveats.Setup && strings.Contains(n.Text, c.set) }
		require.Equal(t, c.isInVain, slices.ContainsFunc(with.reservations(), isWarning), c)
	}
}

func TestReplacedPartOfALevelGetsAWarning(t *testing.T) {
	const base = "protocol: raft\nnodes: 3\nduration: 1s\nclients: 1\nseeds: 1\n"
	const lossy = "network: [{latency: 1ms, loss: 4%}, {latency: 2ms, loss: 5%}]"
	for _, c := range []struct {
		vary string
		set  []string
		want string
	}{
		{vary: lossy + ", network.loss: [0, 1%]", want: "since the factor network.loss sets it too"},
		{vary: lossy, set: []string{"network.loss=1%"}, want: "since the override network.loss=1% sets it too"},
		{vary: "network: [{latency: 1ms}, {latency: 2ms}], network.loss: [0, 1%]"},
		{vary: lossy, set: []string{"network.duplicate=1%"}},
	} {
		w := swept(t, base+"vary: {"+c.vary+"}", Options{Set: c.set})
		notes := strings.Join(caveats.Texts(w.reservations()), "\n")
		if c.want == "" {
			require.NotContains(t, notes, "no effect", c)
		} else {
			require.Contains(t, notes, `loss: "5%"} has no effect on network.loss, `+c.want)
		}
	}
}

// Every run of a sweep has the metric for completed operations, including runs with no pending operation at the end.
func TestOfThoseThatEndedInASweep(t *testing.T) {
	const text = `protocol: kv
nodes: 1
duration: 10s
network: {latency: 10ms}
clients: {count: 1, timeout: 500ms, retry: {policy: fixed, base: 20ms}, workload: {loop: open, rate: 20/s, mix: {get: 1}}}
faults: [{kind: crash, node: 0, up: exponential(mean=20s), down: exponential(mean=50s)}]
seeds: 20
`
	for _, o := range []Options{{}, {Measure: []string{meter.EndedName}}} {
		w := swept(t, text, o)
		m, err := w.Table.Measure(meter.EndedName)
		require.NoError(t, err)
		require.Equal(t, 20, w.Table.Estimate(0, m, runs.Mean, runs.Confidence).N)
		waited := 0
		for seed := range uint64(20) {
			p, err := scenariotest.ScenarioOf(t, text).Plan(seed + 1)
			require.NoError(t, err)
			o := scenariotest.Executed(t, p)
			want := scenariotest.MeasureNamed(t, o, meter.AvailabilityName).Value
			if o.Has(meter.EndedName) {
				waited++
				want = scenariotest.MeasureNamed(t, o, meter.EndedName).Value
			}
			require.Equal(t, want, w.Table.Rows[seed].Values[m])
		}
		require.True(t, 0 < waited && waited < 20)
	}
}

func TestEditOfAPlotKeepsTheFinishedRuns(t *testing.T) {
	const text = "protocol: raft\nnodes: 3\nduration: 1s\nclients: 1\nseeds: 2\nvary: {network.loss: [0%, 1%]}\n"
	resumed := func(dir, yaml string) (runs int, err error) {
		o := batch.Options{Progress: func(p batch.Progress) { runs = p.Resumed }}
		_, err = batch.Run(context.Background(), dir, sweepOf(t, yaml, Options{}).Task(), o)
		return runs, err
	}
	dir := t.TempDir()
	_, err := resumed(dir, text+"plot: [{y: latency_p50}]\n")
	require.NoError(t, err)
	for _, plot := range []string{"plot: [{y: latency_p99, log: y}]\n", "plot:\n  - {y: latency_p50}\n  - {y: error_rate}\n", ""} {
		n, err := resumed(dir, text+plot)
		require.NoError(t, err, plot)
		require.Equal(t, 2*2, n, plot)
	}

	// The finished runs have not measured the clocks, and other settings give other runs.
	for _, other := range []string{text + "plot: [{y: max_clock_skew}]\n", text + "network: wan\nplot: [{y: latency_p50}]\n"} {
		_, err = resumed(dir, other)
		require.ErrorAs(t, err, new(*batch.MismatchError), other)
	}
}
