package command

import (
	"math"
	"math/bits"
	"slices"
)

// This file computes the figures of block diagrams by enumerating states and by solving Markov chains. It shares no code
// with the product. Times are in hours.

const (
	hoursPerYear = 8760.
	steadyState  = 1e15 // a time by which every repaired component has forgotten its start
)

// diagramOracle is a system that starts with all components up.
type diagramOracle interface {
	down(t float64) float64       // the probability of being down at t
	unrepaired(t float64) float64 // the same without repair
	frequency(t float64) float64  // the failures per hour at t
	failed(t float64) float64     // the probability of having been down by t
	first() float64               // the mean time to the first failure
}

// oraclePart has mean times, or else a fixed probability q of being down.
type oraclePart struct {
	name       string
	mttf, mttr float64
	q          float64
}

func (p oraclePart) down(t float64) float64 {
	if p.mttf == 0 {
		return p.q
	}
	rate := 1/p.mttf + 1/p.mttr
	return -math.Expm1(-rate*t) / p.mttf / rate
}

func (p oraclePart) withoutRepair() oraclePart {
	p.mttr = math.Inf(1)
	return p
}

// enumerated is a system that is small enough to list its states. Bit i of a state is set if component i is down.
type enumerated struct {
	parts []oraclePart
	fails func(state uint) bool
}

// sum adds up the probabilities of the states, each times its weight. q gives the unavailability of a component.
func (s enumerated) sum(q func(part int) float64, weight func(state uint) float64) (total float64) {
	downs := make([]float64, len(s.parts))
	for i := range downs {
		downs[i] = q(i)
	}
	for state := range uint(1) << len(s.parts) {
		term := weight(state)
		for i, down := range downs {
			if state>>i&1 == 1 {
				term *= down
			} else {
				term *= 1 - down
			}
		}
		total += term
	}
	return total
}

func (s enumerated) probability(q func(part int) float64, event func(state uint) bool) float64 {
	return s.sum(q, func(state uint) float64 {
		if event(state) {
			return 1
		}
		return 0
	})
}

func (s enumerated) at(t float64) func(int) float64 {
	return func(i int) float64 { return s.parts[i].down(t) }
}

func (s enumerated) down(t float64) float64 { return s.probability(s.at(t), s.fails) }

func (s enumerated) unrepaired(t float64) float64 {
	return s.probability(func(i int) float64 { return s.parts[i].withoutRepair().down(t) }, s.fails)
}

func (s enumerated) frequency(t float64) float64 {
	return s.sum(s.at(t), func(state uint) (rate float64) {
		for i, p := range s.parts {
			if !s.fails(state) && s.fails(state|1<<i) {
				rate += 1 / p.mttf
			}
		}
		return rate
	})
}

func (s enumerated) failed(t float64) float64 { return s.chain().absorbed(t) }
func (s enumerated) first() float64           { return s.chain().meanToLast() }

// chain has the working states, and a last state for all others.
func (s enumerated) chain() rateMatrix {
	var working []uint
	for state := range uint(1) << len(s.parts) {
		if !s.fails(state) {
			working = append(working, state)
		}
	}
	rates := newRateMatrix(len(working) + 1)
	for from, state := range working {
		for i, p := range s.parts {
			to, works := slices.BinarySearch(working, state^1<<i)
			if !works {
				to = len(working)
			}
			if state>>i&1 == 1 {
				rates[from][to] += 1 / p.mttr
			} else {
				rates[from][to] += 1 / p.mttf
			}
		}
	}
	return rates
}

// cuts returns the minimal cut sets.
func (s enumerated) cuts() (cuts []uint) {
	for state := range uint(1) << len(s.parts) {
		if s.fails(state) && !slices.ContainsFunc(cuts, func(cut uint) bool { return state&cut == cut }) {
			cuts = append(cuts, state)
		}
	}
	return cuts
}

// importance returns a component's unavailability, Fussell-Vesely, criticality, Birnbaum, RAW and RRW.
func (s enumerated) importance(part int, t float64) []float64 {
	bit := uint(1) << part
	cuts := s.cuts()
	down := s.down(t)
	always := s.probability(s.at(t), func(state uint) bool { return s.fails(state | bit) })
	never := s.probability(s.at(t), func(state uint) bool { return s.fails(state &^ bit) })
	involved := s.probability(s.at(t), func(state uint) bool {
		return slices.ContainsFunc(cuts, func(cut uint) bool { return cut&bit != 0 && state&cut == cut })
	})
	return []float64{s.parts[part].down(t), involved / down, (down - never) / down, always - never, always / down, down / never}
}

// withCrews returns the unavailability and the failure frequency if some crews repair in the order of failure.
func (s enumerated) withCrews(crews int) (down, frequency float64) {
	queues := [][]int{nil}
	for k := 0; k < len(queues); k++ {
		for i := range s.parts {
			if !slices.Contains(queues[k], i) {
				queues = append(queues, append(slices.Clone(queues[k]), i))
			}
		}
	}
	index := func(queue []int) int {
		return slices.IndexFunc(queues, func(other []int) bool { return slices.Equal(queue, other) })
	}
	rates := newRateMatrix(len(queues))
	isDown := make([]bool, len(queues))
	for from, queue := range queues {
		var state uint
		for i, p := range s.parts {
			place := slices.Index(queue, i)
			if place < 0 {
				rates[from][index(append(slices.Clone(queue), i))] += 1 / p.mttf
				continue
			}
			state |= 1 << i
			if place < crews {
				rates[from][index(slices.Delete(slices.Clone(queue), place, place+1))] += 1 / p.mttr
			}
		}
		isDown[from] = s.fails(state)
	}
	for from, p := range rates.after(1e4) {
		if isDown[from] {
			down += p
			continue
		}
		for to, rate := range rates[from] {
			if isDown[to] {
				frequency += p * rate
			}
		}
	}
	return down, frequency
}

// atLeastDown returns a test for at least k failures among the components in mask.
func atLeastDown(k int, mask uint) func(state uint) bool {
	return func(state uint) bool { return bits.OnesCount(state&mask) >= k }
}

// seriesOfGroups is a series of equal groups, each of which needs k of n equal components.
type seriesOfGroups struct {
	groups, k, n int
	part         oraclePart
}

// some returns the probability that an event occurs in some group, given its probability in one.
func (s seriesOfGroups) some(p float64) float64 {
	return -math.Expm1(float64(s.groups) * math.Log1p(-min(p, 1)))
}

// exactly returns the probability that i components of a group are down.
func (s seriesOfGroups) exactly(i int, q float64) float64 {
	p := math.Pow(q, float64(i)) * math.Pow(1-q, float64(s.n-i))
	for j := range i {
		p *= float64(s.n-j) / float64(j+1)
	}
	return p
}

func (s seriesOfGroups) groupDown(q float64) (p float64) {
	for i := s.n - s.k + 1; i <= s.n; i++ {
		p += s.exactly(i, q)
	}
	return p
}

func (s seriesOfGroups) down(t float64) float64   { return s.some(s.groupDown(s.part.down(t))) }
func (s seriesOfGroups) failed(t float64) float64 { return s.some(s.chain().absorbed(t)) }

func (s seriesOfGroups) unrepaired(t float64) float64 {
	return s.some(s.groupDown(s.part.withoutRepair().down(t)))
}

func (s seriesOfGroups) frequency(t float64) float64 {
	q := s.part.down(t)
	othersUp := math.Pow(1-s.groupDown(q), float64(s.groups-1))
	return float64(s.groups) * othersUp * s.exactly(s.n-s.k, q) * float64(s.k) / s.part.mttf
}

// chain counts the components of one group that are down.
func (s seriesOfGroups) chain() rateMatrix {
	rates := newRateMatrix(s.n - s.k + 2)
	for i := range len(rates) - 1 {
		rates[i][i+1] = float64(s.n-i) / s.part.mttf
		if i > 0 {
			rates[i][i-1] = float64(i) / s.part.mttr
		}
	}
	return rates
}

func (s seriesOfGroups) first() float64 {
	one := s.chain().meanToLast()
	if s.groups == 1 {
		return one
	}
	return simpson(func(t float64) float64 { return 1 - s.failed(t) }, 16*one)
}

// rateMatrix is a Markov chain that starts in state 0.
type rateMatrix [][]float64

func newRateMatrix(states int) rateMatrix {
	m := make(rateMatrix, states)
	for i := range m {
		m[i] = make([]float64, states)
	}
	return m
}

func (m rateMatrix) times(other rateMatrix) rateMatrix {
	product := newRateMatrix(len(m))
	for i, row := range m {
		for k, x := range row {
			for j, y := range other[k] {
				product[i][j] += x * y
			}
		}
	}
	return product
}

func rowSum(row []float64) (sum float64) {
	for _, x := range row {
		sum += x
	}
	return sum
}

// after returns the distribution at t, by uniformization over a short step and repeated squaring.
func (m rateMatrix) after(t float64) []float64 {
	fastest := 0.
	for _, row := range m {
		fastest = max(fastest, rowSum(row))
	}
	halvings := int(max(0, math.Ceil(math.Log2(4*fastest*t))))
	jumps := math.Ldexp(fastest*t, -halvings)
	jump := newRateMatrix(len(m))
	power := newRateMatrix(len(m))
	for i, row := range m {
		for j, rate := range row {
			jump[i][j] = rate / fastest
		}
		jump[i][i] = 1 - rowSum(row)/fastest
		power[i][i] = 1
	}
	step := newRateMatrix(len(m))
	for k := range 18 {
		for i, row := range power {
			for j, p := range row {
				step[i][j] += p * poissonMass(jumps, k)
			}
		}
		power = power.times(jump)
	}
	for range halvings {
		step = step.times(step)
		for _, row := range step { // squaring would double the rounding error of the sum
			sum := rowSum(row)
			for j := range row {
				row[j] /= sum
			}
		}
	}
	return step[0]
}

func (m rateMatrix) absorbed(t float64) float64 { return m.after(t)[len(m)-1] }

// meanToLast returns the mean time to the last state. It eliminates the other states without subtracting, and destroys m.
func (m rateMatrix) meanToLast() float64 {
	last := len(m) - 1
	stay := slices.Repeat([]float64{1}, len(m))
	for k := last - 1; k > 0; k-- {
		out := rowSum(m[k][:k]) + m[k][last]
		for i := range k {
			share := m[i][k] / out
			stay[i] += share * stay[k]
			m[i][last] += share * m[k][last]
			for j := range k {
				m[i][j] += share * m[k][j]
			}
		}
	}
	return stay[0] / m[0][last]
}

func poissonMass(mean float64, k int) float64 {
	if k == 0 {
		return math.Exp(-mean)
	}
	logFactorial, _ := math.Lgamma(float64(k + 1))
	return math.Exp(float64(k)*math.Log(mean) - mean - logFactorial)
}

// simpson integrates f from 0 to end by Simpson's rule, on pieces that shrink toward 0.
func simpson(f func(t float64) float64, end float64) (sum float64) {
	const pieces, steps = 24, 32
	from := 0.
	for k := pieces; k >= 0; k-- {
		to := math.Ldexp(end, -k)
		h := (to - from) / steps
		for i := 0.; i < steps; i += 2 {
			sum += (f(from+i*h) + 4*f(from+(i+1)*h) + f(from+(i+2)*h)) * h / 3
		}
		from = to
	}
	return sum
}
