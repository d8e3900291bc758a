package services_test

import (
	"math"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	sv "lightcone/internal/services/model"
	"lightcone/internal/testkit/long"
	"lightcone/protocols/kv"
	"lightcone/sim"
)

func (r ran) failedShare() float64 {
	return 1 - float64(r.Users.Ended.Good())/float64(r.Users.Ended.All())
}

// With one of two instances dead, a call fails if the first choice and all the choices for its retry are that instance.
func TestRetriesAvoidTheFailedInstance(t *testing.T) {
	for name, c := range map[string]struct {
		call    sv.Call
		service sv.Service
		want    float64
	}{
		"without avoid":         {sv.Call{}, sv.Service{Balancer: sv.Random}, 1.0 / 4},
		"one more choice":       {sv.Call{Avoid: true}, sv.Service{Balancer: sv.Random}, 1.0 / 8},
		"three more choices":    {sv.Call{Avoid: true, Reselect: 3}, sv.Service{Balancer: sv.Random}, 1.0 / 32},
		"after a timeout":       {sv.Call{Avoid: true, Timeout: 20 * milli}, sv.Service{Balancer: sv.Random, Silent: true}, 1.0 / 8},
		"until a health check":  {sv.Call{Avoid: true}, sv.Service{Balancer: sv.Random, Health: &sv.Health{Every: 5 * time.Second, Out: 1}}, 1.0 / 8 / 4},
		"round robin":           {sv.Call{Avoid: true}, sv.Service{}, 0},
		"least loaded":          {sv.Call{Avoid: true}, sv.Service{Balancer: sv.LeastLoaded}, 0},
		"the next highest hash": {sv.Call{Avoid: true}, sv.Service{Balancer: sv.Hash}, 0},
	} {
		c.service.Name, c.service.Instances, c.service.Workers, c.service.Time = "api", 2, 50, fixed(5)
		g := rigOf(stream{gap: spread(1), keys: 100}, c.service)
		g.Users.Call, g.Users.Call.Retry = c.call, kv.Fixed{Wait: 10 * milli, Attempts: 2}
		require.InDelta(t, c.want, g.at(0, sim.Crash{Node: 0}).until(20_000).run(t).failedShare(), 4*math.Sqrt(c.want/20_000), name)
	}
}

// A bucket of one token is an M/D/1/1 queue, whose losses follow Erlang's formula. Retries after a long random wait are
// nearly Poisson too, so with two attempts the share b of attempts lost solves b = a/(1+a) for the load a = ρ(1+b).
func TestARateLimitOfOneTokenMatchesErlang(t *testing.T) {
	const rho = 0.5
	g := rigOf(stream{gap: spread(10 / rho), n: 30_000}, sv.Service{Name: "api", RateLimit: &sv.RateLimit{Rate: 100, Burst: 1}})
	r := g.run(t)
	require.InEpsilon(t, rho/(1+rho), r.failedShare(), 0.03)
	require.Equal(t, r.Users.Ended[sv.Shed], r.Users.Limited)

	b := 0.0
	for range 100 {
		b = rho * (1 + b) / (1 + rho*(1+b))
	}
	g.Users.Call = sv.Call{Timeout: time.Second, Retry: kv.FullJitter{Base: time.Minute, Cap: time.Minute, Attempts: 2}}
	require.InEpsilon(t, b*b, g.run(t).failedShare(), 0.07)
}

// The generic cell rate algorithm (ITU-T I.371) admits the same requests as a token bucket, without counting tokens.
func TestARateLimitMatchesTheCellRateAlgorithm(t *testing.T) {
	const interval, burst = 10 * milli, 7
	var asks script
	var now, due time.Duration
	r, admitted := sim.NewRand(1), 0
	for range 5000 {
		wait := r.Duration(0, 18) * milli
		asks, now = append(asks, sv.Ask{Wait: wait, Open: true}), now+wait
		if now >= due-(burst-1)*interval {
			due, admitted = max(due, now)+interval, admitted+1
		}
	}
	require.Less(t, admitted, 4700)
	require.Equal(t, admitted, rigOf(asks, sv.Service{Name: "api", RateLimit: &sv.RateLimit{Rate: 100, Burst: burst}}).run(t).Users.Ended[sv.OK])
}

// Each instance has its own bucket, so the service's limit falls when health checks remove one.
func TestARateLimitIsPerInstance(t *testing.T) {
	g := rigOf(stream{gap: fixed(1)}, sv.Service{Name: "api", Instances: 3, Health: &sv.Health{}, RateLimit: &sv.RateLimit{Rate: 50}})
	r := g.at(4000, sim.Crash{Node: 0}).until(10_000).run(t)
	require.InDelta(t, 3*50+50*(4+10+10), r.Users.Ended.Good(), 3)
}

func TestRetriesTakeTokens(t *testing.T) {
	for name, call := range map[string]sv.Call{
		"retries": {Timeout: 20 * milli, Retry: kv.Fixed{Wait: milli, Attempts: 5}},
		"hedges":  {Timeout: 20 * milli, Hedge: 10 * milli},
	} {
		g := rigOf(stream{gap: fixed(5)}, sv.Service{Name: "api", Instances: 2, Workers: 100, Time: fixed(50)})
		g.Users.Call, g.Users.Call.RetryLimit = call, &sv.RateLimit{Rate: 20, Burst: 30}
		e := g.until(10_000).run(t).Edges[0]
		require.InDelta(t, 30+20*10, e.Retries+e.Hedges, 2, name)
		require.Positive(t, e.Denied)
	}
}

// ejecting returns a system whose first instances are dead from the start, with a request every 10 ms.
func ejecting(instances, dead int, o sv.Outliers) *rig {
	g := rigOf(stream{gap: fixed(10)}, sv.Service{Name: "api", Instances: instances, Workers: 10, Time: fixed(1), Outliers: &o})
	for id := range sim.NodeID(dead) {
		g.at(0, sim.Crash{Node: id})
	}
	return g
}

func wholeSeconds(ms []time.Duration) (s []int) {
	for _, d := range ms {
		s = append(s, int(d/1000))
	}
	return s
}

// By Envoy's documentation, the n-th ejection lasts n times 30 s, at most 300 s, and ends at the next 10 s sweep.
func TestEjectionsGrowLonger(t *testing.T) {
	g := ejecting(10, 1, sv.Outliers{})
	g.Users.Asks = []sv.Workload{stream{gap: fixed(100)}}
	var want []int
	for n, at := 1, 0; n <= 12; n++ {
		at += min(30*n, 300) + 10 // the five failures take about 5 s
		want = append(want, at)
	}
	r := g.until(time.Duration(want[11]) * 1000).run(t)
	require.Equal(t, want, wholeSeconds(r.marks(sv.PutBack)))
	require.Equal(t, 5*12, r.Users.Ended[sv.Crashed])

	g.Users.Call.Retry = kv.Fixed{Attempts: 2}
	r = g.run(t)
	require.Equal(t, []int{0, 5 * 12}, []int{r.Users.Ended[sv.Crashed], r.Edges[0].Retries})
}

func TestEjectionsShortenWhileAnInstanceIsHealthy(t *testing.T) {
	for healthy, want := range map[time.Duration][]int{5: {40, 110, 210}, 15: {40, 110, 190}, 25: {40, 110, 170}} {
		r := ejecting(10, 1, sv.Outliers{}).at(100_000, sim.Recover{Node: 0}).at(110_000+healthy*1000, sim.Crash{Node: 0}).until(215_000).run(t)
		require.Equal(t, want, wholeSeconds(r.marks(sv.PutBack)), healthy)
	}
}

func TestEjectionsAreLimited(t *testing.T) {
	for name, c := range map[string]struct {
		instances, dead int
		outliers        sv.Outliers
		panic           *float64
		want            float64
	}{
		"a tenth of 9 is none":        {9, 1, sv.Outliers{}, nil, 1.0 / 9},
		"a tenth of 20 is two":        {20, 3, sv.Outliers{}, nil, 1.0 / 18},
		"always one":                  {4, 2, sv.Outliers{AlwaysOne: true}, nil, 1.0 / 3},
		"half are left":               {4, 2, sv.Outliers{MaxEjected: new(1.0)}, nil, 0},
		"fewer cause a panic":         {5, 3, sv.Outliers{MaxEjected: new(1.0)}, nil, 3.0 / 5},
		"the panic can be turned off": {5, 3, sv.Outliers{MaxEjected: new(1.0)}, new(0.0), 0},
	} {
		g := ejecting(c.instances, c.dead, c.outliers)
		g.Services[0].Panic = c.panic
		require.InDelta(t, c.want, g.until(29_000).run(t).failedShare(), 0.006, name)
	}
	g := ejecting(2, 2, sv.Outliers{MaxEjected: new(1.0)})
	g.Services[0].Panic = new(0.0)
	require.Equal(t, 2*5, g.until(29_000).run(t).Edges[0].Attempts, "no instance is left to try")
}

func TestHealthChecksCountTowardThePanicThreshold(t *testing.T) {
	for dead, want := range map[int]float64{2: 0, 3: 3.0 / 5} {
		g := ejecting(5, dead, sv.Outliers{})
		g.Services[0].Outliers, g.Services[0].Panic, g.Services[0].Health = nil, new(0.5), &sv.Health{Every: 10 * milli}
		require.InDelta(t, want, g.until(10_000).run(t).failedShare(), 0.005)
	}
}

// A slow instance times out but passes its health checks, each of which ends its ejection.
func TestAPassedHealthCheckEndsAnEjection(t *testing.T) {
	for ignore, want := range map[bool]int{false: 10, true: 1} {
		g := ejecting(4, 0, sv.Outliers{AlwaysOne: true, IgnoreHealth: ignore})
		g.Services[0].Health, g.Users.Call.Timeout = &sv.Health{Every: 2 * time.Second}, 5*milli
		r := g.at(0, sim.Slow{Node: 0, Factor: 20}).until(19_900).run(t)
		require.Equal(t, []int{want, 5 * want}, []int{r.Services[0].Outliers, r.Users.Ended[sv.TimedOut]})
	}
}

// One of n values that differs from the others is sqrt(n-1) standard deviations from the mean, whatever the difference.
func TestALowSuccessRateIsEjected(t *testing.T) {
	for name, c := range map[string]struct {
		instances int
		outliers  sv.Outliers
		want      []int
	}{
		"2 deviations":       {5, sv.Outliers{}, []int{10}},
		"not 2.1 deviations": {5, sv.Outliers{Deviations: 2.1}, nil},
		"too few instances":  {4, sv.Outliers{Deviations: 1}, nil},
		"too few requests":   {11, sv.Outliers{}, nil},
	} {
		c.outliers.Consecutive, c.outliers.AlwaysOne = 1000, true
		require.Equal(t, c.want, wholeSeconds(ejecting(c.instances, 1, c.outliers).until(15_000).run(t).marks(sv.TakenOut)), name)
	}
}

func TestARateLimitCausesNoEjection(t *testing.T) {
	g := ejecting(2, 0, sv.Outliers{AlwaysOne: true})
	g.Services[0].RateLimit = &sv.RateLimit{Rate: 1}
	r := g.until(5000).run(t)
	require.Greater(t, r.failedShare(), 0.9)
	require.Zero(t, r.Services[0].Outliers)
}

// The only instance that a retry has not tried is down, so the retry must go to the other one.
func TestAvoidDoesNotBlockTheFreeBalancer(t *testing.T) {
	g := rigOf(stream{gap: fixed(10), n: 4000}, sv.Service{Name: "api", Instances: 2, Workers: 4, Time: fixed(1), Errors: 0.3, Balancer: sv.Free})
	g.Users.Call = sv.Call{Retry: kv.Fixed{Attempts: 2}, Avoid: true}
	r := g.at(0, sim.Crash{Node: 0}).until(41_000).run(t)
	require.Equal(t, 4000, r.Users.Ended.All())
	require.InDelta(t, 0.3*0.3, r.failedShare(), 0.02)

	g.Services[0].Errors, g.cfg.Faults = 0, nil
	require.Zero(t, g.at(0, sim.FailRequests{Node: 0, P: 1}).run(t).failedShare(), "a free instance that was not tried comes first")
}

func TestEndlessRetriesUseBoundedMemory(t *testing.T) {
	for name, call := range map[string]sv.Call{"avoid": {Avoid: true}, "cancel": {Cancel: true}} {
		g := rigOf(oneRead(), sv.Service{Name: "api", Instances: 3, Errors: 1})
		g.Users.Call, g.Users.Call.Retry = call, kv.Fixed{Wait: milli}
		m, w := g.world(t)
		stats := m.Books(w, 0)
		require.NoError(t, w.RunUntil(sim.Time(time.Second)))
		require.Contains(t, []int{1, 3}, sv.TrackedAttempts(stats, 3), name)
	}
}

// One of four instances always returns errors. Round robin sends it every fourth request until it has failed five times.
func TestAnInstanceWithErrorsIsEjected(t *testing.T) {
	for name, c := range map[string]struct {
		call             sv.Call
		health           *sv.Health
		attempts, failed int
	}{
		"alone":                  {sv.Call{}, nil, 5, 5},
		"with timeouts":          {sv.Call{Timeout: 5 * milli}, nil, 5, 5},
		"with retries":           {sv.Call{Retry: kv.Fixed{Attempts: 2}}, nil, 5, 0},
		"with 9 passed checks":   {sv.Call{}, &sv.Health{Every: 2 * time.Second}, 5 * 10, 5 * 10},
		"with all three at once": {sv.Call{Timeout: 5 * milli, Retry: kv.Fixed{Attempts: 2}}, &sv.Health{Every: 2 * time.Second}, 5 * 10, 0},
	} {
		g := ejecting(4, 0, sv.Outliers{AlwaysOne: true})
		g.Users.Call, g.Services[0].Health = c.call, c.health
		r := g.at(0, sim.FailRequests{Node: 0, P: 1}).until(19_900).run(t)
		require.Equal(t, []int{c.attempts, c.failed}, []int{r.Edges[0].Tried[sv.Failed], r.Users.Ended[sv.Failed]}, name)
	}
}

// In a panic, a random balancer picks one of the three bad instances out of five on every attempt.
func TestAPanicWithTimeoutsAndRetries(t *testing.T) {
	g := ejecting(5, 3, sv.Outliers{MaxEjected: new(1.0)})
	g.Services[0].Silent, g.Services[0].Balancer = true, sv.Random
	g.Users.Call = sv.Call{Timeout: 5 * milli, Retry: kv.Fixed{Attempts: 2}}
	require.InDelta(t, 0.6*0.6, g.until(29_000).run(t).failedShare(), 0.035)
}

// Each admitted request takes an exponential time, so the share 1/e of them times out.
func TestARateLimitWithTimeouts(t *testing.T) {
	g := rigOf(stream{gap: spread(10), n: 8000}, sv.Service{Name: "api", Workers: 100, Time: spread(10), RateLimit: &sv.RateLimit{Rate: 100, Burst: 1}})
	g.Users.Call.Timeout = 10 * milli
	require.InDelta(t, 1-0.5*(1-1/math.E), g.run(t).failedShare(), 0.02)
}

// Every call to a dead instance wants a retry. Tokens allow 5 + 10/s of them until a health check removes it at 5 s.
func TestRetryTokensWithHealthChecks(t *testing.T) {
	g := rigOf(stream{gap: fixed(5)}, sv.Service{Name: "api", Instances: 2, Health: &sv.Health{Every: 5 * time.Second, Out: 1}})
	g.Users.Call = sv.Call{Retry: kv.Fixed{Attempts: 2}, RetryLimit: &sv.RateLimit{Rate: 10, Burst: 5}}
	require.InDelta(t, 5+10*5, g.at(0, sim.Crash{Node: 0}).until(8000).run(t).Edges[0].Retries, 1)
}

// Every call is hedged. The hedge may follow its first attempt directly, or after the attempts of other calls.
func TestRoundRobinSpreadsHedgesEvenly(t *testing.T) {
	long.Only(t, "needs many requests")
	const calls = 200
	for instances := 2; instances <= 7; instances++ {
		for _, gap := range []float64{200, 15, 9, 6} {
			g := rigOf(stream{gap: fixed(gap), n: calls}, sv.Service{Name: "api", Instances: instances, Workers: 10, Time: fixed(30)})
			g.Users.Call = sv.Call{Hedge: 20 * milli, Cancel: true}
			for _, load := range g.run(t).record.Loads[0] {
				require.InDelta(t, 2.0*calls/float64(instances), load.Arrived, 1, "%d instances, a call every %v ms", instances, gap)
			}
		}
	}
}
