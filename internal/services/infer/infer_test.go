package infer

import (
	"fmt"
	"math"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/experiments/scenario"
	"lightcone/internal/services/spans"
	"lightcone/internal/testkit/mutants"
	"lightcone/models/dist"
)

// tracer makes spans for tests. Times are in milliseconds from the start of the current trace.
type tracer struct {
	spans.Set
	trace uint64
	start float64
}

// each makes n traces, one per second.
func each(n int, trace func(tr *tracer, i int)) *tracer {
	tr := &tracer{}
	for i := range n {
		tr.trace, tr.start = uint64(i+1), float64(1e6+1000*i)
		trace(tr, i)
	}
	return tr
}

// span adds a span, and returns its id. What is a service, optionally followed by a space and the span's name, or by >
// and the peer.
func (tr *tracer) span(parent uint64, kind spans.Kind, what string, from, to float64, flags ...spans.Flags) uint64 {
	what, peer, _ := strings.Cut(what, ">")
	service, name, _ := strings.Cut(what, " ")
	s := spans.Span{
		Trace: spans.TraceID{0, tr.trace}, ID: uint64(len(tr.Spans) + 1), Parent: parent, Kind: kind,
		Start: int64(math.Round((tr.start + from) * 1e6)), Duration: time.Duration(math.Round((to - from) * 1e6)),
		Service: tr.Intern(service), Name: tr.Intern(name), Peer: tr.Intern(peer),
	}
	for _, f := range flags {
		s.Flags |= f
	}
	tr.Spans = append(tr.Spans, s)
	return s.ID
}

func (tr *tracer) root(to float64, flags ...spans.Flags) uint64 {
	return tr.span(0, spans.Server, "web", 0, to, flags...)
}

// call adds a client span of web and a server span of the same length.
func (tr *tracer) call(parent uint64, callee string, from, to float64, flags ...spans.Flags) uint64 {
	return tr.span(tr.span(parent, spans.Client, "web", from, to, flags...), spans.Server, callee, from, to, flags...)
}

func (tr *tracer) last() *spans.Span { return &tr.Spans[len(tr.Spans)-1] }

func failsIf(failed bool) spans.Flags {
	if failed {
		return spans.Failed
	}
	return 0
}

func load(t testing.TB, m *Model) *scenario.Scenario {
	t.Helper()
	s, err := experiments.Catalog().Read("imported.yaml", m.YAML())
	require.NoError(t, err, "%s", m.YAML())
	return s
}

func (tr *tracer) infer(t *testing.T, o Options) *Model {
	t.Helper()
	m, err := Infer(&tr.Set, o)
	require.NoError(t, err)
	load(t, m)
	return m
}

var filler = regexp.MustCompile(`(?m)#.*|^ +workers: 100\b|^ +instances: 1\b|^services:`)

// outline returns the scenario on one line, without comments and default workers.
func outline(m *Model) string {
	return strings.Join(strings.Fields(filler.ReplaceAllString(string(m.YAML()), "")), " ")
}

func TestInference(t *testing.T) {
	for name, c := range map[string]struct {
		trace func(tr *tracer, i int)
		want  string // the start of the outline
	}{
		"sequential calls, through an internal span": {func(tr *tracer, _ int) {
			r := tr.root(100)
			tr.call(tr.span(r, spans.Internal, "web render", 5, 50), "a", 10, 40)
			tr.call(r, "b", 50, 90)
		}, "web: time: 30ms calls: - a - b a: time: 30ms b: time: 40ms clients: to: web workload: {loop: open, rate: 1/s}"},
		"parallel calls": {func(tr *tracer, _ int) {
			r := tr.root(100)
			tr.call(r, "a", 10, 40)
			tr.call(r, "b", 10, 90)
		}, "web: time: 20ms calls: - at-once: - a - b a:"},
		"staggered calls": {func(tr *tracer, _ int) {
			r := tr.root(100)
			tr.call(r, "a", 10, 60)
			tr.call(r, "b", 40, 90)
		}, "web: time: 20ms calls: - at-once: - {to: a, merge: 30ms} - b a:"},
		"calls that overlap a little, on one clock": {func(tr *tracer, _ int) {
			r := tr.root(191)
			tr.call(r, "a", 0, 100)
			tr.call(r, "b", 90, 190)
		}, "web: time: 1ms calls: - at-once: - {to: a, merge: 90ms} - b a:"},
		"calls that seem to overlap a little, on two clocks": {func(tr *tracer, _ int) {
			r := tr.root(205)
			tr.span(r, spans.Server, "a", 0, 100)
			tr.span(r, spans.Server, "b", 90, 190)
		}, "web: time: 5ms calls: - a - b a:"},
		"alternatives": {func(tr *tracer, i int) { tr.call(tr.root(20), []string{"a", "b", "b", "b"}[i%4], 5, 15) },
			"web: time: 10ms calls: - one-of: - {to: b, probability: 0.75} - {to: a, probability: 0.25}"},
		"independent optional calls": {func(tr *tracer, i int) {
			r := tr.root(10)
			if i%2 == 0 {
				tr.call(r, "a", 1, 1)
			}
			if i%5 == 0 {
				tr.call(r, "b", 2, 2)
			}
		}, "web: time: 10ms calls: - {to: a, probability: 0.5} - {to: b, probability: 0.2}"},
		"a pool of three": {func(tr *tracer, _ int) {
			r := tr.root(45)
			for j := range 10 {
				tr.call(r, "a", float64(j/3*10), float64(j/3*10+10))
			}
		}, "web: time: 5ms calls: - {to: a, times: 10, parallel: 3} a:"},
		"a loop of varying length": {func(tr *tracer, i int) {
			n := []int{1, 1, 1, 4}[i%4]
			r := tr.root(float64(10*n + 2))
			for j := range n {
				tr.call(r, "a", float64(10*j), float64(10*j+10))
			}
		}, `web: time: 2ms calls: - {to: a, times: "mixture(0.75: 1, 0.25: 4)", parallel: 1} a:`},
		"a quorum": {func(tr *tracer, _ int) {
			r := tr.root(21)
			for j := range 3 {
				tr.call(r, "a", 1, float64(11+10*j))
			}
		}, "web: time: 1ms calls: - {to: a, times: 3, need: 2} a:"},
		"fire and forget": {func(tr *tracer, _ int) {
			r := tr.root(10)
			tr.call(r, "a", 5, 50)
			tr.span(r, spans.Server, "b", 6, 8, spans.Follows)
		}, "web: time: 10ms calls: - {to: a, wait: false} - {to: b, wait: false} a: time: 45ms"},
		"errors at their origin, which hide no later call": {func(tr *tracer, i int) {
			if i%10 == 0 {
				tr.call(tr.root(3, spans.Failed), "a", 1, 3, spans.Failed)
				return
			}
			r := tr.root(5)
			tr.call(r, "a", 1, 3)
			tr.call(r, "b", 3, 5)
		}, "web: time: 1ms calls: - a - b a: time: 2ms errors: 10% b:"},
		"a tolerated error": {func(tr *tracer, i int) { tr.call(tr.root(3, failsIf(i%20 == 1)), "a", 1, 3, failsIf(i%4 == 0)) },
			"web: time: 1ms errors: 5% calls: - {to: a, fallback: partial} a: time: 2ms errors: 25%"},
		"a failure that the request outlived": {func(tr *tracer, _ int) {
			r := tr.root(5, spans.Failed)
			tr.call(r, "a", 1, 3, spans.Failed)
			tr.call(r, "b", 3, 5, spans.Failed)
		}, "web: time: 1ms calls: - {to: a, fallback: partial} - b a:"},
		"retries": {func(tr *tracer, i int) {
			if i%4 > 0 {
				tr.call(tr.root(3), "a", 1, 3)
				return
			}
			r := tr.root(25, failsIf(i%20 == 0))
			tr.call(r, "a", 1, 3, spans.Failed)
			tr.call(r, "a", 23, 25, failsIf(i%20 == 0))
		}, "web: time: 1ms calls: - {to: a, retry: {policy: fixed, base: 20ms, attempts: 2}} a: time: 2ms errors: 24%"},
		"a loop that goes on after an error is no retry": {func(tr *tracer, i int) {
			r := tr.root(5)
			tr.call(r, "a", 1, 3, failsIf(i%2 == 0))
			tr.call(r, "a", 3, 5)
		}, "web: time: 1ms calls: - {to: a, times: 2, parallel: 1, fallback: partial} a: time: 2ms errors: 25%"},
		"network, skew, and a database with only client spans": {func(tr *tracer, i int) {
			r, skew := tr.root(30), float64(i%7-3)*5000
			a := tr.span(tr.span(r, spans.Client, "web", 2, 26), spans.Server, "a", skew, skew+20)
			tr.span(a, spans.Client, "a>db", skew+5, skew+15, spans.Database)
		}, "web: time: 6ms calls: - a a: time: 10ms calls: - db db: time: 6ms clients: to: web workload: {loop: open, rate: 1/s} network: {latency: 2ms}"},
		"skew without client spans or kinds": {func(tr *tracer, _ int) {
			r := tr.span(0, spans.Internal, "web", 0, 30, spans.NoKind)
			tr.span(r, spans.Internal, "a", -500, -490, spans.NoKind)
			tr.span(r, spans.Internal, "b", 700, 715, spans.NoKind)
		}, "web: time: 5ms calls: - a - b a: time: 10ms b: time: 15ms"},
		"a network that only the load generator's spans show": {func(tr *tracer, _ int) {
			tr.span(tr.span(tr.span(0, spans.Client, "k6", 0, 14), spans.Server, "web", 2, 12), spans.Server, "a", 4, 10)
		}, "web: time: 4ms calls: - a a: time: 6ms clients: to: web workload: {loop: open, rate: 1/s} network: {latency: 0s}"},
		"shared and duplicate spans": {func(tr *tracer, _ int) {
			id := tr.span(tr.root(10), spans.Client, "web", 1, 9)
			tr.span(tr.last().Parent, spans.Server, "a", 1, 9)
			tr.last().ID = id
			tr.span(id, spans.Client, "a>db", 2, 5)
			tr.Spans = append(tr.Spans, tr.Spans[len(tr.Spans)-4:]...)
		}, "web: time: 2ms calls: - a a: time: 5ms calls: - db db: time: 3ms"},
		"a queue, by parent or by link": {func(tr *tracer, i int) {
			p := tr.span(tr.root(5), spans.Producer, "web>orders", 1, 2)
			if i%2 == 0 {
				tr.span(p, spans.Consumer, "mailer", 100, 130)
				return
			}
			from := spans.Ref{Trace: tr.last().Trace, ID: p}
			tr.trace += 1000
			id := tr.span(0, spans.Consumer, "mailer", 100, 130)
			tr.Links = append(tr.Links, spans.Link{From: spans.Ref{Trace: tr.last().Trace, ID: id}, To: from})
		}, "web: time: 4ms calls: - orders orders: messages: {} time: 1ms calls: - mailer mailer: time: 30ms clients: to: web "},
		"a load generator, a sidecar, and a lost server span": {func(tr *tracer, i int) {
			r := tr.span(tr.span(tr.span(0, spans.Client, "k6", 0, 10), spans.Server, "web", 0, 10), spans.Server, "web app", 1, 9)
			if c := tr.span(r, spans.Client, "web>10.0.0.1:80", 2, 6); i%10 > 0 {
				tr.span(c, spans.Client, "web connect", 2, 3)
				tr.span(c, spans.Server, "a", 2, 6)
			}
		}, "web: time: 6ms calls: - a a: time: 4ms clients: to: web "},
		"an entry point that the system also calls, for less work": {func(tr *tracer, _ int) {
			tr.span(tr.span(tr.span(0, spans.Consumer, "web poll", 0, 50), spans.Producer, "web>q", 1, 2), spans.Consumer, "web poll", 60, 61)
		}, `web: endpoints: poll: time: 1ms "poll (entry)": time: 49ms calls: - q q: `},
		"an entry point that the system also calls, for the same work": {func(tr *tracer, _ int) {
			tr.span(tr.span(tr.span(0, spans.Consumer, "web poll", 0, 50), spans.Producer, "web>q", 1, 1), spans.Consumer, "web poll", 60, 110)
		}, "web: time: 50ms calls: - {to: q, probability: 0.5} q: "},
		"the mix of entries": {func(tr *tracer, i int) {
			tr.span(99999, spans.Server, []string{"web /a", "web /b", "web /b", "web /b"}[i%4], 0, 1)
		},
			"web: endpoints: /b: time: 1ms /a: time: 1ms clients: entries: - {to: web, endpoint: /b, weight: 75} - {to: web, endpoint: /a, weight: 25}"},
	} {
		t.Run(name, func(t *testing.T) {
			got := outline(each(100, c.trace).infer(t, Options{}))
			require.Equal(t, c.want, got[:min(len(got), len(c.want))], got)
		})
	}
}

func TestSkippedSpansAreCounted(t *testing.T) {
	m := each(10, func(tr *tracer, i int) {
		r := tr.root(10)
		tr.call(r, "a", 1, 3)
		switch next := uint64(len(tr.Spans) + 1); i {
		case 0:
			tr.Spans = append(tr.Spans, *tr.last())
		case 1:
			tr.span(next+1, spans.Server, "x", 0, 1)
			tr.span(next, spans.Server, "x", 0, 1)
		case 2:
			tr.span(99999, spans.Server, "a", 0, 500)
		case 3:
			tr.span(r, spans.Client, "web>db", 4, 4, spans.Untimed)
		}
	}).infer(t, Options{})
	require.Equal(t, []string{
		"1 span: duplicate", "2 spans: the parent ids form a cycle", "1 span: missing or negative duration", "1 trace fragment: the parent span is missing",
	}, m.SkippedText())
	require.Contains(t, outline(m), "web: time: 8ms calls: - a a: time: 2ms clients: to: web ")
	require.Contains(t, m.Warnings[0], "Few samples")
}

func TestDepth(t *testing.T) {
	chain := func(n int) *tracer {
		return each(1, func(tr *tracer, _ int) {
			for i := range n {
				tr.span(uint64(i), spans.Server, []string{"a", "b"}[i%2], 0, 1)
			}
		})
	}
	chain(MaxDepth).infer(t, Options{})
	_, err := Infer(&chain(MaxDepth+1).Set, Options{})
	require.ErrorContains(t, err, "more than 10000 spans deep")
}

func TestOptions(t *testing.T) {
	traces := func() *tracer {
		return each(100, func(tr *tracer, i int) {
			tr.start += float64(i/50) * 3600e3 // two exports, an hour apart
			r := tr.root(10)
			tr.last().Instance = tr.Intern(fmt.Sprint("pod", i%3))
			tr.span(r, spans.Client, fmt.Sprintf("web q%d>db", i%10), 1, 3)
		})
	}
	m := traces().infer(t, Options{
		Workers: map[string]int{"": 8, "db": 4}, Instances: map[string]int{"db": 2}, Sampling: 0.1, Endpoints: 1,
		Timeouts: map[string]time.Duration{"": time.Second, "db": 50 * time.Millisecond},
	})
	require.Contains(t, outline(m), "web: instances: 3 workers: 8 time: 8ms calls: - {to: db, timeout: 50ms} db: instances: 2 workers: 4 time: 2ms "+
		"clients: timeout: 1s to: web workload: {loop: open, rate: 10/s}")
	require.Empty(t, m.Warnings)
	m = traces().infer(t, Options{Workers: map[string]int{"web": 1}, Rate: 600, Endpoints: 1}) // 3 workers, each held for 10 ms
	require.Equal(t, []string{"At 600 requests per second, the scenario overloads web (200 %). Check --workers, --instances and the rate."}, m.Warnings)
	_, err := Infer(&traces().Set, Options{Workers: map[string]int{"wbe": 1}})
	require.ErrorContains(t, err, `--workers names "wbe"`)
}

func TestSampling(t *testing.T) {
	// Each second has one trace. Three in four are of /a.
	sampled := func(a, b float32, flags spans.Flags) *tracer {
		return each(100, func(tr *tracer, i int) {
			root := tr.span(0, spans.Client, "k6", 0, 1, flags)
			tr.last().Weight = []float32{b, a, a, a}[i%4]
			tr.span(root, spans.Server, []string{"web /b", "web /a", "web /a", "web /a"}[i%4], 0, 1)
		})
	}
	m := sampled(4, 100, 0).infer(t, Options{})
	require.Contains(t, outline(m), "/a, weight: 300} - {to: web, endpoint: /b, weight: 2500} workload: {loop: open, rate: 28/s}")
	require.Equal(t, 2.0, sampled(4, 100, 0).infer(t, Options{Sampling: 0.5}).Rate)

	m = sampled(0, 5, 0).infer(t, Options{})
	require.Equal(t, 0.75+0.25*5, m.Rate)
	require.Contains(t, strings.Join(m.Assumptions, ""), "75 of the 100 entry requests state no sampling probability")
	require.NotContains(t, strings.Join(m.Warnings, ""), "rate limiter")
	require.Contains(t, strings.Join(sampled(0, 0, spans.RateLimited).infer(t, Options{}).Warnings, ""), "A rate limiter sampled 100 of the 100")
	require.Equal(t, 1e9, sampled(1e9, 1e9, 0).infer(t, Options{}).Rate)
}

func TestAnEndlessCycleIsBroken(t *testing.T) {
	// In the model, b calls a back with a probability of 1 - 1/rounds.
	pingPong := func(rounds int) *Model {
		return each(1, func(tr *tracer, _ int) {
			tr.root(1)
			for i := range 2 * rounds {
				tr.span(tr.last().ID, spans.Server, []string{"a", "b"}[i%2], 0, 1)
			}
		}).infer(t, Options{})
	}
	m := pingPong(4)
	require.Contains(t, outline(m), "calls: - {to: a, probability: 0.75}")
	require.NotContains(t, strings.Join(m.Warnings, ""), "cycle")
	require.InDelta(t, 4, m.Services[1].Endpoints[0].visits, 0.001)

	m = pingPong(2500) // the probability would be written as 1
	require.Contains(t, m.Warnings, "The scenario leaves out 1 call, since a cycle of calls would never end.")
	require.Regexp(t, `^web: calls: - a a: workers: \d+ calls: - b b: workers: \d+ clients: `, outline(m))
	m.Duration = 10 * time.Second
	list, err := m.Compare(load(t, m), 1)
	require.NoError(t, err)
	require.Positive(t, list[0].Simulated.Requests)
}

func TestManyEndpointsAreMerged(t *testing.T) {
	m := each(1500, func(tr *tracer, i int) { tr.span(0, spans.Server, fmt.Sprintf("s%d e%d", i%100, i/100), 0, 1) }).infer(t, Options{})
	require.Len(t, m.Services, 100)
	require.Equal(t, 1500.0, m.entryWeight())
	require.Equal(t, "other", m.Services[0].Endpoints[0].Name)
}

func TestQueueingIsNoticed(t *testing.T) {
	for _, queues := range []bool{false, true} {
		r, arrival, free := rand.New(rand.NewPCG(1, 2)), 0.0, 0.0
		m := each(3000, func(tr *tracer, _ int) { // M/M/1 at a load of 0.7, or M/M/infinity
			if arrival += r.ExpFloat64() * 10; !queues || free < arrival {
				free = arrival
			}
			free += r.ExpFloat64() * 7
			tr.start = 1e6
			tr.span(0, spans.Server, "web", arrival, free)
		}).infer(t, Options{})
		require.Equal(t, queues, strings.Contains(strings.Join(m.Warnings, ""), "under load"))
	}
}

func TestQueueingInSampledTracesIsNoticed(t *testing.T) {
	for _, every := range []int{1, 2, 5, 10} {
		r, arrival, free := rand.New(rand.NewPCG(1, 2)), 0.0, 0.0
		m := each(1000, func(tr *tracer, _ int) {
			for range every { // M/M/1 at a load of 0.4
				arrival += r.ExpFloat64() * 10
				free = max(free, arrival) + r.ExpFloat64()*4
			}
			tr.start = 1e6
			tr.span(0, spans.Server, "web", arrival, free)
		}).infer(t, Options{Workers: map[string]int{"": 1}, Sampling: 1 / float64(every)})
		require.Equal(t, every > 1, strings.Contains(strings.Join(m.Warnings, ""), "under load"), every)
	}
}

func TestFitKeepsMeanAndTail(t *testing.T) {
	r := rand.New(rand.NewPCG(3, 4))
	for name, draw := range map[string]func(i int) float64{
		"exponential": func(int) float64 { return r.ExpFloat64() },
		"heavy tail":  func(int) float64 { return math.Pow(r.Float64(), -1/1.5) },
		"two modes":   func(i int) float64 { return []float64{50, 1}[min(i%20, 1)] + r.Float64()/10 },
		"one outlier": func(i int) float64 { return []float64{3000, 1}[min(i, 1)] + r.Float64() },
		"mostly zero": func(i int) float64 { return []float64{r.ExpFloat64(), 0}[min(i%5, 1)] },
	} {
		for _, n := range []int{3, 12, 100, 20000} {
			sample := make([]time.Duration, n)
			for i := range sample {
				sample[i] = time.Duration(draw(i) * 1e6)
			}
			text := fitTime(sample)
			d, err := dist.Parse(text, dist.Durations)
			require.NoError(t, err, text)
			got, _ := d.Moments()
			require.InEpsilon(t, mean(sample), got, 0.01, "%s, %d samples: %s", name, n, text)
			require.Less(t, len(text), 250)
			if n == 20000 {
				require.InEpsilon(t, float64(sample[n*99/100-1]), d.Quantile(0.99), 0.05, "%s: %s", name, text)
			}
		}
	}
}

func TestComparisonFindsAMismatch(t *testing.T) {
	// Two calls are always slow together, which the model cannot express. Most requests take 2 ms, while most
	// simulated requests have a slow call.
	m := each(250, func(tr *tracer, i int) {
		d := []float64{1, 1, 1, 50, 50}[i%5]
		r := tr.root(2 * d)
		tr.call(r, "a", 0, d)
		tr.call(r, "b", d, 2*d)
	}).infer(t, Options{})
	m.Duration = 2000 * time.Second
	list, err := m.Compare(load(t, m), 1)
	require.NoError(t, err)
	require.Equal(t, [3]time.Duration{2 * time.Millisecond, 100 * time.Millisecond, -1}, list[0].Measured.Percentiles)
	worst, text := Verdict(list)
	require.Equal(t, Poor, worst, text)
}

func TestTheOrderOfSpansHasNoEffect(t *testing.T) {
	for seed := range uint64(20) {
		a, b := randomSpans(seed), randomSpans(seed)
		slices.Reverse(b.Spans)
		m, err := Infer(&a.Set, Options{})
		if err == nil {
			require.Equal(t, string(m.YAML()), string(b.infer(t, Options{}).YAML()))
		}
	}
}

// randomSpans makes traces with arbitrary shapes, kinds, times and flags.
func randomSpans(seed uint64) *tracer {
	r := rand.New(rand.NewPCG(seed, 0))
	scale, size := math.Pow10(r.IntN(12)-5), 1+r.IntN(30)
	return each(1+r.IntN(20), func(tr *tracer, _ int) {
		first := uint64(len(tr.Spans))
		for i := range 1 + r.IntN(size) {
			parent, from := first+uint64(r.IntN(i+2)), r.Float64()*scale
			if i == 0 {
				parent = 0
			}
			what := []string{"a", "b", "c", ""}[r.IntN(4)] + []string{"", " x", " y"}[r.IntN(3)] + []string{"", ">a", ">q"}[r.IntN(3)]
			tr.span(parent, spans.Kind(1+r.IntN(5)), what, from, from+float64(r.IntN(3))*r.Float64()*scale, spans.Flags(r.Uint32()&r.Uint32()&r.Uint32()))
			if s := tr.last(); r.IntN(10) == 0 {
				s.ID = max(s.Parent, 1)
			} else if s.Is(spans.Untimed) {
				s.Duration = 0
			}
		}
	})
}

func requireErrorOrScenario(t *testing.T, set *spans.Set) {
	if m, err := Infer(set, Options{Timeouts: map[string]time.Duration{"": time.Second}}); err == nil {
		_, err = load(t, m).Plan(1)
		require.NoError(t, err)
	}
}

// FuzzShapes checks that any spans give an error or a valid scenario.
func FuzzShapes(f *testing.F) {
	for seed := range uint64(50) {
		mutants.Add(f, seed)
	}
	f.Fuzz(func(t *testing.T, seed uint64) { requireErrorOrScenario(t, &randomSpans(seed).Set) })
}

// FuzzImport checks the same for any file.
func FuzzImport(f *testing.F) {
	mutants.Add(f, `[{"traceId":"1","id":"1","kind":"SERVER","name":"a: b","timestamp":1,"duration":90,"localEndpoint":{"serviceName":"=web"}},
{"traceId":"1","id":"2","parentId":"1","kind":"CLIENT","timestamp":5,"duration":50,"localEndpoint":{"serviceName":"=web"},"tags":{"error":""}},
{"traceId":"1","id":"2","parentId":"1","kind":"SERVER","name":"#","timestamp":9,"duration":30,"localEndpoint":{"serviceName":"null"}},
{"traceId":"1","id":"3","parentId":"2","kind":"PRODUCER","timestamp":9,"localEndpoint":{"serviceName":"null"},"tags":{"kafka.topic":"1e3"}},
{"traceId":"1","id":"4","parentId":"3","kind":"CONSUMER","name":"<<","timestamp":99,"duration":1e9,"localEndpoint":{"serviceName":"=web"}}]`)
	mutants.Add(f, `{"spans":[{"traceID":"1","spanID":"1","operationName":"x","startTime":7,"duration":5,"process":{"serviceName":"a\n\"b"}}]}`)
	f.Fuzz(func(t *testing.T, text string) {
		var set spans.Set
		if set.Read("t", strings.NewReader(text)) == nil {
			requireErrorOrScenario(t, &set)
		}
	})
}
