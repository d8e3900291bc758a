package services_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	sv "lightcone/internal/services/model"
	"lightcone/protocols/kv"
	"lightcone/sim"
)

// Lindley's recursion computes the same queue without a simulator.
func TestWaitsAreThoseOfLindley(t *testing.T) {
	var asks script
	var wait, sum time.Duration
	draws := sim.NewRand(1)
	for i := range 2000 {
		gap := draws.Duration(0, 22*milli)
		if asks = append(asks, sv.Ask{Wait: gap, Open: true}); i > 0 {
			wait = max(wait+10*milli-gap, 0)
		}
		sum += wait
	}
	db := rigOf(asks, sv.Service{Name: "db", Time: fixed(10)}).run(t).Services[0]
	require.Equal(t, []float64{float64(sum), float64(sum), 2000 * 10e6, 2000 * 10e6}, []float64{db.Waited, db.Queued, db.Worked, db.Busy})
}

func TestDisciplinesUnderTwiceTheLoad(t *testing.T) {
	run := func(q sv.Queue) ran {
		return rigOf(stream{gap: fixed(5)}, sv.Service{Name: "db", Time: fixed(10.001), Queue: q}).until(10_000).run(t)
	}
	median := func(r ran) time.Duration { return r.record.Stays[0].Quantile(0.5) }
	require.InEpsilon(t, 2500*milli, median(run(sv.Queue{})), 0.01, "served at 5 s, come at half of that")
	require.LessOrEqual(t, run(sv.Queue{Order: sv.LIFO}).longest(), 16*milli)

	adaptive := run(sv.Queue{Order: sv.AdaptiveLIFO})
	require.Less(t, median(adaptive), 16*milli)
	require.Greater(t, adaptive.longest(), 50*milli, "in order for an interval")

	codel, short := run(sv.Queue{Order: sv.CoDel}), run(sv.Queue{Limit: new(3)})
	require.InEpsilon(t, 1000, codel.Services[0].Ended[sv.Shed], 0.02)
	require.Less(t, codel.longest(), 100*milli)
	require.InEpsilon(t, 1000, short.Services[0].Ended[sv.Full], 0.02)
	require.Equal(t, 3, short.Services[0].Longest)
}

func TestByDeadlineMeetsAllThatCanBeMet(t *testing.T) {
	var calls []sv.Call
	for _, place := range []time.Duration{1, 7, 4, 8, 2, 6, 3, 9, 5} {
		calls = append(calls, sv.Call{To: "db", Timeout: (10*place + 1) * milli, Propagate: true})
	}
	g := rigOf(oneRead(), sv.Service{Name: "web", Calls: []sv.Step{{Calls: calls}}}, sv.Service{Name: "db", Time: fixed(10)})
	require.Zero(t, g.run(t).Users.Ended[sv.OK])
	g.Services[1].Queue.Order = sv.ByDeadline
	require.Equal(t, 1, g.run(t).Users.Ended[sv.OK])
}

func TestAWorkerWaitsForItsCallsUnlessAsync(t *testing.T) {
	g := pair(stream{gap: fixed(0), n: 3}, sv.Call{}, sv.Service{Workers: 3, Time: fixed(10)})
	g.Services[0].Workers = 1
	require.Equal(t, 30*milli, g.run(t).longest())
	g.Services[0].Async = true
	require.Equal(t, 10*milli, g.run(t).longest())
}

func TestHealthChecks(t *testing.T) {
	r := rigOf(stream{gap: fixed(10)}, sv.Service{Name: "db", Instances: 2, Health: &sv.Health{Every: 100 * milli}}).
		at(105, sim.Crash{Node: 1}).at(1005, sim.Recover{Node: 1}).until(2000).run(t)
	require.Equal(t, []time.Duration{400}, r.marks(sv.TakenOut))
	require.Equal(t, []time.Duration{1200}, r.marks(sv.PutBack))
	require.Equal(t, 30/2, r.Users.Ended[sv.Crashed])
	require.EqualValues(t, (2*2000-(1200-105))*milli, r.Services[0].InService)
}

func TestAGroupFollowsASurge(t *testing.T) {
	g := rigOf(stream{gap: fixed(10)}, sv.Service{Name: "db", Workers: 10, Time: fixed(15),
		Scale: &sv.Scale{Max: 8, Target: 0.2, Every: time.Second, WarmUp: 500 * milli, CoolDown: 4 * time.Second}})
	g.Users.Surges = []sv.Surge{{At: 2 * time.Second, For: 3 * time.Second, Factor: 5}}
	r := g.until(10_000).run(t)
	require.Equal(t, 700+1500, r.Users.Asked)
	require.Equal(t, []time.Duration{3500, 8000}, r.marks(sv.Scaled))
	require.EqualValues(t, (10_000+3*4500)*milli, r.Services[0].InService, "7.5 workers are a fifth of those of four instances")
}

func TestAGroupFollowsABacklog(t *testing.T) {
	g := pair(stream{gap: fixed(1), n: 50}, sv.Call{}, sv.Service{Time: fixed(300), Scale: &sv.Scale{Max: 8, Metric: sv.Backlog, Every: time.Second}})
	g.Services[0].Messages = &sv.Messages{}
	require.Equal(t, "db scales from 1 to 5", g.until(1500).run(t).record.Marks[0].Text, "47 are left, ten for each")
}

func TestOldReportsSendAllToOne(t *testing.T) {
	g := rigOf(stream{gap: spread(1.25)}, sv.Service{Name: "db", Instances: 10, Time: spread(10), Balancer: sv.LeastLoaded}).until(10_000)
	fresh := g.run(t).Services[0].Waited
	g.Services[0].Reports = 500 * milli
	require.Greater(t, g.run(t).Services[0].Waited, 10*fresh)
}

func TestHashingMovesOnlyTheKeysOfWhoGoes(t *testing.T) {
	g := pair(stream{gap: fixed(1), keys: 200}, sv.Call{}, sv.Service{}).at(3000, sim.Crash{Node: 1}).until(6000)
	g.Services[0] = sv.Service{Name: "memo", Instances: 4, Balancer: sv.Hash, Cache: &sv.Cache{}, Health: &sv.Health{Every: 10 * milli}, Calls: g.Services[0].Calls}
	require.InDelta(t, 200+200/4, g.run(t).Services[0].Misses, 25, "4 standard deviations of a quarter of 200")
}

func TestCaches(t *testing.T) {
	run := func(c sv.Cache, asks sv.Workload) ran {
		g := pair(asks, sv.Call{}, sv.Service{Workers: 100, Time: fixed(9.5), Store: true})
		g.Services[0].Cache = &c
		return g.run(t)
	}
	require.Equal(t, 2, run(sv.Cache{Size: 2}, script{{Key: 1}, {Key: 2}, {Key: 1}, {Key: 3}, {Key: 1}, {Key: 2}}).Services[0].Hits)
	require.Equal(t, 2, run(sv.Cache{TTL: 50 * milli}, script{{}, {Wait: 49 * milli}, {Wait: milli}}).Services[0].Misses)

	stampede := stream{gap: fixed(1), n: 30}
	require.Equal(t, 10, run(sv.Cache{}, stampede).Services[1].Arrived)
	single := run(sv.Cache{SingleFlight: true}, stampede)
	require.Equal(t, []int{1, 9, 30}, []int{single.Services[1].Arrived, single.Services[0].Joined, single.Users.Ended[sv.OK]})

	require.Equal(t, 1, run(sv.Cache{}, script{{}, {Write: true}, {}}).Users.Stale)
	require.Zero(t, run(sv.Cache{Invalidate: true}, script{{}, {Write: true}, {}}).Users.Stale)
}

func TestAReplicaLagsAndCatchesUp(t *testing.T) {
	g := rigOf(script{{Write: true}, {Wait: 40 * milli}, {Wait: 20 * milli}, {Wait: 3 * time.Second}},
		sv.Service{Name: "web", Calls: inOrder(sv.Call{To: "db", On: sv.Writes}, sv.Call{To: "copy", On: sv.Reads})},
		sv.Service{Name: "db", Store: true}, sv.Service{Name: "copy", Replica: &sv.Replica{Of: "db", Lag: fixed(50)}})
	require.Equal(t, 1, g.run(t).Users.Stale)
	require.Equal(t, 2, g.at(45, sim.Crash{Node: 2}).at(55, sim.Recover{Node: 2}).run(t).Users.Stale)
}

func queued(n uint64, q sv.Messages, consumer sv.Service) *rig {
	g := pair(stream{gap: fixed(1), n: n}, sv.Call{}, consumer)
	g.Services[0].Messages = &q
	return g
}

func TestMessages(t *testing.T) {
	q, worker := sv.Messages{Visibility: 100 * milli}, sv.Service{Time: fixed(10), Effects: sv.EffectsCounted}
	r := queued(5, q, worker).run(t)
	require.Zero(t, r.longest(), "the sender does not wait")
	require.Equal(t, []int{5, 5, 0}, []int{r.Services[0].Deepest, r.Services[0].Acknowledged, r.Services[1].Longest})

	crash := func(g *rig, id sim.NodeID) ran {
		return g.at(15, sim.Crash{Node: id}).at(40, sim.Recover{Node: id}).run(t)
	}
	r = crash(queued(5, q, worker), 1)
	require.Equal(t, (11+100+10-2)*milli, r.record.Ages[0].Quantile(1), "the second comes again when it is visible")
	require.Equal(t, 5, r.Services[1].Effects)
	r = crash(queued(5, sv.Messages{AtMostOnce: true}, worker), 1)
	require.Equal(t, []int{1, 4}, []int{r.Services[0].Dropped, r.Services[1].Effects})

	require.Equal(t, 1, crash(queued(5, q, worker), 0).Services[1].Repeated, "an acknowledgement found the queue down")
	worker.Effects = sv.EffectsOnce
	require.Equal(t, 5, crash(queued(5, q, worker), 0).Services[1].Effects)
	require.Equal(t, 5, queued(5, q, worker).at(5, sim.OmitSends{Node: 1, P: 1, Max: 1}).run(t).Services[0].Acknowledged)

	q.Deliveries, q.Limit, worker.Errors = 3, 4, 1
	r = queued(5, q, worker).run(t)
	require.Equal(t, []int{1, 4, 12}, []int{r.Users.Ended[sv.Full], r.Services[0].Dead, r.Services[1].Arrived})
}

func TestAJobGoesBackToItsCheckpoint(t *testing.T) {
	job := func(more ...sv.Service) *rig {
		return rigOf(oneRead(), append([]sv.Service{
			{Name: "job", Job: &sv.Job{Steps: 10, Every: 4, Checkpoint: &sv.Call{To: "disk"}, Restart: 50 * milli}, Calls: inOrder(sv.Call{To: "gpu", Each: true})},
			{Name: "gpu", Instances: 2, Time: fixed(10), PreEmpt: len(more) > 0}, {Name: "disk", Time: fixed(3)}}, more...)...).until(1000)
	}
	require.Equal(t, (10*10+2*3)*milli, job().run(t).longest())

	r := job(sv.Service{Name: "other", Own: fixed(68), Calls: inOrder(sv.Call{To: "gpu", Urgent: true})}).at(100, sim.Crash{Node: 4}).run(t)
	require.Equal(t, (68+50+6*10+3)*milli, r.longest())
	require.Equal(t, []int{1, 2}, []int{r.Services[1].Ended[sv.PreEmpted], r.Services[0].Undone})

	g := job().at(68, sim.Crash{Node: 0}).at(70, sim.Recover{Node: 0})
	g.Users.Call.Retry = kv.Fixed{Wait: 20 * milli}
	require.Equal(t, (68+1+20+6*10+3)*milli, g.run(t).longest())
}

func TestServing(t *testing.T) {
	g := rigOf(oneRead(), sv.Service{Name: "web", Instances: 2, Calls: inOrder(sv.Call{To: "ads", Fallback: sv.Partial}, sv.Call{To: "db"})},
		sv.Service{Name: "ads"}, sv.Service{Name: "db", Instances: 2, Store: true})
	for id, want := range []bool{true, true, true, false, false} {
		m, w := g.world(t)
		require.NoError(t, w.RunUntil(1))
		require.NoError(t, w.Act(sim.Crash{Node: sim.NodeID(id)}))
		require.Equal(t, want, m.Serving(w.View()), m.Name(sim.NodeID(id)))
	}
}
