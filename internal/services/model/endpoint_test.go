package services_test

import (
	"math"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	sv "lightcone/internal/services/model"
	"lightcone/models/dist"
	"lightcone/protocols/kv"
	"lightcone/sim"
)

func meanMillis(h *sv.Histogram) float64 { return h.Sum / float64(h.N) / 1e6 }

// Two endpoints that share a worker form an M/G/1 queue, in which both wait equally long (Pollaczek and Khinchine).
func TestEndpointsShareTheWorkers(t *testing.T) {
	const rate, share, short, long = 0.1, 0.75, 2.0, 14.0 // per ms, and ms
	g := rigOf(stream{gap: spread(1 / rate), n: 60_000}, sv.Service{Name: "api",
		Endpoints: []sv.Endpoint{{Name: "get", Time: fixed(short)}, {Name: "post", Time: fixed(long), Errors: 0.2}}})
	g.Users.Entries = []sv.Entry{{To: "api", Endpoint: "get", Weight: 3}, {To: "api", Endpoint: "post"}}
	entries := g.run(t).record.Entries
	get, post := &entries[0], &entries[1]
	wait := rate * (share*short*short + (1-share)*long*long) / (2 * (1 - rate*(share*short+(1-share)*long)))
	require.InDelta(t, share, float64(get.Asked)/60_000, 0.01)
	require.InEpsilon(t, wait+short, meanMillis(&get.Latency), 0.04)
	require.InEpsilon(t, wait+long, meanMillis(&post.Latency), 0.04)
	require.Zero(t, get.Ended[sv.Failed])
	require.InDelta(t, 0.2, float64(post.Ended[sv.Failed])/float64(post.Asked), 0.015)
}

func TestParallelLimitsTheCallsInFlight(t *testing.T) {
	for parallel, rounds := range map[int]time.Duration{0: 1, 1: 10, 3: 4, 5: 2, 20: 1} {
		r := rigOf(oneRead(), sv.Service{Name: "web", Calls: inOrder(sv.Call{To: "db", Times: 10, Parallel: parallel})},
			sv.Service{Name: "db", Workers: 10, Time: fixed(7)}).run(t)
		require.Equal(t, rounds*7*milli, r.longest(), parallel)
		require.Equal(t, 10, r.Services[1].Arrived)
		require.Equal(t, []sv.Leg{{To: r.record.Slowest[0].To, Place: sv.Place{Service: 1}, Doing: sv.Working}}, r.record.Slowest[0].Legs)
	}
}

// Calls in sequence stop at the first error, so their number is a truncated geometric variable.
func TestASequenceStopsAtAnError(t *testing.T) {
	r := rigOf(stream{gap: fixed(10), n: 10_000}, sv.Service{Name: "web", Calls: inOrder(sv.Call{To: "db", Times: 3, Parallel: 1})},
		sv.Service{Name: "db", Errors: 0.5}).run(t)
	require.InEpsilon(t, 1+0.5+0.25, float64(r.Services[1].Arrived)/10_000, 0.02)
}

func TestTheNumberOfCallsIsSampled(t *testing.T) {
	count, err := dist.Parse("poisson(mean=1.5)", dist.Numbers)
	require.NoError(t, err)
	r := rigOf(stream{gap: fixed(100), n: 10_000}, sv.Service{Name: "web", Calls: inOrder(sv.Call{To: "db", Count: count, Parallel: 1})},
		sv.Service{Name: "db", Time: fixed(2)}).run(t)
	require.Equal(t, 10_000, r.Users.Ended.Good())
	require.InEpsilon(t, 1.5*2, meanMillis(&r.Users.Latency), 0.03)
}

func TestCyclesAreFoundByEndpoint(t *testing.T) {
	system := func(back string) *sv.System {
		return &sv.System{Users: sv.Users{Call: sv.Call{Endpoint: "page"}}, Services: []sv.Service{
			{Name: "web", Endpoints: []sv.Endpoint{{Name: "page", Calls: inOrder(sv.Call{To: "cart"})}, {Name: "session"}}},
			{Name: "cart", Calls: inOrder(sv.Call{To: "web", Endpoint: back})}}}
	}
	require.NoError(t, system("session").Validate())
	require.ErrorContains(t, system("page").Validate(), "endless call cycle (web page -> cart -> web page)")
	require.ErrorContains(t, system("").Validate(), `"cart".calls[0].endpoint: got nothing`)
}

func TestSpansFormATrace(t *testing.T) {
	m, w := rigOf(oneRead(),
		sv.Service{Name: "web", Time: fixed(1), Calls: inOrder(sv.Call{To: "db", Endpoint: "get"}, sv.Call{To: "log", NoWait: true}, sv.Call{To: "inbox"})},
		sv.Service{Name: "db", Endpoints: []sv.Endpoint{{Name: "put"}, {Name: "get", Time: fixed(2)}}},
		sv.Service{Name: "log", Time: fixed(4)},
		sv.Service{Name: "inbox", Messages: &sv.Messages{}, Calls: inOrder(sv.Call{To: "mail"})},
		sv.Service{Name: "mail", Time: fixed(8)}).world(t)
	spans := map[uint64]sv.Span{}
	m.Books(w, 0).Spans = func(s sv.Span) { spans[s.ID] = s }
	w.Run()
	type summary struct {
		kind, parentKind       sv.SpanKind
		service, parentService int
		endpoint               string
		took                   time.Duration
	}
	var got []summary
	for _, s := range spans { //det:ok the order is ignored
		parent := spans[s.Parent]
		require.True(t, s.Parent == 0 || parent.Trace == s.Trace)
		got = append(got, summary{s.Kind, parent.Kind, s.Place.Service, parent.Place.Service, s.Endpoint, s.To.Sub(s.From) / milli})
	}
	require.ElementsMatch(t, []summary{
		{sv.ClientSpan, "", sv.TheUsers, 0, "", 3}, {sv.ServerSpan, sv.ClientSpan, 0, sv.TheUsers, "", 3},
		{sv.ClientSpan, sv.ServerSpan, 0, 0, "get", 2}, {sv.ServerSpan, sv.ClientSpan, 1, 0, "get", 2},
		{sv.ClientSpan, sv.ServerSpan, 0, 0, "", 4}, {sv.ServerSpan, sv.ClientSpan, 2, 0, "", 4},
		{sv.ProducerSpan, sv.ServerSpan, 0, 0, "", 0}, {sv.ConsumerSpan, sv.ProducerSpan, 4, 0, "", 8},
	}, got)
}

// An attempt times out with probability 1/e and is retried once, and a request needs three calls in sequence to succeed.
// An instance that is dead from the start adds no failures once health checks have removed it.
func TestSequencesWithTimeoutsRetriesAndHealthChecks(t *testing.T) {
	call := sv.Call{To: "db", Endpoint: "get", Times: 3, Parallel: 1, Timeout: 10 * milli, Retry: kv.Fixed{Attempts: 2}}
	g := rigOf(stream{gap: fixed(10)}, sv.Service{Name: "web", Workers: 99, Endpoints: []sv.Endpoint{{Name: "ping"}, {Name: "page", Calls: inOrder(call)}}},
		sv.Service{Name: "db", Instances: 2, Workers: 99, Health: &sv.Health{Every: 10 * milli}, Endpoints: []sv.Endpoint{{Name: "put"}, {Name: "get", Time: spread(10)}}})
	g.Users.Entries = []sv.Entry{{To: "web", Endpoint: "ping"}, {To: "web", Endpoint: "page", Weight: 4}}
	entries := g.at(0, sim.Crash{Node: 1}).until(40_000).run(t).record.Entries
	require.Equal(t, entries[0].Ended.All(), entries[0].Ended.Good())
	require.InDelta(t, math.Pow(1-math.Exp(-2), 3), float64(entries[1].Ended.Good())/float64(entries[1].Ended.All()), 0.03)
}

func TestEntriesCountTheOperationsOfACrashedUser(t *testing.T) {
	g := rigOf(stream{gap: fixed(10)}, sv.Service{Name: "a", Time: fixed(1000)}, sv.Service{Name: "b", Time: fixed(1000)})
	g.Users.Entries = []sv.Entry{{To: "a"}, {To: "b"}}
	entries := g.at(205, sim.Crash{Node: 2}).until(300).run(t).record.Entries
	require.Equal(t, 20, entries[0].Ended[sv.Crashed]+entries[1].Ended[sv.Crashed])
}
