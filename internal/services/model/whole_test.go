package services_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	sv "lightcone/internal/services/model"
	"lightcone/internal/testkit/tier"
	"lightcone/models/network"
	"lightcone/protocols/kv"
	"lightcone/sim"
)

func anyOf[T any](r *sim.Rand, of ...T) T { return of[r.IntN(len(of))] }

// randomFaultySystem generates a random system with every feature, under faults that end after 2 s.
func randomFaultySystem(seed uint64) *rig {
	r := new(sim.NewRand(seed))
	call := func(to string) sv.Call {
		return sv.Call{To: to, Timeout: r.Duration(10*milli, 80*milli), Deadline: anyOf(r, 0, 100*milli), Hedge: anyOf(r, 0, 5*milli), Propagate: r.Bool(0.5),
			Retry: kv.Fixed{Wait: milli, Attempts: 1 + r.IntN(3)}, Budget: anyOf(r, kv.Budget{}, kv.Budget{Max: 10, Ratio: 0.1}), Urgent: r.Bool(0.2),
			Breaker: anyOf(r, nil, &sv.Breaker{Window: 5, Open: 50 * milli}), Limit: anyOf(r, 0, 3), Fallback: anyOf(r, "", sv.OldValue, sv.Partial), Times: anyOf(r, 0, 0, 2)}
	}
	fan := call("pool")
	fan.Times, fan.Each, fan.Need, fan.Merge = 0, true, 2, milli
	g := rigOf(stream{gap: spread(10), n: 200, keys: 5, writes: 0.4},
		sv.Service{Name: "web", Workers: 4, Calls: []sv.Step{{Calls: []sv.Call{call("memo"), call("inbox"), call("copy")}}, {Calls: []sv.Call{call("job"), call("pool")}}}},
		sv.Service{Name: "memo", Cache: &sv.Cache{TTL: 30 * milli, Size: 3, SingleFlight: r.Bool(0.5), Invalidate: true}, Calls: inOrder(call("db"))},
		sv.Service{Name: "inbox", Messages: &sv.Messages{Visibility: 50 * milli, Deliveries: 20}, Calls: inOrder(sv.Call{To: "pool"}, sv.Call{To: "db"})},
		sv.Service{Name: "job", Job: &sv.Job{Steps: 2, Every: 1, Restart: 20 * milli}, Calls: inOrder(fan)},
		sv.Service{Name: "pool", Errors: 0.05, Balancer: anyOf(r, sv.Free, sv.Free, sv.TwoChoices, sv.Random), Health: &sv.Health{Every: 200 * milli, Waiting: 20 * milli},
			Scale: &sv.Scale{Min: 2, Max: 3, Every: 300 * milli, Metric: anyOf(r, sv.Backlog, sv.Utilisation)}},
		sv.Service{Name: "db", Store: true, Effects: sv.EffectsOnce},
		sv.Service{Name: "copy", Replica: &sv.Replica{Of: "db", Lag: spread(20)}})
	for i := range g.Services {
		s := &g.Services[i]
		s.Instances, s.Time, s.Silent, s.PreEmpt = 2, spread(3), r.Bool(0.3), r.Bool(0.3)
		s.Queue = sv.Queue{Limit: anyOf(r, nil, new(4)), Order: anyOf(r, sv.FIFO, sv.LIFO, sv.CoDel, sv.AdaptiveLIFO, sv.ByDeadline)}
	}
	if q := g.Services[2].Messages; r.Bool(0.2) {
		q.AtMostOnce, q.Deliveries = true, 0
	}
	g.Users.Call.Timeout, g.Users.Call.Propagate = 300*milli, true
	g.cfg = sim.Config{Seed: seed, Disk: sim.LatentDisk{Max: 4 * milli, Kept: 0.3},
		Network: network.Corrupt{P: 0.01, Undetected: 0.5, Inner: network.Duplicate{P: 0.02, Inner: sim.ConstantDelay(milli)}}}
	for range 30 {
		id, from := sim.NodeID(r.IntN(len(g.Places()))), r.Duration(1, 1900)
		fault := anyOf(r, [2]sim.Action{sim.Crash{Node: id}, sim.Recover{Node: id}}, [2]sim.Action{sim.Pause{Node: id}, sim.Resume{Node: id}},
			[2]sim.Action{sim.Slow{Node: id, Factor: 5, Work: milli / 10}, sim.Heal{}})
		g.at(from, fault[0]).at(from+r.Duration(1, 100), fault[1])
	}
	return g.until(30_000)
}

// remedied adds endpoints, cancellation, rate limits, outlier detection and the Kubernetes autoscaler to a random system.
func remedied(seed uint64) *rig {
	g, r := randomFaultySystem(seed), new(sim.NewRand(^seed))
	limit := func() *sv.RateLimit { return anyOf(r, nil, &sv.RateLimit{Rate: 150, Burst: 3}) }
	for i := range g.Services {
		s := &g.Services[i]
		s.Interruptible, s.RateLimit = r.Bool(0.5), limit()
		if !s.Store {
			s.Outliers = anyOf(r, nil, &sv.Outliers{Consecutive: 2, Every: 50 * milli, Base: 40 * milli, MaxEjected: new(1.0), Volume: 2, Hosts: 2, Deviations: 0.5})
		}
		if s.Outliers != nil {
			s.Panic = anyOf(r, nil, new(0.0))
		}
		for j := 0; j < len(s.Calls) && s.Messages == nil; j++ {
			for k := range s.Calls[j].Calls {
				c := &s.Calls[j].Calls[k]
				c.Cancel, c.RetryLimit, c.Avoid = r.Bool(0.6), limit(), r.Bool(0.5) && c.To != "db" && !c.Each
				if c.Times > 0 && r.Bool(0.5) {
					c.Times, c.Count, c.Parallel, c.Need = 0, spread(3e-6), r.IntN(3), r.IntN(3)
				}
			}
		}
	}
	web, pool := &g.Services[0], &g.Services[4]
	web.Endpoints = []sv.Endpoint{{Name: "all", Time: web.Time, Calls: web.Calls}, {Name: "some", Errors: 0.1, Calls: web.Calls[1:]}}
	web.Time, web.Calls = nil, nil
	pool.Scale.Policy, pool.Scale.Window, pool.Scale.WarmUp = anyOf(r, "", sv.Kubernetes), new(500*milli), anyOf(r, 0, 400*milli)
	pool.Scale.Min, pool.Scale.Max, pool.Scale.Target = 2, 5, anyOf(r, 0.05, 0.3)
	g.Users.Entries = []sv.Entry{{To: "web", Endpoint: "all"}, {To: "web", Endpoint: "some"}, {To: "memo"}}
	g.Users.Call.Cancel, g.Users.Call.Timeout = r.Bool(0.7), anyOf(r, 20*milli, 300*milli)
	return g
}

// anySystem alternates between the two kinds of random system.
func anySystem(seed uint64) *rig {
	if seed%2 == 0 {
		return randomFaultySystem(seed / 2)
	}
	return remedied(seed / 2)
}

func TestAllThatBeginsEnds(t *testing.T) {
	var seen sv.Tally
	canceled := 0
	for seed := range tier.Size[uint64](40, 40, 400) {
		r := anySystem(seed).run(t)
		require.Equal(t, r.Users.Asked, r.Users.Ended.All(), seed)
		for i, s := range r.Services {
			require.Equal(t, s.Arrived, s.Ended.All()+s.Canceled, "seed %d, service %d", seed, i)
			require.Equal(t, s.Accepted, s.Acknowledged+s.Dead+s.Dropped, "seed %d, service %d: no message is left", seed, i)
			canceled += s.Canceled
		}
		for i, e := range r.Edges[:len(r.Edges)-1] { // copies back off for longer
			require.Zero(t, e.Open(), "seed %d, edge %d", seed, i)
			for how, n := range e.Ended {
				seen[how] += n
			}
		}
		require.Equal(t, r.longest(), r.record.Slowest[0].To.Sub(r.record.Slowest[0].From))
	}
	require.NotContains(t, seen[:], 0, "every outcome happens")
	require.Positive(t, canceled)
}

func TestEachMessageHasOneFate(t *testing.T) {
	var seen [4]int
	for seed := range tier.Size[uint64](6, 100, 400) {
		// Crashes of the queue undo writes, and the consumer db stays down, so that messages are left at the end.
		const inbox, db = 2, 5
		g := anySystem(seed).until(2400)
		g.Services[inbox].Messages = &sv.Messages{Visibility: 200 * milli, Deliveries: int(seed % 3), AtMostOnce: seed%3 == 1}
		for i, at := range g.Places() {
			if id := sim.NodeID(i); at.Service == inbox {
				g.at(500, sim.Crash{Node: id}).at(510, sim.Recover{Node: id}).at(900, sim.Crash{Node: id}).at(910, sim.Recover{Node: id})
			} else if at.Service == db {
				g.at(1500, sim.Crash{Node: id})
			}
		}
		m, w := g.world(t)
		b := m.Books(w, g.cfg.Until)
		w.Run()
		c, stored := sv.Sum(b.Record().Periods).Services[inbox], sv.StoredMessages(b)
		require.Equal(t, c.Accepted, c.Acknowledged+c.Dead+c.Dropped+stored, seed)
		for i, n := range []int{c.Acknowledged, c.Dead, c.Dropped, stored} {
			seen[i] += n
		}
	}
	require.NotContains(t, seen, 0, "every fate occurs")
}

func TestPlantedBugsFall(t *testing.T) {
	for _, c := range [][2]string{{string(sv.LostRequest), sv.LittlesLaw}, {string(sv.IdleWorker), sv.WorkConserved},
		{string(sv.AckBeforeDisk), sv.NoMessageLost}, {string(sv.VolatileTokens), sv.OnceOnly}} {
		var violated []string
		for seed := uint64(0); seed < 50 && violated == nil; seed++ {
			g := randomFaultySystem(seed).until(3000)
			g.Bug = sv.Bug(c[0])
			violated = g.run(t).violated
		}
		require.Equal(t, c[1:], violated, c[0])
	}
}

func TestBooksAndForksChangeNothing(t *testing.T) {
	for seed := range uint64(6) {
		g := anySystem(seed).until(3000)
		want := g.run(t).result.Digest
		g.cfg.Strict = true
		_, w := g.world(t)
		require.NoError(t, w.RunUntil(sim.Time(time.Second)))
		fork, err := w.Fork()
		require.NoError(t, err)
		require.Equal(t, want, fork.Run().Digest)
		require.Equal(t, want, w.Run().Digest)
	}
}

func TestAWarmUpIsApart(t *testing.T) {
	m, w := rigOf(stream{gap: fixed(10), n: 1000}, sv.Service{Name: "db", Time: fixed(4)}).world(t)
	b := m.Books(w, 0)
	require.NoError(t, w.RunUntil(sim.Time(1230*milli)-1))
	b.Begin()
	w.Run()
	r := b.Record()
	after := sv.Sum(r.Periods[r.First:])
	require.EqualValues(t, 1230*milli, after.From)
	require.Equal(t, []int{1000 - 122, 1000 - 122}, []int{after.Users.Asked, r.Stays[0].N})
	require.Less(t, len(r.Periods), 400)
}

func TestQuantilesAreThoseOfTheSample(t *testing.T) {
	var h sv.Histogram
	r, all := sim.NewRand(1), make([]time.Duration, 10_000)
	for i := range all {
		all[i] = time.Duration(spread(10).Sample(&r))
		h.Add(all[i])
	}
	slices.Sort(all)
	for _, rank := range []int{1, 5000, 9900, 10_000} {
		require.InEpsilon(t, all[rank-1], h.Quantile(float64(rank)/10_000), 0.01)
		require.InDelta(t, rank, h.Within(all[rank-1]), 15)
	}
	h.Add(time.Second - milli)
	for range 20_000 {
		h.Add(time.Second)
	}
	require.Equal(t, time.Second, h.Quantile(0.5), "two thirds have timed out")
}

func mm1(n int) *rig {
	g := rigOf(stream{gap: spread(12.5), n: uint64(n)}, sv.Service{Name: "db", Time: spread(10)})
	return g
}

func TestARequestAllocatesNothing(t *testing.T) {
	m, w := mm1(0).world(t)
	m.Books(w, sim.Time(1000*time.Hour))
	require.Less(t, testing.AllocsPerRun(1, func() { w.Steps(100_000) }), 250.0, "of 25,000 requests")
}

func BenchmarkMM1(b *testing.B) {
	m, w := mm1(0).world(b)
	m.Books(w, sim.Time(1000*time.Hour))
	for b.Loop() {
		w.Steps(4000)
	}
	b.ReportMetric(float64(b.Elapsed())/float64(b.N)/1000, "ns/request")
}

// The database gets 50 requests per second, and can serve 100.
func Example() {
	m, err := sv.New(sv.System{
		Services: []sv.Service{
			{Name: "web", Time: fixed(2), Calls: []sv.Step{{Calls: []sv.Call{{To: "db"}}}}},
			{Name: "db", Time: fixed(10)},
		},
		Users: sv.Users{Asks: []sv.Workload{stream{gap: fixed(20)}}},
	})
	if err != nil {
		panic(err)
	}
	cfg := sim.Config{Until: sim.Minute}
	m.Configure(&cfg)
	w, _ := sim.New(cfg)
	stats := m.Books(w, cfg.Until)
	w.Run()
	all := sv.Sum(stats.Record().Periods)
	fmt.Printf("users wait %v, db is busy for %.2f of the time\n", all.Users.Latency.Quantile(0.5), all.Services[1].Busy/all.Services[1].Capacity)
	// Output: users wait 16ms, db is busy for 0.50 of the time
}
