package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"
)

// action is a use of the API. Faults cause errors, so an action gives up silently when a request fails.
type action struct {
	name string
	do   func(*cluster, context.Context, *member)
}

// frequent actions share the request rate.
var frequent = []action{
	{"get", onRegister("get")},
	{"put", onRegister("put")},
	{"cas", onRegister("cas")},
	{"delete", onRegister("delete")},
	{"range", (*cluster).readRange},
	{"txn", (*cluster).transact},
	{"delete-range", (*cluster).deleteRange},
}

// occasional actions have a rate each.
var occasional = []action{
	{"lease", (*cluster).useLease},
	{"compact", (*cluster).compact},
	{"defragment", (*cluster).defragment},
	{"hash", (*cluster).compareHashes},
	{"snapshot", (*cluster).downloadSnapshot},
	{"move-leader", (*cluster).moveLeader},
	{"learner", (*cluster).addAndRemoveLearner},
}

func onRegister(op string) func(*cluster, context.Context, *member) {
	return func(c *cluster, _ context.Context, m *member) { _ = c.load.do(m, op, randomKey(registers)) }
}

// sampleRates returns the mean number of times per second for each action. Each run leaves some actions out, since one
// action can hide the bugs of another (Groce et al., "Swarm testing", 2012).
func sampleRates() map[string]float64 {
	rates := map[string]float64{}
	var sum float64
	for _, a := range frequent {
		rates[a.name] = pick(0., 1, 4)
		if a.name == "put" {
			rates[a.name]++ // without writes, there is nothing to check
		}
		sum += rates[a.name]
	}
	total := pick(4., 15, 60)
	for name := range rates {
		rates[name] *= total / sum
	}
	for _, a := range occasional {
		rates[a.name] = pick(0, 0, 0.5, 2)
	}
	return rates
}

// testWholeAPI runs a random workload, and then checks that the members recover and agree.
func testWholeAPI(addresses []string) {
	*keys = pick(1, 3, 5)
	*timeout = pick(300*time.Millisecond, time.Second, 5*time.Second)
	rates := sampleRates()
	watches := pick(0, 4, 12)
	c := newCluster(addresses)
	c.asksForProgress = rand.IntN(8) == 0
	burst := sampleBurst()
	phase := pick(0, time.Second)
	report("note", line{"message": fmt.Sprintf(
		"%d keys per prefix, timeout %v, %d watches, progress requests %v, a burst of %d writes, idle phases of %v, per second:%s",
		*keys, *timeout, watches, c.asksForProgress, burst, phase, formatRates(rates))})

	ctx, cancel := context.WithTimeout(context.Background(), *duration)
	defer cancel()
	var running sync.WaitGroup
	for range watches {
		running.Go(func() { c.watchRandomly(ctx) })
	}
	running.Go(func() { c.writeBurst(ctx, burst) })
	var idle atomic.Bool
	go alternate(ctx, &idle, phase)
	for _, a := range frequent {
		running.Go(func() { c.repeat(ctx, a, rates[a.name], idle.Load) })
	}
	for _, a := range occasional {
		running.Go(func() { c.repeat(ctx, a, rates[a.name], func() bool { return false }) })
	}
	running.Wait()
	c.requireAgreement()
}

// alternate switches between busy and idle phases of a mean length, unless that is 0. Under constant load, the next write
// often repairs or hides what an operator's request or a crash has left behind.
func alternate(ctx context.Context, idle *atomic.Bool, mean time.Duration) {
	for mean > 0 && ctx.Err() == nil {
		time.Sleep(time.Duration(rand.ExpFloat64() * float64(mean)))
		idle.Store(!idle.Load())
	}
}

func formatRates(rates map[string]float64) (text string) {
	for _, a := range append(frequent, occasional...) {
		if rates[a.name] > 0 {
			text += fmt.Sprintf(" %s=%.3g", a.name, rates[a.name])
		}
	}
	return text
}

// maxInFlight limits the requests of one action to one member, so that a member that hangs does not hold up the others,
// and the number of unknown outcomes stays small enough for the linearizability check.
const maxInFlight = 3

// repeat starts an action at random times until ctx ends, except while idle reports true. Requests that are in flight at
// the end are canceled or left behind.
func (c *cluster) repeat(ctx context.Context, a action, rate float64, idle func() bool) {
	if rate == 0 {
		return
	}
	inFlight := map[*member]chan struct{}{}
	for _, m := range c.members {
		inFlight[m] = make(chan struct{}, maxInFlight)
	}
	for {
		select {
		case <-ctx.Done():
			return
		case <-time.After(time.Duration(rand.ExpFloat64() / rate * float64(time.Second))):
		}
		m := c.randomMember()
		if m == nil || idle() || len(inFlight[m]) == maxInFlight {
			continue
		}
		inFlight[m] <- struct{}{}
		go func() {
			ctx, cancel := context.WithTimeout(ctx, *timeout)
			defer cancel()
			a.do(c, ctx, m)
			<-inFlight[m]
		}()
	}
}
