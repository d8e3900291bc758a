package services_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
)

// object is a YAML mapping in a scenario.
type object = map[string]any

// graph is a random system of services, named s0, s1, ... Calls go to higher numbers.
type graph struct {
	Services []object
	Clients  object
	Workload object
	Faults   []object
	Rate     float64 // the open-loop rate, without a surge
	Surge    float64 // the surge factor; 0 for none
	Seconds  float64
}

func serviceName(i int) string { return fmt.Sprint("s", i) }

// clone returns a copy that an experiment may change.
func (g *graph) clone() *graph {
	data, _ := json.Marshal(g)
	c := new(graph)
	_ = json.Unmarshal(data, c)
	return c
}

// text returns the scenario, as JSON.
func (g *graph) text() string {
	services, clients, workload := object{}, maps.Clone(g.Clients), maps.Clone(g.Workload)
	for i, s := range g.Services {
		services[serviceName(i)] = s
	}
	if clients["workload"] = workload; workload["loop"] == "open" {
		each := g.Rate / number(clients["count"])
		if workload["bursts"] != nil {
			each *= 2
		}
		workload["rate"] = fmt.Sprintf("%.5f/s", each)
	}
	if g.Surge > 0 {
		clients["surges"] = []object{{"at": "10s", "for": "6s", "factor": g.Surge}}
	}
	all := object{"services": services, "clients": clients, "duration": fmt.Sprintf("%.0fs", g.Seconds)}
	if len(g.Faults) > 0 {
		all["faults"] = g.Faults
	}
	data, _ := json.Marshal(all)
	return string(data)
}

func number(v any) float64 {
	if n, ok := v.(int); ok {
		return float64(n)
	}
	f, _ := v.(float64)
	return f
}

// dice makes the random choices for a graph.
type dice struct{ *rand.Rand }

func (d dice) chance(p float64) bool { return d.Float64() < p }

func pick[T any](d dice, from ...T) T { return from[d.IntN(len(from))] }

// randomGraph generates up to seven services and their clients. The load is left to the caller.
func randomGraph(d dice) *graph {
	g := &graph{Seconds: 40, Services: make([]object, 1+d.IntN(7))}
	callees := make([][]int, len(g.Services))
	for i := 1; i < len(g.Services); i++ {
		for range 1 + d.IntN(4)/3 {
			if from := d.IntN(i); !slices.Contains(callees[from], i) {
				callees[from] = append(callees[from], i)
			}
		}
	}
	for i := len(g.Services) - 1; i >= 0; i-- {
		g.Services[i] = d.service(len(callees[i]) > 0)
		var calls []any
		for _, to := range callees[i] {
			calls = append(calls, d.call(g.Services[i], g.Services[to], to))
		}
		if len(calls) > 1 && g.Services[i]["messages"] == nil && d.chance(0.5) {
			calls = []any{object{"at-once": calls}}
		}
		if calls != nil {
			g.Services[i]["calls"] = calls
		}
	}
	g.Clients = object{"count": pick(d, 1, 1, 4)}
	if d.chance(0.6) {
		if g.Clients["timeout"] = pick(d, "1s", "2s", "5s"); d.chance(0.4) {
			g.Clients["retry"] = d.retry()
		}
		g.Clients["propagate"] = d.chance(0.2)
	}
	g.Workload = object{"loop": "open", "mix": object{"get": pick(d, 1, 9), "put": 1},
		"keys": object{"law": pick(d, "uniform", "zipf"), "count": pick(d, 10, 100, 1000)}}
	switch x := d.Float64(); {
	case x < 0.1:
		g.Workload["arrivals"] = "constant"
	case x < 0.15:
		g.Workload["arrivals"], g.Workload["bursts"] = "bursts", object{"on": "100ms", "off": "100ms"}
	}
	return g
}

func (d dice) service(calls bool) object {
	mean := pick(d, 5, 10, 20, 40)
	s := object{"instances": pick(d, 1, 1, 2, 3, 5), "workers": pick(d, 1, 2, 4), "time": pick(d, fmt.Sprintf("%dms", mean),
		fmt.Sprintf("exponential(mean=%dms)", mean), fmt.Sprintf("exponential(mean=%dms)", mean),
		fmt.Sprintf("mixture(0.9: constant(%dms), 0.1: constant(%dms))", mean/2, 5*mean))}
	if calls {
		s["workers"] = pick(d, 2, 4, 8, 16, 64)
	}
	switch x := d.Float64(); {
	case calls && x < 0.15:
		return object{"messages": pick(d, object{"visibility": "5s"}, object{"visibility": "2s", "limit": 200}, object{"delivery": "at-most-once"})}
	case calls && x < 0.3:
		s["cache"] = pick(d, object{"ttl": "1s"}, object{"size": 20}, object{"ttl": "300ms", "single-flight": true})
		s["async"] = d.chance(0.6)
	case calls && x < 0.5:
		s["async"] = true
	case !calls && x < 0.3:
		s["store"] = true
	}
	if s["store"] == nil && d.chance(0.4) {
		s["balancer"] = pick(d, "random", "least-loaded", "two-choices", "hash", "free")
	}
	if d.chance(0.25) {
		s["queue"] = pick(d, object{"limit": 2}, object{"limit": 10}, object{"limit": 50}, object{"order": "lifo"}, object{"order": "codel", "target": "50ms"})
	}
	switch x := d.Float64(); {
	case x < 0.1:
		s["errors"] = pick(d, 0.01, 0.1)
	case s["store"] != nil:
	case x < 0.22:
		s["health"] = pick(d, object{}, object{"waiting": "200ms"})
	case x < 0.27:
		s["scale"] = object{"min": s["instances"], "max": 8, "every": "2s", "warm-up": "2s"}
	case x < 0.35:
		s["silent"] = true
	}
	return s
}

func (d dice) retry() object {
	return object{"policy": pick(d, "fixed", "full-jitter"), "base": "20ms", "attempts": pick(d, 2, 3)}
}

func (d dice) call(from, to object, callee int) object {
	c := object{"to": serviceName(callee)}
	if d.chance(0.25) {
		c["probability"] = pick(d, 0.2, 0.5)
	}
	if from["messages"] != nil {
		return c
	}
	switch x := d.Float64(); {
	case x < 0.1:
		c["times"] = pick(d, 2, 4)
	case x < 0.25 && number(to["instances"]) > 1:
		c["each"] = true
	case x < 0.32:
		c["wait"] = false
		return c
	case x < 0.37:
		c["hedge"] = "150ms"
	}
	if d.chance(0.3) {
		if c["timeout"] = pick(d, "300ms", "1s"); d.chance(0.5) {
			c["retry"] = d.retry()
		}
	}
	if d.chance(0.12) {
		c["breaker"] = object{"open": "2s"}
	}
	if d.chance(0.06) {
		c["limit"] = pick(d, 4, 16)
	}
	if d.chance(0.15) {
		c["fallback"] = "partial"
	}
	return c
}

// disturb adds a surge, a fault or neither.
func (d dice) disturb(g *graph) {
	target := d.IntN(len(g.Services))
	fault := object{"kind": pick(d, "crash", "slow", "pause"), "service": serviceName(target), "at": "10s", "for": pick(d, "2s", "5s")}
	if fault["kind"] == "slow" {
		fault["factor"] = pick(d, 2, 5, 20)
	}
	if d.chance(0.5) {
		fault["instance"] = 0
	}
	switch x := d.Float64(); {
	case x < 0.15:
		g.Surge = pick(d, 1.5, 3)
	case x < 0.45:
		g.Faults = []object{fault}
	case x < 0.5 && fault["kind"] != "pause":
		delete(fault, "for")
		g.Faults = []object{fault}
	case x < 0.55 && target > 0:
		g.Faults = []object{{"kind": "partition", "from": []string{"s0"}, "to": []string{serviceName(target)}, "at": "10s", "for": "3s"}}
	}
}
