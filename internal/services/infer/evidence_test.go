package infer

import (
	"math/rand/v2"
	"regexp"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"lightcone/internal/services/assumed"
	"lightcone/internal/services/spans"
)

var timings = regexp.MustCompile(`, merge: [^,}]+|\{to: |\}`)

// structure returns the calls of the first service, without their times.
func structure(m *Model) (steps [][]string) {
	for _, s := range m.Services[0].Endpoints[0].Steps {
		var calls []string
		for _, c := range s.Calls {
			calls = append(calls, timings.ReplaceAllString(c.text(), ""))
		}
		slices.Sort(calls)
		steps = append(steps, calls)
	}
	return steps
}

func TestRoundingToMillisecondsKeepsTheStructure(t *testing.T) {
	// A call lasts from 0.8 to 1.2 times its length, in ms. A step begins 0.05 ms after the previous one.
	type leg struct {
		to     string
		length float64
	}
	for name, c := range map[string]struct {
		steps [][]leg
		want  [][]string
	}{
		"a short call last":  {[][]leg{{{"a", 4}}, {{"b", 1}}}, [][]string{{"a"}, {"b"}}},
		"a short call first": {[][]leg{{{"b", 0.4}}, {{"a", 2}}}, [][]string{{"b"}, {"a"}}},
		"tiny calls":         {[][]leg{{{"c", 0.2}}, {{"b", 0.2}}, {{"a", 0.2}}}, [][]string{{"c"}, {"b"}, {"a"}}},
		"parallel calls":     {[][]leg{{{"c", 1.3}}, {{"a", 0.4}, {"b", 0.6}}}, [][]string{{"c"}, {"a", "b"}}},
		"a loop":             {[][]leg{{{"a", 0.4}}, {{"a", 0.4}}, {{"a", 0.4}}}, [][]string{{"a, times: 3, parallel: 1"}}},
		"a fan-out":          {[][]leg{{{"a", 0.4}, {"a", 0.4}, {"a", 0.4}}}, [][]string{{"a, times: 3"}}},
		"a background call":  {[][]leg{{{"a", 2}}, {{"log", 0.8}}}, [][]string{{"a"}, {"log, wait: false"}}},
	} {
		for _, rounded := range []string{"nothing", "starts", "starts and ends"} {
			r := rand.New(rand.NewPCG(1, 2))
			tr := each(200, func(tr *tracer, _ int) {
				tr.start += r.Float64()
				root, at := tr.root(0), 0.6
				for _, step := range c.steps {
					end := at
					for _, l := range step {
						until := at + l.length*(0.8+0.4*r.Float64())
						tr.span(root, spans.Client, "web>"+l.to, at, until)
						if l.to != "log" {
							end = max(end, until)
						}
					}
					at = end + 0.05
				}
				tr.Spans[root-1].Duration = time.Duration(at * 1e6)
			})
			for i := range tr.Spans {
				s := &tr.Spans[i]
				if rounded == "starts and ends" {
					s.Duration = time.Duration(s.End()/tick-s.Start/tick) * time.Millisecond
				}
				if rounded != "nothing" {
					s.Start -= s.Start % tick
				}
			}
			// Real span ids are random, and do not reveal the order of calls.
			ids := r.Perm(len(tr.Spans))
			for i := range tr.Spans {
				if s := &tr.Spans[i]; s.Parent != 0 {
					s.ID = uint64(len(ids) + 1 + ids[i])
				}
			}
			assert.Equal(t, c.want, structure(tr.infer(t, Options{})), "%s, with %s rounded", name, rounded)
		}
	}
}

func TestFallbackNeedsEvidence(t *testing.T) {
	for _, c := range []struct {
		failures int
		response spans.Flags
		want     bool
	}{{1, 0, false}, {5, spans.Refused, false}, {2, 0, true}} {
		m := each(40, func(tr *tracer, i int) {
			if i < c.failures {
				tr.span(tr.root(5, c.response), spans.Client, "web>db", 1, 4, spans.Failed)
			} else {
				tr.span(tr.root(5), spans.Client, "web>db", 1, 4)
			}
		}).infer(t, Options{})
		call := m.Services[0].Endpoints[0].Steps[0].Calls[0]
		require.Equal(t, c.want, call.Fallback, c)
		require.Equal(t, !c.want, slices.Contains(call.assumed, assumed.NoFallback), c)
	}
}

func TestDoubtfulBackgroundCallIsMarked(t *testing.T) {
	for late, want := range map[int]bool{12: true, 40: false} {
		m := each(40, func(tr *tracer, i int) {
			tr.call(tr.root(map[bool]float64{true: 10, false: 30}[i < late]), "log", 5, 20)
		}).infer(t, Options{})
		call := m.Services[0].Endpoints[0].Steps[0].Calls[0]
		require.True(t, call.Async)
		require.Equal(t, want, slices.Contains(call.assumed, notAwaited))
	}
}

// ordered adds a request that sends a message to the queue mail, and returns the producer's span.
func (tr *tracer) ordered() uint64 { return tr.span(tr.root(5), spans.Producer, "web>mail", 1, 2) }

func TestPollsOfAConsumerAreNoEntries(t *testing.T) {
	m := each(40, func(tr *tracer, _ int) {
		producer := spans.Ref{Trace: spans.TraceID{0, tr.trace}, ID: tr.ordered()}
		tr.trace += 1000
		tr.span(0, spans.Consumer, "mailer receive>mail", -90, -40) // no message came
		process := tr.span(tr.span(0, spans.Consumer, "mailer receive>mail", -30, 3), spans.Consumer, "mailer process>mail", 3, 13)
		tr.Links = append(tr.Links, spans.Link{From: spans.Ref{Trace: spans.TraceID{0, tr.trace}, ID: process}, To: producer})
	}).infer(t, Options{})
	require.Len(t, m.Entries, 1)
	require.InDelta(t, 1, m.Rate, 0.05)
}

func TestSlowEndpointHidesNoTimeout(t *testing.T) {
	m := each(40, func(tr *tracer, i int) {
		switch i % 4 {
		case 0:
			tr.call(tr.root(900), "api report", 1, 899)
		case 1:
			tr.span(tr.span(tr.root(102, spans.Failed), spans.Client, "web", 1, 101, spans.Failed), spans.Server, "api price", 1, 250)
		default:
			tr.call(tr.root(12), "api price", 1, 11)
		}
	}).infer(t, Options{})
	timeouts := map[string]time.Duration{}
	m.eachEdge(func(_ edge, _ *Endpoint, c *Call) {
		timeouts[c.To.Name] = c.timeout
		require.Zero(t, c.To.Errors)
	})
	require.Equal(t, map[string]time.Duration{"price": 100 * time.Millisecond, "report": 0}, timeouts)
}

func TestAnswersReachOnlyTheirTarget(t *testing.T) {
	traces := func() *tracer {
		return each(10, func(tr *tracer, _ int) { tr.span(tr.ordered(), spans.Consumer, "mail process>mail", 3, 13) })
	}
	for _, name := range []string{"web", "mail"} { // the entry point and the consumer
		for _, o := range []Options{
			{Timeouts: map[string]time.Duration{name: time.Second}}, {Retries: map[string]int{name: 2}}, {Fallbacks: map[string]bool{name: true}},
		} {
			_, err := Infer(&traces().Set, o)
			require.ErrorContains(t, err, "which no service calls")
		}
	}
	background := each(10, func(tr *tracer, _ int) { tr.call(tr.root(5), "log", 1, 20) })
	_, err := Infer(&background.Set, Options{Fallbacks: map[string]bool{"log": true}})
	require.ErrorContains(t, err, "no request waits")

	instances := map[string]int{}
	for _, s := range traces().infer(t, Options{Instances: map[string]int{"mail": 3}, Retries: map[string]int{"mail-2": 1}}).Services {
		instances[s.Name] = s.Instances
	}
	require.Equal(t, map[string]int{"web": 1, "mail": 3, "mail-2": 1}, instances)
}

func TestLoopOfVaryingLengthIsNoRetry(t *testing.T) {
	for _, retried := range []bool{false, true} {
		r := rand.New(rand.NewPCG(1, 2))
		m := each(400, func(tr *tracer, _ int) {
			root, at := tr.root(200), 1.0
			for reads := 1 + r.IntN(5); reads > 0; at += 4 {
				failed := r.Float64() < 0.05
				tr.span(root, spans.Client, "web>redis", at, at+3, failsIf(failed))
				if !failed || !retried {
					reads--
				}
			}
		}).infer(t, Options{})
		require.Equal(t, retried, m.Services[0].Endpoints[0].Steps[0].Calls[0].Attempts > 0)
	}
}
