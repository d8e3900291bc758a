package services

// Sum merges consecutive periods into one. There must be at least one.
func Sum(periods []Period) Period {
	first := &periods[0]
	sum := Period{From: first.From, Services: make([]Counts, len(first.Services)), Edges: make([]EdgeCounts, len(first.Edges))}
	for i := range periods {
		p := &periods[i]
		sum.To = p.To
		sum.Users.add(&p.Users)
		for j := range p.Services {
			sum.Services[j].add(&p.Services[j])
		}
		for j := range p.Edges {
			sum.Edges[j].add(&p.Edges[j])
		}
	}
	return sum
}

func (t *Tally) add(u *Tally) {
	for i := range t {
		t[i] += u[i]
	}
}

func (c *UserCounts) add(d *UserCounts) {
	if d.GaveUp > 0 && (c.GaveUp == 0 || d.Patience < c.Patience) {
		c.Patience = d.Patience
	}
	c.Asked, c.GaveUp, c.Reads, c.Stale = c.Asked+d.Asked, c.GaveUp+d.GaveUp, c.Reads+d.Reads, c.Stale+d.Stale
	c.Ended.add(&d.Ended)
	c.Limited += d.Limited
	c.Latency.Merge(&d.Latency)
	c.Good.Merge(&d.Good)
}

func (c *Counts) add(d *Counts) {
	c.Ended.add(&d.Ended)
	c.Arrived, c.Blamed, c.Vain, c.Served = c.Arrived+d.Arrived, c.Blamed+d.Blamed, c.Vain+d.Vain, c.Served+d.Served
	c.Waited, c.Worked, c.Called = c.Waited+d.Waited, c.Worked+d.Worked, c.Called+d.Called
	c.Queued, c.Busy, c.Working = c.Queued+d.Queued, c.Busy+d.Busy, c.Working+d.Working
	c.Capacity, c.InService, c.Backlog = c.Capacity+d.Capacity, c.InService+d.InService, c.Backlog+d.Backlog
	c.Longest, c.Deepest = max(c.Longest, d.Longest), max(c.Deepest, d.Deepest)
	c.Canceled, c.Limited, c.Resized = c.Canceled+d.Canceled, c.Limited+d.Limited, c.Resized+d.Resized
	c.Ejected, c.Outliers, c.Spared = c.Ejected+d.Ejected, c.Outliers+d.Outliers, c.Spared+d.Spared
	c.Hits, c.Misses, c.Joined = c.Hits+d.Hits, c.Misses+d.Misses, c.Joined+d.Joined
	c.Accepted, c.Acknowledged, c.Dead, c.Dropped = c.Accepted+d.Accepted, c.Acknowledged+d.Acknowledged, c.Dead+d.Dead, c.Dropped+d.Dropped
	c.Effects, c.Repeated = c.Effects+d.Effects, c.Repeated+d.Repeated
	c.Steps, c.Undone, c.Restarts = c.Steps+d.Steps, c.Undone+d.Undone, c.Restarts+d.Restarts
}

func (c *EdgeCounts) add(d *EdgeCounts) {
	c.Tried.add(&d.Tried)
	c.Ended.add(&d.Ended)
	c.Calls, c.Attempts, c.Retries, c.Hedges = c.Calls+d.Calls, c.Attempts+d.Attempts, c.Retries+d.Retries, c.Hedges+d.Hedges
	c.Canceled, c.Withdrawn = c.Canceled+d.Canceled, c.Withdrawn+d.Withdrawn
	c.Fallbacks, c.Denied, c.Opened = c.Fallbacks+d.Fallbacks, c.Denied+d.Denied, c.Opened+d.Opened
	c.MostAttempts = max(c.MostAttempts, d.MostAttempts)
}
