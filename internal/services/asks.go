package services

import (
	"hash/crc32"
	"slices"
	"time"

	"lightcone/experiments/scenario"
	model "lightcone/internal/services/model"
	"lightcone/models/dist"
	"lightcone/models/workload"
	"lightcone/sim"
)

// asksOf returns each client's workload. c and edits may be nil.
func asksOf(c *scenario.Clients, edits *scenario.Edits, seed uint64) ([]model.Workload, error) {
	if c == nil {
		return nil, nil
	}
	w, err := c.Workload.Model()
	if err != nil {
		return nil, err
	}
	asks := make([]model.Workload, c.Count)
	for i := range asks {
		distributions := newDrawn(w, i, c.Count, seed)
		asks[i] = distributions
		if c.Requests() != nil {
			asks[i] = newReplayed(distributions, c.Requests()[i])
		}
		if edits != nil && edits.Operations != nil {
			asks[i] = &some{asks[i], edits.Operations[i]}
		}
	}
	return asks, nil
}

// curveOf returns the clients' load curve times their surges, or nil if they have no curve.
func curveOf(c *scenario.Clients) model.Curve {
	if c == nil || c.Curve() == nil {
		return nil
	}
	if len(c.Surges) == 0 {
		return c.Curve()
	}
	var factors []workload.Step
	for _, s := range c.Surges {
		factors = append(factors, workload.Step{At: time.Duration(s.At), Rate: s.Factor}, workload.Step{At: time.Duration(s.At + s.For), Rate: 1})
	}
	return c.Curve().Times(factors)
}

// steadyAsks returns the clients' workloads with the given arrivals and no limit on the number of operations.
func steadyAsks(c *scenario.Clients, w workload.Workload, arrivals workload.Arrivals, seed uint64) []model.Workload {
	w.Arrivals, w.Think, w.Ops = arrivals, nil, 0
	if c.Requests() != nil { // recorded requests have no constant arrivals, so the clients can share one workload
		trace := newReplayed(newDrawn(w, 0, c.Count, seed), slices.Concat(c.Requests()...))
		return slices.Repeat([]model.Workload{repeated{trace}}, c.Count)
	}
	asks := make([]model.Workload, c.Count)
	for i := range asks {
		asks[i] = newDrawn(w, i, c.Count, seed)
	}
	return asks
}

// repeated is a workload that samples operations and keys from a trace and issues them at random times.
type repeated struct{ trace *replayed }

func (p repeated) Next(n uint64, r *sim.Rand) (a model.Ask, ok bool) {
	a, _ = p.trace.rest.Next(n, r)
	if len(p.trace.requests) > 0 {
		p.trace.fill(&a, r.IntN(len(p.trace.requests)))
	}
	return a, true
}

// newDrawn returns the workload of one of several clients.
func newDrawn(w workload.Workload, client, clients int, seed uint64) *drawn {
	w.Arrivals = workload.InTurn(w.Arrivals, client, clients, seed)
	writes := w.Mix.Put + w.Mix.Append + w.Mix.CompareAndSwap + w.Mix.Delete
	return &drawn{w, writes / (writes + w.Mix.Get)}
}

// drawn is a workload that samples operations from distributions.
type drawn struct {
	distributions workload.Workload
	writes        float64 // share of writes
}

// Next samples the n-th operation. It consumes exactly one number from r, so that arrival times do not depend on the
// key distribution. That number seeds a substream, which temporarily replaces *r to avoid allocating a separate Rand.
func (d *drawn) Next(n uint64, r *sim.Rand) (a model.Ask, ok bool) {
	w := &d.distributions
	if w.Ops > 0 && n >= w.Ops {
		return a, false
	}
	own := sim.NewRand(r.Uint64())
	own, *r = *r, own
	a.Write, a.Open = r.Float64() < d.writes, w.Arrivals != nil
	switch {
	case a.Open && n == 0:
		a.Wait = w.Arrivals.First(r)
	case a.Open:
		a.Wait = w.Arrivals.Gap(r)
	case w.Think != nil:
		a.Wait = dist.Duration(w.Think, r)
	}
	a.Key = uint32(w.Keys.Draw(r))
	*r = own
	return a, true
}

// replayed is a workload that replays recorded requests. Fields that a request omits are sampled.
type replayed struct {
	rest     *drawn
	requests []workload.Request
	keys     []uint32
}

func newReplayed(rest *drawn, requests []workload.Request) *replayed {
	p := &replayed{rest, requests, make([]uint32, len(requests))}
	for i := range requests {
		p.keys[i] = crc32.ChecksumIEEE([]byte(requests[i].Key))
	}
	return p
}

func (p *replayed) Next(n uint64, r *sim.Rand) (a model.Ask, ok bool) {
	if n >= uint64(len(p.requests)) {
		return a, false
	}
	q := &p.requests[n]
	a, _ = p.rest.Next(n, r)
	a.Wait, a.Open = q.At, true
	if n > 0 {
		a.Wait -= p.requests[n-1].At
	}
	p.fill(&a, int(n))
	return a, true
}

// fill sets the operation and key that request n specifies.
func (p *replayed) fill(a *model.Ask, n int) {
	q := &p.requests[n]
	if q.Named() {
		a.Write = q.Kind != workload.Get
	}
	if q.Key != "" {
		a.Key = p.keys[n]
	}
}

// some is a workload reduced to the operations that a minimized run keeps. The delay before an omitted operation is added to
// the delay before the next one.
type some struct {
	of      model.Workload
	numbers []uint64 // in increasing order
}

func (s *some) Next(n uint64, r *sim.Rand) (a model.Ask, ok bool) {
	if n >= uint64(len(s.numbers)) {
		return a, false
	}
	const never = time.Duration(1 << 61)
	next, waited := uint64(0), time.Duration(0)
	if n > 0 {
		next = s.numbers[n-1] + 1
	}
	for ok = true; ok && next <= s.numbers[n]; next++ {
		a, ok = s.of.Next(next, r)
		if next < s.numbers[n] {
			r.Uint64() // consume the token that the user would have generated
		}
		waited = min(waited+min(a.Wait, never), never)
	}
	a.Wait = waited
	return a, ok
}
