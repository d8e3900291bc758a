package services_test

import (
	"fmt"
	"math"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	sv "lightcone/internal/services/model"
	"lightcone/protocols/kv"
	"lightcone/sim"
)

// With constant times, one operation's latency is a sum that can be computed by hand.
func TestWhatACallTakes(t *testing.T) {
	a, b := sv.Call{To: "a"}, sv.Call{To: "b"}
	thrice := kv.Fixed{Wait: 2 * milli, Attempts: 3}
	for _, c := range []struct {
		name  string
		calls []sv.Step
		ms    time.Duration
		ends  sv.Outcome
	}{
		{"in order", inOrder(a, b), 10 + 30, sv.OK},
		{"at once", []sv.Step{{Calls: []sv.Call{a, b}}}, 30, sv.OK},
		{"not waited for", inOrder(sv.Call{To: "b", NoWait: true}, a), 10, sv.OK},
		{"for writes only", inOrder(sv.Call{To: "b", On: sv.Writes}, a), 10, sv.OK},
		{"timeout", inOrder(sv.Call{To: "b", Timeout: 7 * milli}, a), 7, sv.TimedOut},
		{"the first failure ends a step", []sv.Step{{Calls: []sv.Call{b, {To: "bad"}}}}, 5, sv.Failed},
		{"retries", inOrder(sv.Call{To: "bad", Retry: thrice}), 3*5 + 2*2, sv.Failed},
		{"a deadline cuts an attempt short", inOrder(sv.Call{To: "b", Timeout: 7 * milli, Retry: thrice, Deadline: 12 * milli}), 12, sv.TimedOut},
		{"a budget of four allows one retry", inOrder(sv.Call{To: "bad", Retry: thrice, Budget: kv.Budget{Max: 4, Ratio: 1}}), 2*5 + 2, sv.Failed},
		{"partial", inOrder(sv.Call{To: "bad", Fallback: sv.Partial}, a), 5 + 10, sv.Degraded},
		{"no old value", inOrder(sv.Call{To: "bad", Fallback: sv.OldValue}), 5, sv.Failed},
		{"times, at one worker", inOrder(sv.Call{To: "a", Times: 4}), 4 * 10, sv.OK},
		{"three of four", inOrder(sv.Call{To: "a", Times: 4, Need: 3}), 3 * 10, sv.OK},
		{"a bulkhead", inOrder(sv.Call{To: "a", Times: 4, Limit: 3}), 0, sv.Bulkhead},
		{"a bulkhead with room", inOrder(sv.Call{To: "a", Times: 4, Limit: 4}), 40, sv.OK},
		{"shards", inOrder(sv.Call{To: "shard", Each: true, Merge: milli}), 100/4 + 4, sv.OK},
		{"a pool, in waves", inOrder(sv.Call{To: "pool", Times: 7, Timeout: 11 * milli}), 3 * 10, sv.OK},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := rigOf(oneRead(), sv.Service{Name: "web", Calls: c.calls}, sv.Service{Name: "a", Time: fixed(10)}, sv.Service{Name: "b", Time: fixed(30)},
				sv.Service{Name: "bad", Time: fixed(5), Errors: 1}, sv.Service{Name: "shard", Instances: 4, Time: fixed(100), Split: true},
				sv.Service{Name: "pool", Instances: 3, Time: fixed(10), Balancer: sv.Free}).run(t)
			require.Equal(t, c.ms*milli, r.longest())
			require.Equal(t, 1, r.Users.Ended[c.ends], r.Users.Ended)
		})
	}
}

// pair is a system in which a service with many workers (node 0) calls another service.
func pair(asks sv.Workload, c sv.Call, db sv.Service) *rig {
	c.To, db.Name = "db", "db"
	return rigOf(asks, sv.Service{Name: "web", Workers: 1000, Calls: inOrder(c)}, db)
}

func TestAHedgeAsksAnother(t *testing.T) {
	for _, b := range []sv.Balancer{sv.Random, sv.RoundRobin, sv.TwoChoices, sv.LeastLoaded, sv.Free} {
		r := pair(stream{gap: fixed(1000), n: 20}, sv.Call{Hedge: 15 * milli}, sv.Service{Instances: 2, Time: fixed(10), Balancer: b}).
			at(1, sim.Slow{Node: 1, Factor: 50}).run(t)
		require.Equal(t, (15+10)*milli, r.longest(), b)
		require.Equal(t, r.Edges[1].Hedges, r.Services[1].Vain)
	}
}

func TestTheDeadRefuseAndTheSilentTimeOut(t *testing.T) {
	run := func(silent bool) ran {
		return pair(stream{gap: fixed(100), n: 3}, sv.Call{Timeout: 50 * milli}, sv.Service{Time: fixed(10), Silent: silent}).at(105, sim.Crash{Node: 1}).run(t)
	}
	dead, silent := run(false), run(true)
	require.Equal(t, 3, dead.Users.Ended[sv.Crashed])
	require.EqualValues(t, (5+1+1+1)*milli, dead.Users.Latency.Sum, "one is reset, two are refused")
	require.Equal(t, 3, dead.Services[1].Blamed)
	require.EqualValues(t, 3*50*milli, silent.Users.Latency.Sum)
}

func TestABreakerOpensProbesAndCloses(t *testing.T) {
	call := sv.Call{Breaker: &sv.Breaker{Window: 4, Open: 95 * milli, Probes: 2}, Fallback: sv.OldValue}
	r := pair(stream{gap: fixed(10), n: 50}, call, sv.Service{Time: fixed(2)}).at(105, sim.Crash{Node: 1}).at(250, sim.Recover{Node: 1}).run(t)
	require.Equal(t, []time.Duration{121, 221}, r.marks(sv.BreakerOpens), "at the second refusal, and at that of the probe")
	require.Equal(t, []time.Duration{332}, r.marks(sv.BreakerCloses))
	require.Equal(t, 9+9, r.Edges[1].Ended[sv.BreakerOpen])
	require.Equal(t, 2+9+1+9, r.Users.Ended[sv.Degraded])
}

func TestADeadlineIsHandedOn(t *testing.T) {
	g := pair(stream{gap: fixed(1), n: 10}, sv.Call{}, sv.Service{Time: fixed(50)})
	g.Users.Call.Timeout = 70 * milli
	require.Equal(t, 10, g.run(t).Services[1].Served)
	g.Users.Call.Propagate = true
	require.Equal(t, sv.Tally{sv.OK: 2, sv.Late: 8}, g.run(t).Services[1].Ended)
}

func TestChances(t *testing.T) {
	const n = 4000
	two := []sv.Call{{To: "db", Chance: new(0.2)}, {To: "db", Chance: new(0.5)}}
	for _, oneOf := range []bool{false, true} {
		r := rigOf(stream{gap: fixed(10), n: n}, sv.Service{Name: "web", Calls: []sv.Step{{Calls: two, OneOf: oneOf}}}, sv.Service{Name: "db", Time: fixed(1)}).run(t)
		none := map[bool]float64{false: 0.8 * 0.5, true: 1 - 0.7}[oneOf]
		require.InDeltaSlice(t, []float64{0.2, 0.5, none}, []float64{float64(r.Edges[1].Calls) / n, float64(r.Edges[2].Calls) / n, r.Users.Latency.Within(0) / n}, 2/math.Sqrt(n))
	}
}

func TestTheCriticalPath(t *testing.T) {
	both := sv.Step{Calls: []sv.Call{{To: "quick"}, {To: "db", Timeout: 20 * milli, Retry: kv.Fixed{Wait: 3 * milli, Attempts: 2}}}}
	g := rigOf(script{{Wait: milli}}, sv.Service{Name: "web", Time: fixed(2), Calls: []sv.Step{both}}, sv.Service{Name: "db", Time: fixed(10)}, sv.Service{Name: "quick", Time: fixed(1)})
	g.cfg.Network = sim.ConstantDelay(milli)
	var legs []string
	for _, l := range g.at(1, sim.Slow{Node: 1, Factor: 3}).at(10, sim.Heal{}).run(t).record.Slowest[0].Legs {
		legs = append(legs, fmt.Sprint(g.Services[l.Service].Name, " ", l.Doing, " ", l.To.Sub(l.From)))
	}
	require.Equal(t, []string{"web network 1ms", "web working 2ms", "db network 1ms", "db working 19ms", "web held back 3ms",
		"db network 1ms", "db waiting 7ms", "db working 10ms", "db network 1ms", "web network 1ms"}, legs)
}
