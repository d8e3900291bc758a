package services_test

import (
	"math"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	sv "lightcone/internal/services/model"
	"lightcone/internal/testkit/long"
	"lightcone/models/dist"
	"lightcone/models/network"
	"lightcone/protocols/kv"
	"lightcone/sim"
)

// An M/M/1 queue whose requests are canceled after a fixed time has closed forms for the share that is lost (Barrer,
// Operations Research 5(5), 1957), whether or not processing can be interrupted.
func TestCanceledTimeoutsMatchBarrer(t *testing.T) {
	const n, rho, patience = 40_000, 1.2, 3.0 // the patience is in mean service times
	e := math.Exp(patience * (rho - 1))
	for _, order := range []sv.Order{sv.FIFO, sv.ByDeadline} {
		for interruptible, want := range map[bool]float64{true: (1 - rho) * e / (1 - rho*e), false: (1 - rho) * rho * e / (1 - rho*rho*e)} {
			g := rigOf(stream{gap: spread(10 / rho), n: n}, sv.Service{Name: "db", Time: spread(10), Interruptible: interruptible, Queue: sv.Queue{Order: order}})
			g.Users.Call = sv.Call{Timeout: patience * 10 * milli, Cancel: true}
			require.InEpsilon(t, want, float64(g.run(t).Services[0].Canceled)/n, 0.04, "%s, interruptible %v", order, interruptible)
		}
	}
}

// Two instances that both get every request, and both stop when one has finished, act as one that is twice as fast.
func TestImmediateHedgesDoubleTheSpeed(t *testing.T) {
	g := rigOf(stream{gap: spread(10), n: 30_000}, sv.Service{Name: "db", Instances: 2, Time: spread(10), Interruptible: true})
	g.Users.Call = sv.Call{Hedge: 1, Cancel: true}
	r := g.run(t)
	require.InEpsilon(t, 1/(2*0.1-0.1), meanMillis(&r.Users.Latency), 0.05)
}

// Exponential work is memoryless, so a fan-out that is canceled after k responses uses k mean service times in all.
func TestAFanOutCancelsTheCallsItDoesNotNeed(t *testing.T) {
	for cancel, want := range map[bool]float64{true: 2, false: 5} {
		r := rigOf(stream{gap: fixed(200), n: 4000}, sv.Service{Name: "web", Calls: inOrder(sv.Call{To: "db", Each: true, Need: 2, Cancel: cancel})},
			sv.Service{Name: "db", Instances: 5, Time: spread(10), Interruptible: true}).run(t)
		require.InEpsilon(t, want*10e6, r.Services[1].Busy/4000, 0.04)
	}
}

func TestCancellationSpreadsDownstream(t *testing.T) {
	for name, c := range map[string]struct {
		timeout       time.Duration
		interruptible bool
		web, db       float64 // busy ms
	}{
		"processing ends, and no call is made": {4, false, 10, 0},
		"processing is interrupted":            {4, true, 4, 0},
		"the call is canceled in turn":         {15, true, 15, 5},
		"only the waiting caller is freed":     {15, false, 15, 20},
	} {
		g := rigOf(oneRead(), sv.Service{Name: "web", Time: fixed(10), Interruptible: c.interruptible, Calls: inOrder(sv.Call{To: "db"})},
			sv.Service{Name: "db", Time: fixed(20), Interruptible: c.interruptible})
		g.Users.Call = sv.Call{Timeout: c.timeout * milli, Cancel: true}
		r := g.run(t)
		require.Equal(t, []float64{c.web, c.db}, []float64{r.Services[0].Busy / 1e6, r.Services[1].Busy / 1e6}, name)
	}
}

func TestAFailedRequestCancelsItsOtherCalls(t *testing.T) {
	r := rigOf(oneRead(), sv.Service{Name: "web", Calls: []sv.Step{{Calls: []sv.Call{{To: "slow", Cancel: true}, {To: "bad"}}}}},
		sv.Service{Name: "slow", Time: fixed(50), Interruptible: true}, sv.Service{Name: "bad", Time: fixed(3), Errors: 1}).run(t)
	require.Equal(t, 3e6, r.Services[1].Busy)
}

func TestACancellationMayOvertakeItsRequest(t *testing.T) {
	g := rigOf(stream{gap: fixed(100), n: 200}, sv.Service{Name: "db", Time: fixed(50), Interruptible: true})
	g.Users.Call, g.cfg.Network = sv.Call{Timeout: 1, Cancel: true}, network.Latency{Law: dist.Uniform{Hi: 10e6}}
	require.Equal(t, 200, g.run(t).Services[0].Canceled)
}

// A half-open breaker admits one probe. If that is canceled, the breaker must admit another.
func TestACanceledProbeDoesNotJamTheBreaker(t *testing.T) {
	g := rigOf(stream{gap: fixed(100), n: 20}, sv.Service{Name: "web", Calls: inOrder(sv.Call{To: "db", Breaker: &sv.Breaker{Window: 1, Open: 150 * milli}})},
		sv.Service{Name: "db", Time: fixed(5), Interruptible: true})
	g.Users.Call = sv.Call{Timeout: 20 * milli, Cancel: true}
	r := g.at(50, sim.Crash{Node: 1}).at(150, sim.Recover{Node: 1}).at(160, sim.Slow{Node: 1, Factor: 10}).at(550, sim.Heal{}).run(t)
	require.Equal(t, []time.Duration{605}, r.marks(sv.BreakerCloses))
}

// peer is a model of hedged and retried calls to single-worker instances that shares no code with the package. It
// rescans all requests at every event. Times are in ms.
type peer struct {
	hedge, timeout float64
	attempts       int
	dead           bool // instance 0 never responds; after detected, health checks have removed it
	detected       float64

	now     float64
	rand    sim.Rand
	queues  [10][]*peerAttempt // the head is being processed until its done time
	pending []*peerCall
	took    []float64
	failed  int
}

type peerCall struct {
	began, hedgeAt float64
	tries          int
	open           []*peerAttempt
}

type peerAttempt struct {
	call          *peerCall
	at            int
	expires, done float64
}

func (p *peer) send(c *peerCall, not int) {
	at := p.rand.IntN(len(p.queues))
	for at == not || at == 0 && p.dead && p.now > p.detected {
		at = p.rand.IntN(len(p.queues))
	}
	a := &peerAttempt{c, at, p.now + p.timeout, math.Inf(1)}
	c.open, p.queues[at], c.hedgeAt = append(c.open, a), append(p.queues[at], a), math.Inf(1)
	if not < 0 {
		c.tries, c.hedgeAt = c.tries+1, p.now+p.hedge
	}
}

// cancel removes an attempt from its call and, unless it is being processed, from its queue.
func (p *peer) cancel(a *peerAttempt) {
	is := func(b *peerAttempt) bool { return a == b }
	if a.call.open = slices.DeleteFunc(a.call.open, is); math.IsInf(a.done, 1) {
		p.queues[a.at] = slices.DeleteFunc(p.queues[a.at], is)
	}
}

func (p *peer) end(c *peerCall) {
	for len(c.open) > 0 {
		p.cancel(c.open[0])
	}
	p.took, p.pending = append(p.took, p.now-c.began), slices.DeleteFunc(p.pending, func(d *peerCall) bool { return c == d })
}

func (p *peer) expire(a *peerAttempt) {
	p.cancel(a)
	if c := a.call; len(c.open) == 0 && c.tries < p.attempts {
		p.send(c, -1)
	} else if len(c.open) == 0 {
		p.failed++
		p.end(c)
	}
}

func (p *peer) run(n int, gap, work float64) {
	for arrival := 0.0; len(p.took) < n; {
		next, do := arrival, func() {
			c := &peerCall{began: p.now}
			p.pending, arrival = append(p.pending, c), p.now-gap*math.Log(1-p.rand.Float64())
			p.send(c, -1)
		}
		consider := func(at float64, f func()) {
			if at < next {
				next, do = at, f
			}
		}
		for i, q := range p.queues {
			if len(q) == 0 || i == 0 && p.dead {
				continue
			}
			if math.IsInf(q[0].done, 1) {
				q[0].done = p.now - work*math.Log(1-p.rand.Float64())
			}
			consider(q[0].done, func() {
				if p.queues[i] = q[1:]; slices.Contains(q[0].call.open, q[0]) {
					p.end(q[0].call)
				}
			})
		}
		for _, c := range p.pending {
			consider(c.hedgeAt, func() { p.send(c, c.open[0].at) })
			consider(c.open[0].expires, func() { p.expire(c.open[0]) })
		}
		p.now = next
		do()
	}
	slices.Sort(p.took)
}

func TestCanceledHedgesMatchAnIndependentModel(t *testing.T) {
	n := long.Size(30_000, 300_000)
	within := 12 / math.Sqrt(float64(n))
	for name, p := range map[string]*peer{
		"alone":                     {hedge: 30, timeout: 10_000, attempts: 1},
		"with timeouts":             {hedge: 15, timeout: 20, attempts: 1},
		"with timeouts and retries": {hedge: 15, timeout: 20, attempts: 2},
		"with health checks too":    {hedge: 15, timeout: 20, attempts: 2, dead: true, detected: float64(n)},
	} {
		if !p.dead && !long.On() { // the last case includes the others' mechanisms
			continue
		}
		const work = 10
		gap := 2.0
		if p.dead { // at the same load, the nine other instances are close to collapse, and the median varies by 2 % between seeds
			gap = 3
		}
		g := rigOf(stream{gap: spread(gap), n: uint64(n)}, sv.Service{Name: "api", Instances: 10, Time: spread(work), Balancer: sv.Random, Silent: true})
		g.Users.Call = sv.Call{Hedge: time.Duration(p.hedge) * milli, Timeout: time.Duration(p.timeout) * milli, Retry: kv.Fixed{Attempts: p.attempts}, Cancel: true}
		if p.dead { // the third check fails when the fourth begins
			g.Services[0].Health = &sv.Health{Every: time.Duration(p.detected) * milli / 4}
			g.at(0, sim.Crash{Node: 0}).until(time.Duration(n) * time.Duration(gap))
		}
		p.rand = sim.NewRand(1)
		p.run(n, gap, work)
		users := g.run(t).Users
		require.InEpsilon(t, p.took[n/2], float64(users.Latency.Quantile(0.5))/1e6, within, name)
		require.InEpsilon(t, p.took[n*99/100], float64(users.Latency.Quantile(0.99))/1e6, within, name)
		require.InDelta(t, float64(p.failed)/float64(n), float64(users.Ended[sv.TimedOut])/float64(users.Ended.All()), within/5, name)
	}
}

// Calls with two timeouts are canceled in the middle of a queue that holds 100,000 requests.
func BenchmarkCancelInALongQueue(b *testing.B) {
	call := func(timeout time.Duration) sv.Call {
		return sv.Call{To: "db", Chance: new(0.5), Timeout: timeout, Cancel: true}
	}
	for b.Loop() {
		_, w := rigOf(stream{gap: spread(0.1), n: 200_000},
			sv.Service{Name: "web", Async: true, Calls: []sv.Step{{OneOf: true, Calls: []sv.Call{call(5 * time.Second), call(15 * time.Second)}}}},
			sv.Service{Name: "db", Time: fixed(10)}).world(b)
		w.Run()
	}
}
