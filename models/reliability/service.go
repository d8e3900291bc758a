package reliability

import (
	"fmt"
)

// RetryIndependent returns u^tries, the probability that all attempts of a request fail if they fail independently.
func RetryIndependent(u float64, tries int) float64 { return pow(u, float64(tries)) }

// RetryInOutage returns u exp(-window/mttr), the probability that a request fails although it is retried throughout a
// time window. Failures come from outages of exponential length with mean mttr, so the request fails if its outage
// outlasts the window. The number of retries within the outage makes no difference.
func RetryInOutage(u, window, mttr float64) float64 { return float64(u * exp(-window/mttr)) }

// Attempts returns the mean number of attempts per request, if each attempt fails with probability p and the argument
// most limits the number of attempts.
func Attempts(p float64, most int) float64 {
	sum, all := 0., 1.
	for range most {
		sum += all
		all = float64(all * p)
	}
	return sum
}

// RetryLoad returns tries^layers, the number of attempts that reach a failing bottom layer for one request if each
// layer makes tries attempts.
func RetryLoad(layers, tries int) float64 { return pow(float64(tries), float64(layers)) }

// FanOut returns the probability that at least one of n calls is slow or fails, if each does so independently with
// probability p.
func FanOut(n int, p float64) float64 { return -expm1(float64(float64(n) * log1p(-p))) }

// FanOutQuantile returns the p-quantile of the slowest of n calls whose latencies follow l.
func FanOutQuantile(l Law, n int, p float64) float64 { return l.Quantile(exp(log(p) / float64(n))) }

// Budget is an error budget: the unavailability that an objective allows over a window.
type Budget struct {
	Unavailability float64 // 0.001 for an objective of 99.9%
	Window         float64 // hours
}

// Downtime returns the hours of downtime allowed per window.
func (b Budget) Downtime() float64 { return float64(b.Unavailability * b.Window) }

// Burn returns the burn rate of unavailability u: how many times faster than allowed it spends the budget.
func (b Budget) Burn(u float64) float64 { return u / b.Unavailability }

// Spent returns the fraction of the budget that a burn rate uses in the given hours.
func (b Budget) Spent(burn, hours float64) float64 { return burn * hours / b.Window }

// Exhausted returns the hours until a burn rate uses up the budget.
func (b Budget) Exhausted(burn float64) float64 { return b.Window / burn }

// Amdahl returns the speedup on n processors if a fraction f of the work is parallel.
func Amdahl(f float64, n int) float64 { return 1 / (1 - f + f/float64(n)) }

// Replicated describes replicated chunks of data placed on nodes.
type Replicated struct{ Nodes, Replicas int }

// Validate reports invalid fields.
func (p Replicated) Validate() error {
	if p.Replicas < 1 || p.Replicas > p.Nodes {
		return fmt.Errorf("reliability: Replicated: %d replicas on %d nodes, want 1 to as many as nodes", p.Replicas, p.Nodes)
	}
	return nil
}

// ChunkLoss returns the probability that one chunk loses all its replicas when the given number of random nodes fail at
// once: C(failed, Replicas)/C(Nodes, Replicas).
func (p Replicated) ChunkLoss(failed int) float64 {
	checkCount("Replicated.ChunkLoss", failed, p.Nodes)
	product := 1.
	for i := range p.Replicas {
		product = float64(product * float64(max(failed-i, 0)) / float64(p.Nodes-i))
	}
	return product
}

// RandomLoss returns the probability of losing at least one of the given number of chunks, each placed on random nodes.
// With many chunks, almost any set of R or more failed nodes loses one.
func (p Replicated) RandomLoss(failed, chunks int) float64 {
	return FanOut(chunks, p.ChunkLoss(failed))
}

// Copysets returns the smallest number of copysets that gives a scatter width of scatter (Cidon et al. 2013, section
// 3): nodes scatter/(R ), rounded up. With one replica, each node is a copyset.
func (p Replicated) Copysets(scatter int) int {
	if p.Replicas < 2 {
		return p.Nodes
	}
	pairs := p.Replicas * (p.Replicas - 1)
	return (p.Nodes*scatter + pairs - 1) / pairs
}

// CopysetLoss returns the probability that the failed nodes include a whole copyset, treating copysets as independent.
func (p Replicated) CopysetLoss(failed, scatter int) float64 {
	return FanOut(p.Copysets(scatter), p.ChunkLoss(failed))
}
