package slow

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"lightcone/internal/text/prose"
	"lightcone/sim"
)

// Report says where the time of a slow run has gone. Its figures depend on the machine.
type Report struct {
	Seed        uint64
	Took        time.Duration
	IsAbandoned bool
	Cause       string // such as "Init took 93 % of the time, in 203 calls"
}

func (r Report) String() string {
	if r.IsAbandoned {
		return fmt.Sprintf("seed %d was abandoned after %v: %s", r.Seed, r.roughTime(), r.Cause)
	}
	return fmt.Sprintf("seed %d is slow, and has run for %v: %s", r.Seed, r.roughTime(), r.Cause)
}

// Why describes an abandoned run, for a sentence that has already named its seed.
func (r Report) Why() string {
	return fmt.Sprintf("it was abandoned after %v; %s", r.roughTime(), r.Cause)
}

func (r Report) roughTime() time.Duration { return r.Took.Round(100 * time.Millisecond) }

// leastShare is the share of a run's time from which some code is named. Speeding up any other would gain little.
const leastShare = 0.25

// report describes the run so far. advice is as in Watch.
func (p *profile) report(seed uint64, advice func(string) string) Report {
	r := Report{Seed: seed, Took: p.latest - p.began}
	costs := p.costs
	culprits := costliest(costs, r.Took)
	if len(culprits) == 0 { // one function may be slow for all its messages or tags
		costs = byFunction(costs)
		culprits = costliest(costs, r.Took)
	}
	var clauses []string
	for _, c := range culprits {
		percent := 100 * costs[c].took.Seconds() / r.Took.Seconds()
		clauses = append(clauses, fmt.Sprintf("%v took %.0f %% of the time, in %s", c, percent, prose.Count(costs[c].calls, "call")))
		if c.isProperty() && advice != nil && advice(c.name) != "" {
			clauses = append(clauses, advice(c.name))
		}
	}
	r.Cause = cmp.Or(strings.Join(clauses, "; "), "no single handler or property took much of the time")
	return r
}

// costliest returns the code that has taken at least leastShare of some time, with the slowest first.
func costliest(costs map[code]*cost, total time.Duration) []code {
	isCheap := func(c code) bool { return total <= 0 || costs[c].took.Seconds() < leastShare*total.Seconds() }
	culprits := slices.DeleteFunc(slices.Collect(maps.Keys(costs)), isCheap)
	slices.SortFunc(culprits, func(a, b code) int {
		return cmp.Or(cmp.Compare(costs[b].took, costs[a].took), cmp.Compare(a.String(), b.String()))
	})
	return culprits
}

// byFunction returns the total costs of Init, Receive and Timeout.
func byFunction(costs map[code]*cost) map[code]*cost {
	totals := map[code]*cost{}
	for c, part := range costs {
		if c.isProperty() {
			continue
		}
		function := code{handler: c.handler}
		if totals[function] == nil {
			totals[function] = &cost{}
		}
		totals[function].calls += part.calls
		totals[function].took += part.took
	}
	return totals
}

func (c code) isProperty() bool { return c.handler == 0 }

var functionNames = map[sim.Kind]string{sim.Init: "Init", sim.Deliver: "Receive", sim.Timeout: "Timeout"}

func (c code) String() string {
	switch {
	case c.isProperty():
		return fmt.Sprintf("property %q", c.name)
	case c.name == "":
		return functionNames[c.handler]
	}
	return functionNames[c.handler] + " of " + c.name
}
