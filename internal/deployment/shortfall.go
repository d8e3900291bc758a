package deployment

import (
	"fmt"
	"math"
)

// An operationKind is the reads or the writes.
type operationKind struct {
	noun    string
	inTrial func(served) operations
	inRow   func(SiteRow) *Latency
}

var operationKinds = []operationKind{
	{"writes", func(s served) operations { return s.Puts }, func(s SiteRow) *Latency { return s.Put }},
	{"reads", func(s served) operations { return s.Gets }, func(s SiteRow) *Latency { return s.Get }},
}

// total returns the counts of one site's operations in all runs.
func (k operationKind) total(trials []*trial, site int) (sum operations) {
	for _, t := range trials {
		sum.addCounts(k.inTrial(t.Clients[site]))
	}
	return sum
}

// shortfall describes the first kind of operation that succeeds less often at some site than in the calm runs, beyond sampling
// error. It returns "" if there is none. It leaves out a site that c cuts off, and operations that never succeed.
func (p *point) shortfall(c Case, trials, calm []*trial) string {
	for site, name := range p.clientSites() {
		if p.cutsOffSomeClients(c) && name == c.Target {
			continue
		}
		for _, kind := range operationKinds {
			got := kind.total(trials, site)
			usual := kind.total(calm, site)
			if got.Succeeded == 0 || usual.Started == 0 || !p.isClearlyLess(got, usual) {
				continue
			}
			// Lost messages can start an election, whose failed operations are one event and no independent samples.
			if p.losesMessages() && !kind.isLessInMostRuns(trials, calm, site) {
				continue
			}
			noun := kind.noun
			if name != "" {
				noun += " from " + name
			}
			return fmt.Sprintf("%s of the %s keep failing, compared with %s without a fault",
				percentage(1-got.share()), noun, percentage(1-usual.share()))
		}
	}
	return ""
}

// isClearlyLess compares two shares of successes by the two-proportion z-test.
func (p *point) isClearlyLess(got, usual operations) bool {
	// A table has about a hundred comparisons. With message loss each of them has sampling error, so the limit must be higher.
	standardErrors := 3.0
	if p.losesMessages() {
		standardErrors = 4
	}
	both := got
	both.addCounts(usual)
	variance := both.share() * (1 - both.share()) * (1/float64(got.Started) + 1/float64(usual.Started))
	return usual.share()-got.share() > standardErrors*math.Sqrt(variance)
}

// isLessInMostRuns reports whether most runs have a lower share of successes than the worst of the calm runs.
func (k operationKind) isLessInMostRuns(trials, calm []*trial, site int) bool {
	least := 1.0
	for _, t := range calm {
		if o := k.inTrial(t.Clients[site]); o.Started > 0 {
			least = min(least, o.share())
		}
	}
	below := 0
	for _, t := range trials {
		if o := k.inTrial(t.Clients[site]); o.Started > 0 && o.share() < least {
			below++
		}
	}
	return 2*below > len(trials)
}

// losesMessages reports whether the network loses messages at random.
func (p *point) losesMessages() bool {
	return p.calm.Network.LosesOrCorruptsMessages()
}
