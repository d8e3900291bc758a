package deployment

import (
	"slices"

	"lightcone/internal/setup/layout"
)

// Verdict says whether the service survives a case.
type Verdict string

// The verdicts.
const (
	Yes        Verdict = "yes"
	No         Verdict = "no"
	ReadsOnly  Verdict = "reads only"
	WritesOnly Verdict = "writes only"
	Sometimes  Verdict = "sometimes" // the seeds differ
	Undecided  Verdict = "undecided" // a run reached a limit, or had no operation to measure

	NotModeled Verdict = "not modeled" // the case touches an entry of the key not-modeled
)

// isOpen reports whether a case has neither survived nor failed.
func (row *Row) isOpen() bool { return row.Survives == Undecided || row.Survives == NotModeled }

// sides divides the sites of the clients into those that must be served for the service to survive a case, and those that
// the case cuts off from them. If all clients are in the site that is cut off, they are the ones that must be served.
func (p *point) sides(c Case, all []served) (outside, inside []served) {
	if !p.cutsOffSomeClients(c) {
		return all, nil
	}
	i := slices.Index(p.clientSites(), c.Target)
	return slices.Concat(all[:i], all[i+1:]), all[i : i+1]
}

// cutsOffSomeClients reports whether a case cuts off a site that has some of the clients, but not all.
func (p *point) cutsOffSomeClients(c Case) bool {
	sites := p.clientSites()
	return c.Kind == CutOff && c.Scope == Site && len(sites) > 1 && slices.Contains(sites, c.Target)
}

// cutsOffAllClients reports whether a case cuts off the only site with clients.
func (p *point) cutsOffAllClients(c Case) bool {
	return c.Kind == CutOff && slices.Equal(p.clientSites(), []string{c.Target})
}

// shares returns the share of successes for the reads and for the writes of each site, if it had any.
func shares(sites []served) (reads, writes []float64) {
	for _, s := range sites {
		if s.Gets.Started > 0 {
			reads = append(reads, s.Gets.share())
		}
		if s.Puts.Started > 0 {
			writes = append(writes, s.Puts.share())
		}
	}
	return reads, writes
}

func (o operations) share() float64 { return float64(o.Succeeded) / float64(o.Started) }

// minShare returns the lowest of the shares, or 0 if there are none.
func minShare(sites []served) float64 {
	all := slices.Concat(shares(sites))
	if len(all) == 0 {
		return 0
	}
	return slices.Min(all)
}

// maxShare returns the highest of the shares, or 0 if there are none.
func maxShare(sites []served) float64 { return slices.Max(append(slices.Concat(shares(sites)), 0)) }

// mostSucceed is the share of a site's operations from which it counts as served at all. Message loss fails some operations
// of a working service. To survive a fault, the service must also have no shortfall.
const mostSucceed = 0.5

// verdictOf returns the verdict of one run.
func (p *point) verdictOf(c Case, t *trial) Verdict {
	outside, _ := p.sides(c, t.Clients)
	reads, writes := shares(outside)
	works := func(shares []float64) bool { return len(shares) > 0 && slices.Min(shares) >= mostSucceed }
	fails := func(shares []float64) bool { return len(shares) > 0 && !works(shares) }
	switch {
	case t.Stopped || len(reads)+len(writes) == 0:
		return Undecided
	case works(reads) && fails(writes):
		return ReadsOnly
	case works(writes) && fails(reads):
		return WritesOnly
	case fails(reads) || fails(writes) || t.IsDown:
		return No
	}
	return Yes
}

// pooledIfAlike gives each run the counts of all runs, if every one of them served a fair share of the operations. A share
// near mostSucceed would otherwise decide the verdict of each run by chance.
func (p *point) pooledIfAlike(c Case, trials []*trial) []*trial {
	total := make([]served, len(p.clientSites()))
	for _, t := range trials {
		outside, _ := p.sides(c, t.Clients)
		if minShare(outside) < mostSucceed/2 {
			return trials
		}
		for site, s := range t.Clients {
			total[site].Gets.addCounts(s.Gets)
			total[site].Puts.addCounts(s.Puts)
		}
	}
	pooled := make([]*trial, len(trials))
	for i, t := range trials {
		pooled[i] = new(*t)
		pooled[i].Clients = total
	}
	return pooled
}

func (o *operations) addCounts(other operations) {
	o.Started += other.Started
	o.Succeeded += other.Succeeded
}

// combined returns the verdict of a case from those of its runs.
func combined(verdicts []Verdict) Verdict {
	isDifferent := func(v Verdict) bool { return v != verdicts[0] }
	switch {
	case slices.Contains(verdicts, Undecided):
		return Undecided
	case !slices.ContainsFunc(verdicts, isDifferent):
		return verdicts[0]
	case slices.Contains(verdicts, Yes):
		return Sometimes
	}
	return No
}

// lossesOf returns the cases that stand for the loss of any one server, zone or site. A larger place with a single server
// also stands for that server, and one with a single zone for that zone.
func (p *Point) lossesOf(scope Scope) []*Row {
	zones := p.point.layout.Zones()
	isZone := func(row *Row) bool {
		return slices.ContainsFunc(zones, func(zone string) bool { return slices.Equal(p.point.layout.ServersIn(zone), row.Servers) })
	}
	return p.rows(func(row *Row) bool {
		isServer := len(row.Servers) <= 1
		switch {
		case row.Kind != Lost || row.Scope == Several:
			return false
		case isServer:
			return true
		case scope == Site: // a rack may span sites
			return len(p.point.layout.SitesOf(row.Servers)) == 1
		}
		return scope == Zone && (row.Scope == Zone || isZone(row))
	})
}

// survivedScope returns the largest scope of which any one may be lost, or "".
func (p *Point) survivedScope() Scope {
	if p.Cases[0].fails() {
		return ""
	}
	scopes := []Scope{Server}
	if slices.ContainsFunc(p.point.layout.Zones(), func(zone string) bool { return !layout.IsNumbered(zone) }) {
		scopes = append(scopes, Zone)
	}
	if len(p.point.layout.Sites()) > 1 {
		scopes = append(scopes, Site)
	}
	for _, scope := range slices.Backward(scopes) {
		if !slices.ContainsFunc(p.lossesOf(scope), (*Row).fails) {
			return scope
		}
	}
	return ""
}

// survivedAtOnce returns the largest number of servers up to which each loss was survived.
func (p *Point) survivedAtOnce() (count int) {
	if p.Cases[0].fails() || slices.ContainsFunc(p.lossesOf(Server), (*Row).fails) {
		return 0
	}
	if p.point.system != nil {
		return p.survivedWorstLosses()
	}
	count = 1
	for _, row := range p.Cases {
		if row.Scope == Several && p.point.areReplicasAlike() && !row.fails() && len(row.Servers) == count+1 {
			count++
		}
	}
	return count
}

// fatalLosses returns the losses that the service does not survive, without those that take more than another of them.
func (p *Point) fatalLosses() []*Row {
	fatal := p.rows(func(row *Row) bool {
		return row.Kind == Lost && row.Scope != Several && row.fails() && !row.isOpen()
	})
	contains := func(row, other *Row) bool {
		isOutside := func(node int) bool { return !slices.Contains(row.Servers, node) }
		return len(other.Servers) > 0 && len(other.Servers) < len(row.Servers) && !slices.ContainsFunc(other.Servers, isOutside)
	}
	isLeadersSite := func(row *Row) bool { return slices.Equal(row.Servers, []int{int(p.point.firstLeader)}) }
	return slices.DeleteFunc(slices.Clone(fatal), func(row *Row) bool {
		if row.Scope == Leader {
			return slices.ContainsFunc(fatal, isLeadersSite)
		}
		return slices.ContainsFunc(fatal, func(other *Row) bool { return contains(row, other) })
	})
}

// surprisingCuts returns the cases in which the service fails if something is cut off, although it survives its loss.
func (p *Point) surprisingCuts() []*Row {
	return p.rows(func(cut *Row) bool {
		isFatalLoss := func(row *Row) bool { return row.Kind == Lost && row.Target == cut.Target && row.fails() }
		return cut.Kind == CutOff && cut.fails() && !cut.isOpen() && !slices.ContainsFunc(p.Cases, isFatalLoss)
	})
}
