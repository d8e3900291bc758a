package infer

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/services"
	"lightcone/internal/services/assumed"
	"lightcone/internal/services/spans"
	"lightcone/internal/testkit/long"
	"lightcone/models/dist"
)

// marks lists the marks of calls and services that stress would find.
func marks(t *testing.T, m *Model) (list []string) {
	for _, mark := range assumed.Find(load(t, m).Document()) {
		list = append(list, fmt.Sprintf("%s %s:%s", mark.Kind, mark.Caller, mark.Service))
	}
	return list
}

func TestOnlyWhatTheTracesDoNotShowIsMarked(t *testing.T) {
	traces := func() *tracer { // only ads ever fails, and only web names its hosts
		return each(40, func(tr *tracer, i int) {
			r := tr.root(9)
			tr.last().Instance = tr.Intern(fmt.Sprint("pod", i%2))
			tr.call(r, "ads", 1, 3, failsIf(i < 2))
			tr.call(r, "db", 4, 6)
		})
	}
	require.ElementsMatch(t, []string{
		"health-checks :web", "health-checks :ads", "health-checks :db", "workers :web", "workers :ads", "workers :db",
		"instances :ads", "instances :db", "fallback web:db", "retries web:db", "timeout web:ads", "timeout web:db",
		"timeout :", "retries :", "rate :",
	}, marks(t, traces().infer(t, Options{})))

	m := traces().infer(t, Options{
		Workers: map[string]int{"": 100}, Instances: map[string]int{"ads": 1, "db": 1}, Rate: 1,
		HealthChecks: map[string]time.Duration{"": 0, "web": 5 * time.Second}, Timeouts: map[string]time.Duration{"": 0},
		Fallbacks: map[string]bool{"": false}, Retries: map[string]int{"web:db": 2, "clients": 1},
	})
	require.Empty(t, marks(t, m))
	require.Contains(t, outline(m), "health: {every: 5s} time: 5ms calls: - {to: ads, fallback: partial} "+
		"- {to: db, retry: {policy: fixed, base: 0s, attempts: 3}}", "a default does not replace what the traces show")
	require.Contains(t, outline(m), "clients: retry: {policy: fixed, base: 0s, attempts: 2}")

	_, err := Infer(&traces().Set, Options{Fallbacks: map[string]bool{"db:web": true}})
	require.ErrorContains(t, err, `--fallback names "db:web"`)
}

// importedTime imports one request for each duration in milliseconds, and returns the service's distribution.
func importedTime(t *testing.T, sample []float64) dist.Dist {
	m := each(len(sample), func(tr *tracer, i int) { tr.root(sample[i]) }).infer(t, Options{})
	return services.SystemOf(load(t, m)).Services[0].Time.(dist.Dist)
}

func TestAFewSlowSpansDoNotScaleTheOthers(t *testing.T) {
	d := importedTime(t, append(slices.Repeat([]float64{10}, 96), 5000, 5000, 5000, 5000))
	require.InEpsilon(t, 10e6, d.Quantile(0.95), 1e-9)
	require.InEpsilon(t, 5e9, d.Quantile(0.97), 1e-9)
	require.InEpsilon(t, 5e9, d.Quantile(1), 1e-9)
}

func TestHeavyTailsKeepTheirMedianAndMaximum(t *testing.T) {
	for seed := range uint64(long.Size(50, 1500)) {
		r := rand.New(rand.NewPCG(seed, 7))
		sample := make([]float64, int(10*math.Pow(100, r.Float64())))
		shape := 0.8 + 1.5*r.Float64()
		for i := range sample {
			pareto := math.Pow(1-r.Float64(), -1/shape)
			lognormal := math.Exp(shape * r.NormFloat64())
			sample[i] = 5 * []float64{pareto, lognormal}[seed%2]
		}
		for i := range 1 + r.IntN(4) {
			sample[i] *= math.Pow(10, 2+2*r.Float64())
		}
		d := importedTime(t, sample)
		slices.Sort(sample)
		average, _ := d.Moments()
		require.InEpsilon(t, 1e6*sample[(len(sample)-1)/2], d.Quantile(0.5), 0.05, "seed %d", seed)
		require.LessOrEqual(t, d.Quantile(1), 1e6*slices.Max(sample)+1, "seed %d", seed)
		require.InEpsilon(t, 1e6*mean(sample), average, 0.03, "seed %d: the mean decides the capacity", seed)
	}
}

func TestOneLateCallDoesNotSlowAllRequests(t *testing.T) {
	m := each(100, func(tr *tracer, i int) {
		late := 0.0
		if i == 0 {
			late = 5000
		}
		r := tr.root(12 + late)
		tr.call(r, "a", 1, 11)
		tr.call(r, "b", 1+late, 11+late)
	}).infer(t, Options{})
	require.Contains(t, outline(m), "p50=2ms")
	require.NotContains(t, outline(m), "merge")
}

// linked adds a span at the root of a new trace, with links to spans of the current one.
func (tr *tracer) linked(kind spans.Kind, what string, from, to float64, causes ...uint64) {
	trace := spans.TraceID{0, tr.trace}
	id := tr.span(0, kind, what, from, to)
	tr.last().Trace[0] = id
	for _, cause := range causes {
		tr.Links = append(tr.Links, spans.Link{From: spans.Ref{Trace: tr.last().Trace, ID: id}, To: spans.Ref{Trace: trace, ID: cause}})
	}
}

func TestALinkToTheCallerContinuesItsRequest(t *testing.T) {
	for name, c := range map[string]struct {
		trace func(tr *tracer, root uint64)
		want  string
		rate  float64
	}{
		"a client span, after a link to nothing": {func(tr *tracer, root uint64) {
			tr.linked(spans.Server, "cart", 1, 9, 99999, tr.span(root, spans.Client, "web>shop.example", 1, 9))
		}, "web: time: 2ms calls: - cart cart: time: 8ms clients: to: web ", 1},
		"a server span": {func(tr *tracer, root uint64) { tr.linked(spans.Server, "cart", 1, 9, root) },
			"web: time: 2ms calls: - cart cart: time: 8ms clients: to: web ", 1},
		"a background job": {func(tr *tracer, root uint64) { tr.linked(spans.Internal, "web job", 500, 550, root) },
			"{to: web, endpoint: job, wait: false}", 1},
		"an inner handler": {func(tr *tracer, root uint64) { tr.linked(spans.Server, "web handle", 1, 9, root) },
			"web: time: 10ms clients: to: web ", 1},
		"an inner handler with the same name": {func(tr *tracer, root uint64) { tr.linked(spans.Server, "web", 2, 11, root) },
			"web: time: 10ms clients: to: web ", 1},
		"an inner step": {func(tr *tracer, root uint64) { tr.linked(spans.Internal, "web render", 1, 9, root) },
			"web: time: 10ms clients: to: web ", 1},
		"the previous page of a session": {func(tr *tracer, root uint64) { tr.linked(spans.Server, "web", 500, 510, root) },
			"web: time: 10ms clients: to: web ", 2},
	} {
		m := each(20, func(tr *tracer, _ int) { c.trace(tr, tr.root(10)) }).infer(t, Options{})
		require.Contains(t, outline(m), c.want, name)
		require.Equal(t, c.rate, m.Rate, name)
	}
}

func TestATimeoutIsNotAlsoAnError(t *testing.T) {
	for name, c := range map[string]struct {
		callee func(tr *tracer, client uint64)
		given  map[string]time.Duration
	}{
		"the callee works on": {func(tr *tracer, client uint64) { tr.span(client, spans.Server, "ads", 1, 301) },
			map[string]time.Duration{"ads": 100 * time.Millisecond}},
		"the traces show the timeout": {func(tr *tracer, client uint64) { tr.span(client, spans.Server, "ads", 1, 301) }, nil},
		"the callee has no span": {func(tr *tracer, _ uint64) { tr.last().Peer = tr.Intern("ads") },
			map[string]time.Duration{"web:ads": 100 * time.Millisecond}},
		"the callee and its call are canceled": {func(tr *tracer, client uint64) {
			tr.span(tr.span(client, spans.Server, "ads", 1, 100, spans.Failed), spans.Client, "ads>db", 2, 100, spans.Failed)
		}, map[string]time.Duration{"ads": 100 * time.Millisecond}},
	} {
		m := each(20, func(tr *tracer, i int) {
			if i%5 == 0 {
				c.callee(tr, tr.span(tr.root(102, spans.Failed), spans.Client, "web", 1, 101, spans.Failed))
			} else {
				tr.call(tr.root(12), "ads", 1, 11)
			}
		}).infer(t, Options{Timeouts: c.given})
		require.NotContains(t, outline(m), "errors", name)
		m.Duration = 2000 * time.Second
		list, err := m.Compare(load(t, m), 1)
		require.NoError(t, err)
		got := list[0].Simulated
		require.InDelta(t, 0.2, float64(got.Failed)/float64(got.Requests), 4*math.Sqrt(0.2*0.8/2000), "%s\n%s", name, m.YAML())
	}
}

func TestACanceledCallIsNotAlsoAnError(t *testing.T) {
	m := each(100, func(tr *tracer, i int) {
		if i%10 == 0 { // a fails, and web cancels b
			r := tr.root(12, spans.Failed)
			tr.call(r, "a", 1, 11, spans.Failed)
			tr.call(r, "b", 1, 11.2, spans.Failed)
			return
		}
		r := tr.root(22)
		tr.call(r, "a", 1, 11)
		tr.call(r, "b", 1, 21)
	}).infer(t, Options{})
	require.Contains(t, outline(m), "a: time: 10ms errors: 10% b:")
	require.Equal(t, 1, strings.Count(outline(m), "errors"))
	require.Contains(t, marks(t, m), "fallback web:b", "b never failed")
}

func TestDependentCallsAreReported(t *testing.T) {
	for want, store := range map[string]func(i int) (a, b bool){
		"store (100 % in the traces, 75 % in the scenario)": func(i int) (a, b bool) { return i%2 == 0, i%2 == 1 },
		"store (50 % in the traces, 75 % in the scenario)":  func(i int) (a, b bool) { return i%2 == 0, i%2 == 0 },
		"": func(i int) (a, b bool) { return i%2 == 0, i%4 < 2 },
	} {
		m := each(12, func(tr *tracer, i int) {
			r := tr.root(10)
			a, b := store(i)
			for j, stores := range []bool{a, b} {
				if id := tr.span(r, spans.Server, fmt.Sprint("join e", j), 1, 9); stores {
					tr.span(id, spans.Server, "store", 7, 8)
				}
			}
		}).infer(t, Options{})
		warnings := strings.Join(m.Warnings, "\n")
		require.Contains(t, warnings, want)
		require.Equal(t, want != "", strings.Contains(warnings, "depend on each other"))
		require.Equal(t, want != "", slices.Contains(marks(t, m), "independence :store"))
	}
}
