package scenario

import (
	"cmp"
	"math"
	"time"

	"lightcone/experiments/scenario/internal/uptime"
	"lightcone/internal/input/document"
	"lightcone/models/workload"
	"lightcone/protocols/declare"
	"lightcone/protocols/kv"
	"lightcone/sim"
)

// noLoop is the value of Workload.Loop for clients that generate no operations.
const noLoop = "none"

// script converts the individually scheduled requests in c.Script to the form in which the first client sends them.
func (c *Clients) script() []kv.Scripted {
	var list []kv.Scripted
	for _, r := range c.Script {
		op := kv.Op{Kind: kv.Get, Key: cmp.Or(r.Key, workload.KeyName(0)), Value: r.Value}
		if r.Operation == "put" {
			op.Kind = kv.Put
		}
		list = append(list, kv.Scripted{At: time.Duration(r.At), To: sim.NodeID(r.To), Op: op})
	}
	return list
}

// asks adapts a generated workload to kv.Workload.
type asks struct{ *workload.Workload }

// Next implements kv.Workload.
func (a asks) Next(n uint64, r *sim.Rand) (kv.Ask, bool) { return inKV(a.Workload.Next(n, r)) }

// IsRandom implements hunted.RandomWorkload.
func (asks) IsRandom() {}

// requestTrace adapts a recorded request trace to kv.Workload.
type requestTrace struct{ workload.Replay }

// Next implements kv.Workload.
func (p requestTrace) Next(n uint64, r *sim.Rand) (kv.Ask, bool) { return inKV(p.Replay.Next(n, r)) }

// inKV converts a generated request to a kv.Ask. The two packages number their operation kinds identically.
func inKV(a workload.Ask, ok bool) (kv.Ask, bool) {
	return kv.Ask{Wait: a.Wait, Open: a.Open, Kind: kv.Kind(a.Kind), Key: a.Key, Mark: a.Value}, ok
}

// asks returns the workload of one client, or an error if it is invalid.
func (c *Clients) asks(client int, keys workload.Keys, seed uint64) (kv.Workload, error) {
	if c.Workload.Loop == noLoop {
		return kv.Some{}, nil
	}
	if c.requests == nil {
		model, err := c.Workload.Model()
		model.Keys = keys
		model.Arrivals = workload.InTurn(model.Arrivals, client, c.Count, seed)
		return asks{&model}, err
	}
	p := workload.Replay{Requests: c.requests[client], Keys: keys, Mix: c.Workload.Mix.shares()}
	return requestTrace{p}, p.Validate()
}

// Model returns the workload as a workload.Workload, or an error if it is invalid.
func (w *Workload) Model() (workload.Workload, error) {
	keys, err := w.Keys.distribution()
	if err != nil {
		return workload.Workload{}, err
	}
	a := workload.Workload{Arrivals: w.arrivals(), Keys: keys, Mix: w.Mix.shares(), Ops: uint64(w.Operations)}
	if w.Think != nil {
		a.Think = w.Think.Dist
	}
	return a, a.Validate()
}

// arrivals returns the arrival process of an open loop, or nil for a closed loop.
func (w *Workload) arrivals() workload.Arrivals {
	if w.Loop != "open" || w.Rate == nil {
		return nil
	}
	rate := float64(*w.Rate)
	switch w.Arrivals {
	case "constant":
		return workload.Constant(rate)
	case "bursts":
		return workload.Bursts{Peak: rate, On: time.Duration(w.Bursts.On), Off: time.Duration(w.Bursts.Off)}
	}
	return workload.Poisson(rate)
}

func (k *Keys) distribution() (workload.Keys, error) {
	n := int64(k.Number())
	switch k.Law {
	case zipfKeys:
		exponent := 1.0
		if k.Exponent != nil {
			exponent = *k.Exponent
		}
		return workload.NewZipf(n, exponent)
	case hotKeys:
		share := document.Probability(0.9)
		if k.Share != nil {
			share = *k.Share
		}
		return workload.HotSet{N: n, Hot: int64(max(k.Hot, 1)), Load: float64(share)}, nil
	}
	return workload.Uniform{N: n}, nil
}

func (m *Mix) shares() workload.Mix {
	if m == nil {
		return workload.Mix{Get: 1, Put: 1}
	}
	return workload.Mix{Get: m.Get, Put: m.Put, Append: m.Append, CompareAndSwap: m.CAS, Delete: m.Delete}
}

// demand returns the keys and kinds of operations that the clients use. It is empty if there are no clients.
func (s *Scenario) demand(in *declare.Instance) ([]declare.Demand, error) {
	c := s.Clients
	if c == nil {
		return nil, nil
	}
	w := &c.Workload
	keys, bound, err := s.keys(in)
	if err != nil {
		return nil, err
	}
	asks := uptime.Clients{Keys: keys, KeyCount: bound, Mix: w.Mix.shares(), Script: c.script()}
	switch {
	case w.Loop == noLoop:
	case c.requests != nil:
		asks.Recorded = c.requests
	case w.Operations > 0:
		asks.Sampled = float64(c.Count) * float64(w.Operations)
	default:
		asks.Sampled = math.Inf(1)
	}
	return asks.Demand(), nil
}
