package gossip

import (
	"math"

	"lightcone/internal/stats"
)

// ChainExact is the largest number of nodes for which Rounds is exact.
const ChainExact = 200

// Rounds returns the mean number of aligned rounds until all n nodes know the rumor, with one source and one call per
// node. It is exact up to ChainExact nodes, and accurate to a thousandth of a round above that.
func Rounds(mode Mode, n int) float64 {
	edge := chainEdge
	if n <= ChainExact {
		edge = n
	}
	return newChain(mode, n, edge).mean[n-1]
}

// chain is a Markov chain for the number of informed nodes from one aligned round to the next, with one call per node.
// Let k of n nodes be informed. Pull leaves each of the u = n-k others uninformed with probability 1-k/(n-1). Push
// leaves uninformed those that k balls thrown into n-1 boxes miss, and i given boxes are all missed with probability
// (1-i/(n-1))^k. In every mode the uninformed nodes are exchangeable, so their number has the factorial moments
// u(u-1)...(u-i+1) a_i, with a_i = (1-k/(n-1))^i (1-i/(n-1))^k.
//
// States with few informed or few uninformed nodes are computed ball by ball. States in between use a normal
// distribution with the exact mean and variance or, if few nodes remain uninformed, a binomial distribution with the
// exact mean.
type chain struct {
	mode   Mode
	n      int
	others float64
	mean   []float64 // mean rounds from u uninformed nodes until none is left
}

const (
	chainEdge  = 100 // above ChainExact nodes, states with up to this many informed or uninformed nodes are exact
	fewLeft    = 100 // mean number of remaining nodes up to which the binomial approximation is used
	negligible = 1e-18
)

func newChain(mode Mode, n, edge int) *chain {
	c := &chain{mode: mode, n: n, others: float64(n - 1), mean: make([]float64, n)}
	low := c.fewMissed(min(edge, n-1))
	for u := 1; u < n; u++ {
		switch {
		case u < len(low):
			c.set(u, low[u])
		case n-u <= edge:
			c.set(u, c.fewKnow(u))
		default:
			c.mean[u] = 1 + c.middle(u)
		}
	}
	return c
}

func (c *chain) pushes() bool { return c.mode != Pull }
func (c *chain) pulls() bool  { return c.mode != Push }

// set computes a state's mean from the distribution of the number left uninformed, p[r] for r = 0 to u.
func (c *chain) set(u int, p []float64) {
	sum := 1.0
	for r := range min(u, len(p)) {
		sum += float64(p[r] * c.mean[r])
	}
	stay := 0.0
	if u < len(p) {
		stay = p[u]
	}
	c.mean[u] = sum / (1 - stay)
}

// fewMissed returns, for u = 0 to most uninformed nodes, the distribution of the number still uninformed after one
// round. Each push is modeled as a ball thrown into one of n-1 boxes. The effect of k balls on the number r of boxes
// not yet hit is the kth power of a matrix that takes r to r-1 with probability r/(n-1). The first power is computed by
// squaring, and the rest ball by ball.
func (c *chain) fewMissed(most int) [][]float64 {
	rows := make([][]float64, most+1)
	power := c.power(most, c.n-most)
	for u := most; u >= 0; u-- {
		p := append([]float64(nil), power[u][:u+1]...)
		if c.pulls() {
			p = thin(p, 1-float64(c.n-u)/c.others)
		}
		rows[u] = p
		for r := range power {
			power[r] = c.oneBall(power[r])
		}
	}
	return rows
}

// power returns the transition matrix for the number of uninformed nodes after k pushes, with rows for 0 to most such
// nodes.
func (c *chain) power(most, k int) [][]float64 {
	result, square := identity(most), identity(most)
	if !c.pushes() {
		return result
	}
	for r := range square {
		square[r] = c.oneBall(square[r])
	}
	for ; k > 0; k /= 2 {
		if k%2 == 1 {
			result = product(result, square)
		}
		square = product(square, square)
	}
	return result
}

func identity(most int) [][]float64 {
	m := make([][]float64, most+1)
	for r := range m {
		m[r] = make([]float64, r+1)
		m[r][r] = 1
	}
	return m
}

// product multiplies lower triangular matrices.
func product(a, b [][]float64) [][]float64 {
	m := make([][]float64, len(a))
	for i := range a {
		m[i] = make([]float64, i+1)
		for j, x := range a[i] {
			if x < negligible {
				continue
			}
			for l, y := range b[j] {
				m[i][l] += float64(x * y)
			}
		}
	}
	return m
}

// oneBall updates p for one more push to a random node. p[r] is the probability that r uninformed nodes have not been
// reached yet.
func (c *chain) oneBall(p []float64) []float64 {
	if !c.pushes() {
		return p
	}
	for r := range p {
		p[r] = float64(p[r] * (1 - float64(r)/c.others))
		if r+1 < len(p) {
			p[r] += p[r+1] * float64(r+1) / c.others
		}
	}
	return p
}

// thin applies binomial thinning: given the distribution p of a count, it returns the distribution after each item is
// kept with probability q.
func thin(p []float64, q float64) []float64 {
	out := make([]float64, len(p))
	for n, x := range p {
		if x >= negligible {
			binomialProbabilities(n, q, func(r int, y float64) { out[r] += float64(x * y) })
		}
	}
	return out
}

// binomialProbabilities calls f with the non-negligible probabilities of a binomial distribution.
func binomialProbabilities(n int, q float64, f func(r int, p float64)) {
	if q <= 0 || q >= 1 {
		f(map[bool]int{true: 0, false: n}[q <= 0], 1)
		return
	}
	mode := min(int(float64(n+1)*q), n)
	at := stats.BinomialMass(mode, n, q)
	ratio := q / (1 - q)
	for r, p := mode, at; r <= n && p > negligible; r++ {
		f(r, p)
		p = float64(p * (ratio * float64(n-r) / float64(r+1)))
	}
	for r, p := mode, at; r > 0 && p > negligible; {
		p = float64(p * (float64(r) / (ratio * float64(n-r+1))))
		r--
		f(r, p)
	}
}

// fewKnow returns the distribution of the number of nodes left uninformed after a round that starts with u uninformed
// and few informed. It applies the pulls, then the pushes one at a time.
func (c *chain) fewKnow(u int) []float64 {
	k := c.n - u
	heard := []float64{1} // distribution of the number that hear
	if c.pulls() {
		heard = heard[:0]
		binomialProbabilities(u, float64(k)/c.others, func(j int, p float64) {
			for len(heard) <= j {
				heard = append(heard, 0)
			}
			heard[j] = p
		})
	}
	for range k {
		if !c.pushes() {
			break
		}
		if len(heard) <= u && heard[len(heard)-1] > negligible {
			heard = append(heard, 0)
		}
		for j := len(heard) - 1; j >= 0; j-- {
			heard[j] = float64(heard[j] * (1 - float64(u-j)/c.others))
			if j > 0 {
				heard[j] += heard[j-1] * float64(u-j+1) / c.others
			}
		}
	}
	left := make([]float64, u+1)
	for j, p := range heard {
		left[u-j] = p
	}
	return left
}

// middle returns the mean number of rounds that remain after one round from u uninformed nodes.
func (c *chain) middle(u int) float64 {
	k := float64(c.n - u)
	a := func(i float64) float64 {
		logs := 0.0
		if c.pulls() {
			logs += float64(i * math.Log1p(-k/c.others)) //det:ok only reported, never used in a run
		}
		if c.pushes() {
			logs += float64(k * math.Log1p(-i/c.others)) //det:ok only reported, never used in a run
		}
		return math.Exp(logs) //det:ok only reported, never used in a run
	}
	mean := float64(float64(u) * a(1))
	if c.pulls() && mean < fewLeft {
		sum := 0.0
		binomialProbabilities(u, a(1), func(r int, p float64) { sum += float64(p * c.mean[min(r, u-1)]) })
		return sum
	}
	variance := float64(float64(u)*float64(u-1)*a(2)) + mean - float64(mean*mean)
	sum := 0.0
	for i, x := range hermiteNodes {
		sum += float64(hermiteWeights[i] * c.between(mean+float64(x*math.Sqrt(variance)), u))
	}
	return sum
}

// Five-point Gauss-Hermite quadrature for the standard normal distribution.
var (
	hermiteNodes   = [5]float64{-2.8569700138728056, -1.355626179974266, 0, 1.355626179974266, 2.8569700138728056}
	hermiteWeights = [5]float64{0.011257411327720689, 0.2220759220056126, 0.5333333333333333, 0.2220759220056126, 0.011257411327720689}
)

// between interpolates the mean number of remaining rounds at a fractional number r of uninformed nodes. It uses the
// cubic through four already computed values below u.
func (c *chain) between(r float64, u int) float64 {
	first := min(max(int(r)-1, 0), u-4)
	sum := 0.0
	for i := range 4 {
		w := 1.0
		for j := range 4 {
			if j != i {
				w = float64(w * ((r - float64(first+j)) / float64(i-j)))
			}
		}
		sum += float64(w * c.mean[first+i])
	}
	return sum
}
