package fault

import "lightcone/sim"

// Excused returns the periods before until in which a plan makes more than f nodes faulty. During these periods, a
// service that tolerates f failures is allowed to be down. For measured outages, outages.Intersect(excused) is the
// excused downtime and outages.Minus(excused) is the downtime for which the service is to blame.
func Excused(p Plan, nodes, f int, until sim.Time) Spans {
	return excused(p.Troubles(nodes, until, AnyTrouble), nodes, f, until)
}

// Excused returns the periods before until in which a plan exceeds the budget. It returns nil for an unlimited budget.
func (b Budget) Excused(p Plan, nodes int, until sim.Time) Spans {
	if b.isUnlimited() {
		return nil
	}
	faulty := p.Troubles(nodes, until, b.Of)
	return excused(faulty.withSettleTime(b), nodes, b.F, until)
}

// excused returns the periods before until in which more than f nodes are faulty, given the periods in which each node
// is.
func excused(faults Intervals, nodes, f int, until sim.Time) Spans {
	return faults.Outages(nodes, until, func(healthy []bool) bool {
		faulty := 0
		for _, isHealthy := range healthy {
			if !isHealthy {
				faulty++
			}
		}
		return faulty <= f
	})
}

// withSettleTime extends each interval by b.Settle, the time allowed for a node to catch up. It merges a node's
// intervals that then overlap or touch.
func (v Intervals) withSettleTime(b Budget) Intervals {
	if b.Settle == 0 {
		return v
	}
	var longer Intervals
	last := make(map[sim.NodeID]int) // the index in longer of each node's latest interval
	for _, interval := range v {
		interval.To = interval.To.Add(b.Settle)
		if k, ok := last[interval.Node]; ok && interval.From <= longer[k].To {
			longer[k].To = interval.To
			continue
		}
		last[interval.Node] = len(longer)
		longer = append(longer, interval)
	}
	return longer
}
