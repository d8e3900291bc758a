// Package replicaszones is a study of how to place replicas in availability zones.
package replicaszones

import (
	"fmt"
	"math"
	"strconv"
	"strings"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/availability/renewal"
	"lightcone/internal/draw/figure"
	"lightcone/internal/stats"
	"lightcone/internal/studies"
	"lightcone/models/dist"
	"lightcone/models/fault"
	"lightcone/models/reliability"
)

// New returns the study. It places three or five replicas, of which a majority must be up, in one zone or across
// several. Each zone occasionally fails as a whole. Every placement is evaluated exactly, by renewal simulation, and by
// a full simulation in which zone failures crash the nodes.
//
// Not modeled: failovers, replicas that catch up after a repair, latency and partitions between zones, and correlated
// failures of several zones.
func New(d studies.Declared) scenario.Study {
	return studies.OfDiagrams(d, "placements.csv", outages, studies.Each(placements, func(_ int, zones []int) studies.DiagramWays {
		return studies.DiagramWays{Name: placed(zones), Text: placementText(zones), Nodes: nodesIn(zones)}
	}), report)
}

// A node is down 1% of the time and a zone 0.1%. Times are in hours. Repairs take one hour, which is what renewal.Of
// assumes for a component that is given only by its availability.
const (
	nodeUp, nodeDown = 99., 1.
	zoneUp, zoneDown = 999., 1.
	nodeShare        = nodeDown / (nodeUp + nodeDown) // the fraction of time down
	zoneShare        = zoneDown / (zoneUp + zoneDown)
	outages          = 4000

	pairedRuns = 2000 // runs of two placements under the same faults
	pairHours  = 20_000
)

// placements lists the number of replicas in each zone.
var placements = [][]int{{3}, {2, 1}, {1, 1, 1}, {5}, {3, 2}, {2, 2, 1}, {1, 1, 1, 1, 1}}

func placed(zones []int) string {
	var list []string
	for _, n := range zones {
		list = append(list, strconv.Itoa(n))
	}
	return strings.Join(list, "-")
}

// placementText returns the block diagram of a placement: a majority of the nodes, each depending on its zone.
func placementText(zones []int) string {
	var groups []string
	node := 0
	for i, n := range zones {
		var members []string
		for range n {
			node++
			members = append(members, fmt.Sprintf("n%d=%g", node, nodeUp/(nodeUp+nodeDown)))
		}
		groups = append(groups, fmt.Sprintf("in(zone%d=%g, %s)", i+1, zoneUp/(zoneUp+zoneDown), strings.Join(members, ", ")))
	}
	return fmt.Sprintf("majority(%s)", strings.Join(groups, ", "))
}

// placedExactly computes the unavailability of a majority by enumeration. For each set of zones that are up, the number
// of nodes that are up is binomial.
func placedExactly(zones []int, node, zone float64) float64 {
	nodes := 0
	for _, n := range zones {
		nodes += n
	}
	need, down := nodes/2+1, 0.0
	for set := range 1 << len(zones) {
		p, standing := 1.0, 0
		for i, n := range zones {
			if set>>i&1 == 1 {
				p, standing = p*(1-zone), standing+n
			} else {
				p *= zone
			}
		}
		for up := range min(need, standing+1) {
			down += p * stats.BinomialMass(standing-up, standing, node)
		}
	}
	return down
}

// nodesIn returns the simulated nodes of a placement. Nodes crash independently, and a zone failure crashes all its
// nodes.
func nodesIn(zones []int) *studies.Nodes {
	exponential := func(mean float64) dist.Dist { return dist.Exponential{Mean: mean * float64(studies.WorldHour)} }
	var places []string
	for i, n := range zones {
		for range n {
			places = append(places, fmt.Sprintf("zone%d/n%d", i+1, len(places)))
		}
	}
	tree := fault.Tree{Places: places, Levels: []fault.Level{
		{Name: "zone", Up: exponential(zoneUp), Down: exponential(zoneDown)}, {Name: "node", Up: exponential(nodeUp), Down: exponential(nodeDown)}}}
	return &studies.Nodes{N: len(places), Laws: []fault.Law{tree}, Works: studies.Majority}
}

func report(outages int, r *studies.Report, all []studies.DiagramWays) {
	by := map[string]studies.DiagramWays{}
	counted := 0
	for i, w := range all {
		by[w.Name], r.Measures[i].Name = w, "placed "+w.Name
		if math.Abs(w.Exact.Unavailability/placedExactly(placements[i], nodeShare, zoneShare)-1) < 1e-9 {
			counted++
		}
	}
	r.CheckAll("the diagrams are the counts'", counted, len(all), "to 1e-9")
	for _, c := range []struct {
		two, one, each string
		factor         float64 // the minimum factor by which one replica per zone is better
	}{{"2-1", "3", "1-1-1", 2}, {"3-2", "5", "1-1-1-1-1", 50}} {
		two, one, each := by[c.two], by[c.one], by[c.each]
		noBetter := two.Exact.Unavailability >= one.Exact.Unavailability && two.Renewals.High >= one.Renewals.Low && two.World.High >= one.World.Low
		r.Check(c.two+" over two zones is no better than one zone", noBetter, "exact: %.5g and %.5g; renewal simulation: %.4g and %.4g; full simulation: %.3g and %.3g",
			two.Exact.Unavailability, one.Exact.Unavailability, two.Renewals.Value, one.Renewals.Value, two.World.Value, one.World.Value)
		farBetter := each.Exact.Unavailability*c.factor < one.Exact.Unavailability && each.Renewals.High*c.factor < one.Renewals.Low && each.World.Value*c.factor < one.World.Value
		r.Check(c.each+", one a zone, is far better", farBetter, "by a factor of %.3g (exact), %.3g (renewal simulation), %.2g (full simulation)",
			one.Exact.Unavailability/each.Exact.Unavailability, one.Renewals.Value/each.Renewals.Value, one.World.Value/each.World.Value)
	}
	m, err := pairedDifference(r.Plan, []int{3, 2}, []int{5})
	r.Fail(err)
	r.Measure(m)
	r.Check("3-2 is worse than 5 under the same faults", m.Low > 0 && studies.Agrees(m), "by %.3g of the time (%.3g to %.3g); exact: %.3g", m.Value, m.Low, m.High, m.Expected)
	r.Figure("placements", studies.NinesFigure("The placement of replicas matters more than their number",
		fmt.Sprintf("a majority must be up; nodes are down %g%%, zones %g%%; %d outages by renewal simulation; error bars: ±4 standard errors", 100*nodeShare, 100*zoneShare, outages),
		figure.Axis{Label: "replicas in each zone"}, 2, 5, all))
}

// pairedDifference estimates how much more downtime one placement has than another. Both get the same node faults and
// the same faults in the zones that they share, because independent runs would hide so small a difference.
func pairedDifference(p *scenario.Plan, a, b []int) (result.Measure, error) {
	var lost [2][]float64
	for i, zones := range [][]int{a, b} {
		d, err := reliability.Parse(placementText(zones))
		if err != nil {
			return result.Measure{}, err
		}
		s, err := renewal.Of(d)
		if err != nil {
			return result.Measure{}, err
		}
		for k := range uint64(p.Times(pairedRuns)) {
			found, err := s.Run(renewal.Run{Seed: p.Seed<<32 + k, Horizon: pairHours, Fresh: true})
			if err != nil {
				return result.Measure{}, err
			}
			_, down := found.Time()
			lost[i] = append(lost[i], down/pairHours)
		}
	}
	e := reliability.Paired(lost[0], lost[1], result.FourErrors)
	return result.Measure{Name: placed(a) + " less " + placed(b), Unit: "of the time down", Value: e.Value, Low: e.Low, High: e.High, N: e.N,
		Expected: placedExactly(a, nodeShare, zoneShare) - placedExactly(b, nodeShare, zoneShare)}, nil
}
