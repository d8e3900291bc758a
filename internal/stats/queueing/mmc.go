package queueing

import (
	"math"

	"lightcone/models/dist"
)

// MMC is the M/M/c queue or, with a Capacity, the M/M/c/K queue (sections 3.5 to 3.7).
type MMC struct {
	Rate     float64 // the arrival rate
	Time     float64 // the mean service time
	Servers  int     // c, at most a million; 0 means 1
	Capacity int     // K, including requests in service; from Servers to a million, or 0 for unlimited
}

// maxSize is the upper limit on Servers and Capacity, which bounds the number of terms in a sum.
const maxSize = 1_000_000

// Loss returns the fraction of arrivals that are rejected because the queue is full. If Capacity equals Servers, this
// is the Erlang B formula.
func (q MMC) Loss() float64 {
	switch {
	case !q.valid():
		return math.NaN()
	case q.Capacity == 0:
		return 0
	}
	return q.states(q.Capacity)[q.Capacity]
}

// Delayed returns the fraction of admitted requests that have to wait. With unlimited Capacity, this is the Erlang C
// formula.
func (q MMC) Delayed() (share float64) {
	switch c := q.servers(); {
	case !q.valid():
		return math.NaN()
	case q.Capacity == 0:
		b := q.states(c)[c]
		return b / (1 - float64(min(1, q.Rate/q.drain())*(1-b)))
	}
	for _, p := range q.ahead() {
		share += p
	}
	return share
}

// Wait returns the mean time that an admitted request waits for service.
func (q MMC) Wait() (mean float64) {
	if q.Capacity == 0 || !q.valid() {
		return q.Delayed() / max(0, q.drain()-q.Rate)
	}
	for n, p := range q.ahead() {
		mean += float64(p * float64(n+1))
	}
	return mean / q.drain()
}

// Stay returns the mean time that an admitted request spends in the system.
func (q MMC) Stay() float64 { return q.Wait() + q.Time }

// Quantile returns the p-quantile of an admitted request's time in the system, for 0 < p < 1.
func (q MMC) Quantile(p float64) float64 {
	if !(p > 0 && p < 1) {
		return math.NaN()
	}
	if stay := q.Stay(); !finite(stay) {
		return stay
	}
	tail := q.unboundedTail
	if q.Capacity > 0 {
		tail = q.boundedTail
	}
	longer := tail()
	return least(q.Stay(), func(t float64) bool { return longer(t) <= 1-p })
}

// unboundedTail returns the probability that the time in the system exceeds t. That time is one service time, plus an
// exponential wait for delayed requests.
func (q MMC) unboundedTail() func(t float64) float64 {
	delayed, mu, nu := q.Delayed(), 1/q.Time, q.drain()-q.Rate
	return func(t float64) float64 {
		span := t
		if gap := math.Abs(mu - nu); gap > 0 {
			span = -dist.Expm1(float64(-gap*t)) / gap
		}
		return dist.Exp(-t/q.Time) + float64(float64(delayed*mu)*float64(span*dist.Exp(float64(-min(mu, nu)*t))))
	}
}

// boundedTail is like unboundedTail for a finite queue, and uses uniformization. At each tick of a Poisson clock with
// rate c/Time, a waiting request moves up one place, and a request in service finishes with probability 1/c.
func (q MMC) boundedTail() func(t float64) float64 {
	ahead, delayed, stays := q.ahead(), q.Delayed(), 1-1/float64(q.servers())
	return func(t float64) (longer float64) {
		ticks := float64(q.drain() * t)
		waiting, served, logChance := delayed, 1-delayed, -ticks
		for k := range int(ticks + float64(10*math.Sqrt(ticks)) + 30) {
			longer += float64(dist.Exp(logChance) * (waiting + served))
			logChance += dist.Log(ticks / float64(k+1))
			served = float64(served * stays)
			if k < len(ahead) {
				waiting, served = waiting-ahead[k], served+ahead[k]
			}
		}
		return longer
	}
}

// ahead returns the probabilities that an admitted request finds all servers busy and 0, 1, ... others waiting.
func (q MMC) ahead() []float64 { return q.states(q.Capacity - 1)[q.servers():] }

// states returns the probabilities of 0 to k requests in a system with capacity k. It uses logarithms to avoid overflow
// in large systems.
func (q MMC) states(k int) []float64 {
	p := make([]float64, k+1)
	top := 0.0
	for n := 1; n <= k; n++ {
		p[n] = p[n-1] + dist.Log(float64(q.Rate*q.Time)/float64(min(n, q.servers())))
		top = max(top, p[n])
	}
	for n := range p {
		p[n] = dist.Exp(p[n] - top)
	}
	return normalized(p)
}

func (q MMC) servers() int { return max(1, q.Servers) }

// drain returns the departure rate while all servers are busy.
func (q MMC) drain() float64 { return float64(q.servers()) / q.Time }

func (q MMC) valid() bool {
	return q.Rate >= 0 && q.Time > 0 && finite(float64(q.Rate*q.Time)) && q.Servers >= 0 && max(q.Servers, q.Capacity) <= maxSize &&
		(q.Capacity == 0 || q.Capacity >= q.servers())
}
