package scenario

import (
	"cmp"
	"fmt"
	"slices"

	"lightcone/experiments/scenario/internal/datafile"
	"lightcone/internal/input/document"
	"lightcone/models/workload"
	"lightcone/protocols/kv"
	"lightcone/sim"
)

const wantRequests = "the name of a CSV file next to the scenario such as load.csv, or inline CSV with the columns time,rps or time,operation,key"

// refuseKeys reports each of the keys that is set in the mapping at path. why follows the key's name in the error.
func (c *checker) refuseKeys(path, why, want string, keys ...string) {
	for _, key := range keys {
		if c.hasAt(path + "." + key) {
			c.bad(path+"."+key, key+" "+why, want)
		}
	}
}

// requests reads clients.trace. It divides the requests of a request log among the clients.
func (c *checker) requests() {
	const path = "$.clients.trace"
	table, ok := c.table(c.Clients.Trace, path, wantRequests)
	if ok && c.Clients.classify(table.Text) {
		c.curve(table)
		return
	}
	c.refuseKeys("$.clients.workload", "together with a trace", "only the trace, which already gives the times of the requests",
		"loop", "think", "arrivals", "rate", "bursts", "operations")
	c.Clients.Workload.Loop = "open"
	c.drawn(&c.Clients.Workload)
	if !ok {
		return
	}
	c.refuseKeys("$.clients", "with a request log", "this key only with a load curve, whose columns are time and rps", "load-factor", "speedup")
	list, err := workload.ReadRequests(table.Text, c.Clients.Zero.Zero())
	if err != nil {
		c.rejects(table.Problems(err, "the requests"))
		return
	}
	first := sim.Never
	if len(list) > 0 {
		first = sim.Time(list[0].At)
	} else if c.Clients.Zero == nil {
		c.bad(path, "a trace without requests", "a row for each request")
		return
	}
	if c.rejects(table.Outside(c.Duration, first, "request is", c.Clients.Zero)) {
		return
	}
	if entry, ok := c.entry(); ok && !slices.ContainsFunc(list, func(r workload.Request) bool { return !r.Named() || !slices.Contains(entry.Refuses, r.Kind.String()) }) {
		c.bad(path, "only operations that "+c.Protocol+" refuses", "some that it serves, such as get and put")
		return
	}
	if !c.isInvalid("$.clients.count") {
		c.Clients.requests = dealt(list, max(c.Clients.Count, 1))
	}
}

// classify reports whether the text of the trace is a load curve. The keys of a curve settle an ambiguous table.
func (c *Clients) classify(text string) (curve bool) {
	c.reading = workload.Classify(text, c.Zero.Zero())
	return c.reading.Curve || c.Column != "" || c.reading.Values != "" && c.setsCurve()
}

func (c *Clients) setsCurve() bool { return c.Column != "" || c.LoadFactor != 0 || c.Speedup != 0 }

// TraceNotes says how the trace was read, if it could be either a load curve or a request log.
func (c *Clients) TraceNotes() []string {
	switch {
	case c == nil || c.reading.Values == "" || c.setsCurve():
		return nil
	case c.reading.Curve:
		return []string{fmt.Sprintf("clients.trace is read as a load curve, with rates in the column %q; if each row is one request, add the column operation", c.reading.Values)}
	}
	return []string{fmt.Sprintf("clients.trace is read as a request log, with one request in each row; if its numbers are rates, set clients.column to %q", c.reading.Values)}
}

// curve reads a load curve, and gives each client its share of the curve's base rate.
func (c *checker) curve(table datafile.Table) {
	const path, of = "$.clients.trace", "$.clients.workload"
	clients, w := c.Clients, &c.Clients.Workload
	c.refuseKeys(of, "together with a load curve", "only the curve, which gives the rate; clients.load-factor scales it", "think", "rate", "bursts", "operations")
	if w.Loop != "" && w.Loop != "open" {
		c.bad(of+".loop", "", "open, since a load curve gives the rate")
	}
	if w.Arrivals == "bursts" {
		c.bad(of+".arrivals", "", "poisson or constant, with a load curve")
	}
	if !c.has("duration") {
		c.bad("$.duration", "nothing", "the length of the run, since the last rate of a load curve holds forever")
	}
	w.Loop, w.Rate = "open", nil
	c.drawn(w)
	steps, err := workload.ReadCurve(table.Text, cmp.Or(clients.Column, clients.reading.Values), clients.Zero.Zero())
	if err != nil {
		c.rejects(table.Problems(err, "the load curve"))
		return
	}
	speedup := cmp.Or(max(clients.Speedup, 0), 1)
	beyond := func(s workload.Step) bool { return c.Duration > 0 && float64(s.At)/speedup >= float64(c.Duration) }
	if i := slices.IndexFunc(steps, beyond); i == 0 && !c.files.Saved {
		c.bad(path, fmt.Sprintf("a curve whose first row is at %v, after the end of the run", steps[0].At), "a longer duration, a speedup or a later zero")
	} else if i > 0 {
		clients.late = len(steps) - i
	}
	if clients.curve, err = workload.Play(steps, cmp.Or(max(clients.LoadFactor, 0), 1), speedup); err != nil {
		c.bad(path, "a curve whose peak rate is out of range", "1e-9 to 1e9 requests per second, after load-factor")
		return
	}
	w.Rate = new(document.Frequency(clients.curve.Base() / float64(max(clients.Count, 1))))
}

// script validates the individually scheduled requests in the scenario's clients.requests list.
func (c *checker) script() {
	const path = "$.clients.requests"
	if c.system != nil && c.has("clients", "requests") {
		c.bad(path, "single requests to services", "this key only with a key-value protocol; for services, use clients.trace")
		return
	}
	written := map[kv.Op]bool{}
	for i, r := range c.Clients.script() {
		at := document.Element(path, i)
		if n := c.NodeCount(); n > 0 && int(r.To) >= n {
			c.bad(at+".to", "", fmt.Sprintf("a server from 0 to %d", n-1))
		}
		switch {
		case r.Op.Value == "":
		case r.Op.Kind == kv.Get:
			c.bad(at+".value", "a value for a get", "this key only with put")
		case written[r.Op]:
			c.bad(at+".value", "", "a value that no other request writes to this key, so that a read shows which write it saw")
		}
		written[r.Op] = true
	}
}

// idle checks the workload of clients that generate no operations.
func (c *checker) idle() {
	if c.system != nil {
		c.bad("$.clients.workload.loop", "", "closed or open, since services need a load")
		return
	}
	for _, k := range c.document.Follow("$.clients.workload").Keys {
		if k.Name != "loop" {
			c.bad("$.clients.workload."+k.Name, k.Name+" with loop: none", "this key only in a closed or an open loop")
		}
	}
}

// drawn checks the key distribution and the operation mix.
func (c *checker) drawn(w *Workload) {
	if m := w.Mix; m != nil && m.Get+m.Put+m.Append+m.CAS+m.Delete == 0 {
		c.bad("$.clients.workload.mix", "a weight of 0 for every operation", "at least one positive weight, such as {get: 1, put: 1}")
	}
	c.keys(&w.Keys)
	if !c.isInvalid("$.clients") {
		if _, err := w.Model(); err != nil {
			c.bad("$.clients.workload", document.Shorten(err.Error(), 200), "a valid workload")
		}
	}
}

func (c *checker) keys(k *Keys) {
	distribution := k.Law
	if distribution == "" {
		distribution = uniformKeys
	}
	only := func(key, wanted string) {
		if c.has("clients", "workload", "keys", key) && distribution != wanted {
			c.bad("$.clients.workload.keys."+key, key+" with distribution "+distribution, "this key only with "+wanted)
		}
	}
	only("exponent", zipfKeys)
	only("hot", hotKeys)
	only("share", hotKeys)
	if n := k.Number(); k.Hot >= n && distribution == hotKeys {
		c.bad("$.clients.workload.keys.hot", "", fmt.Sprintf("fewer than the number of keys, %d", n))
	}
}

// dealt divides requests among clients. Requests with the same client name go to the same client, and unnamed ones go
// round robin.
func dealt(list []workload.Request, clients int) [][]workload.Request {
	hands := make([][]workload.Request, clients)
	named := map[string]int{}
	next := 0
	for _, r := range list {
		i, known := named[r.Client]
		if !known || r.Client == "" {
			i = next % clients
			named[r.Client] = i
			next++
		}
		hands[i] = append(hands[i], r)
	}
	return hands
}
