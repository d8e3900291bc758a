package queueing

import (
	"math"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/models/dist"
	"lightcone/sim"
)

func TestOneAndTwoServers(t *testing.T) {
	for _, rho := range []float64{0.1, 0.5, 0.99} {
		one, two := MMC{Rate: rho / 3, Time: 3}, MMC{Rate: 2 * rho, Time: 1, Servers: 2}
		require.InEpsilon(t, 3*rho/(1-rho), one.Wait(), 1e-9)
		require.InEpsilon(t, 3*math.Log(100)/(1-rho), one.Quantile(0.99), 1e-9)
		require.InEpsilon(t, 1/(1-rho*rho), two.Stay(), 1e-9)
		one.Capacity = 5
		require.InEpsilon(t, (1-rho)*math.Pow(rho, 5)/(1-math.Pow(rho, 6)), one.Loss(), 1e-9)
	}
}

func TestErlangsRecursion(t *testing.T) {
	b := 1.0
	for c := 1.0; c <= 2000; c++ {
		b = 1950 * b / (c + 1950*b)
	}
	q := MMC{Rate: 1950, Time: 1, Servers: 2000, Capacity: 2000}
	require.InEpsilon(t, b, q.Loss(), 1e-9)
	require.Zero(t, q.Wait())
	require.InEpsilon(t, math.Ln2, q.Quantile(0.5), 1e-6)
}

// The quantiles of finite and infinite queues are computed by independent methods. At rate 3, the wait and the service
// time have the same distribution.
func TestMuchRoomIsNoBound(t *testing.T) {
	for _, rate := range []float64{1, 3, 3.5} {
		all, much := MMC{rate, 1, 4, 0}, MMC{rate, 1, 4, 400}
		require.InEpsilon(t, all.Wait(), much.Wait(), 1e-9)
		require.InEpsilon(t, all.Quantile(0.99), much.Quantile(0.99), 1e-9)
	}
}

// served simulates a queue request by request (Kiefer and Wolfowitz), and returns the mean wait, the loss rate and the
// 90th percentile.
func served(rate float64, distribution dist.Dist, servers, capacity int) (wait, loss, p90 float64) {
	const n = 200_000
	r := sim.NewRand(1, sim.ForStudy)
	free, now := make([]float64, servers), 0.0
	var held, stays []float64
	for range n {
		now += dist.Exponential{Mean: 1 / rate}.Sample(&r)
		if held = slices.DeleteFunc(held, func(end float64) bool { return end <= now }); len(held) == capacity {
			continue
		}
		slices.Sort(free)
		wait += max(0, free[0]-now)
		free[0] = max(now, free[0]) + distribution.Sample(&r)
		held, stays = append(held, free[0]), append(stays, free[0]-now)
	}
	slices.Sort(stays)
	return wait / float64(len(stays)), 1 - float64(len(stays))/n, stays[len(stays)*9/10]
}

func TestBesideRequestsOneByOne(t *testing.T) {
	bounded := MMC{4, 1, 3, 8}
	wait, loss, p90 := served(4, dist.Exponential{Mean: 1}, 3, 8)
	require.InEpsilonSlice(t, []float64{wait, loss, p90}, []float64{bounded.Wait(), bounded.Loss(), bounded.Quantile(0.9)}, 0.02)
	general := MG1{0.4, dist.LogNormalOf(1, 0.7)}
	wait, _, p90 = served(0.4, general.Time, 1, -1)
	require.InEpsilonSlice(t, []float64{wait, p90}, []float64{general.Wait(), general.Quantile(0.9)}, 0.03)
}

func TestGeneralLawThatIsExponential(t *testing.T) {
	for _, rho := range []float64{0.1, 0.8, 0.99} {
		require.InEpsilon(t, 5*math.Log(100)/(1-rho), MG1{rho / 5, dist.Exponential{Mean: 5}}.Quantile(0.99), 1e-3)
	}
}

// This test uses Erlang's waiting time distribution for the M/D/1 queue (1909).
func TestConstantTimes(t *testing.T) {
	const rho = 0.7
	q := MG1{rho, dist.Constant{Value: 1}}
	wait, share := q.Quantile(0.99)-1, 0.0
	for k := 0.0; k <= wait; k++ {
		share += (1 - rho) * math.Pow(rho*(k-wait), k) / math.Gamma(k+1) * math.Exp(rho*(wait-k))
	}
	require.InDelta(t, 0.99, share, 1e-5)
	require.Equal(t, 1.0, q.Quantile(0.2))
}

func TestOverloadAndNonsense(t *testing.T) {
	full := MG1{2, dist.Constant{Value: 1}}
	for i, x := range []float64{MMC{2, 1, 2, 0}.Wait(), MMC{3, 1, 2, 0}.Quantile(0.5), full.Wait(), full.Quantile(0.5), Choices{1, 2}.Stay()} {
		require.True(t, math.IsInf(x, 1), "%d: %v", i, x)
	}
	for i, x := range []float64{MMC{}.Wait(), MMC{-1, 1, 1, 0}.Loss(), MMC{1, 1, 3, 2}.Quantile(0.5), MMC{1, 1, 2, 0}.Quantile(1),
		MG1{0.1, dist.Uniform{Lo: -1, Hi: 2}}.Wait(), Choices{0.5, 0}.Stay(), Choices{-1, 2}.Stay(), TTLHits(nil, -1, 1)} {
		require.True(t, math.IsNaN(x), "%d: %v", i, x)
	}
}

// The mean-field differential equations converge to the fixed point.
func TestChoicesBesideTheirEquations(t *testing.T) {
	for d := 1.0; d <= 3; d++ {
		s := [30]float64{1}
		for range 2000 {
			for k := 1; k < len(s)-1; k++ {
				s[k] += 0.2 * (0.6*(math.Pow(s[k-1], d)-math.Pow(s[k], d)) - (s[k] - s[k+1]))
			}
		}
		held := 0.0
		for _, share := range s[1:] {
			held += share
		}
		require.InEpsilon(t, s[3], Choices{0.6, int(d)}.AtLeast(3), 1e-4)
		require.InEpsilon(t, held/0.6, Choices{0.6, int(d)}.Stay(), 1e-4)
	}
}

func TestHitRatiosBesideCaches(t *testing.T) {
	const reads, keys, size, rate, ttl = 100_000, 200, 30, 10.0, 5
	distribution, err := dist.NewZipf(keys, 0.9)
	require.NoError(t, err)
	r := sim.NewRand(1, sim.ForStudy)
	recent, until := slices.Repeat([]float64{-1}, size), map[float64]float64{}
	var now, kept, fresh float64
	for range reads {
		key := distribution.Sample(&r)
		if now += (dist.Exponential{Mean: 1 / rate}).Sample(&r); now < until[key] {
			fresh++
		} else {
			until[key] = now + ttl
		}
		at := slices.Index(recent, key)
		if at >= 0 {
			kept++
		}
		recent = append(slices.Delete(recent, max(0, at), max(0, at)+1), key)
	}
	require.InDelta(t, fresh/reads, TTLHits(Zipf(keys, 0.9), rate, ttl), 0.007)
	require.InDelta(t, kept/reads, LRUHits(Zipf(keys, 0.9), size), 0.007)
	require.InDelta(t, 0.15, LRUHits(Zipf(keys, 0), size), 1e-9)
}
