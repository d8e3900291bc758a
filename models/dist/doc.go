// Package dist provides seeded probability distributions whose samples are bit-identical on every platform.
//
// To sample a value, combine a distribution with a random stream:
//
//	delay := dist.Shifted{Of: dist.Gamma{Mean: 4 * sim.Millisecond, Shape: 2}, By: 20 * sim.Millisecond}
//	r := sim.NewRand(seed, sim.ForStudy, 1)
//	d := dist.Duration(delay, &r)
//
// Distributions are plain structs, except for Zipf, Empirical, Histogram and Quantiles, which have constructors because
// they precompute tables. Validate reports every problem with a distribution. The other methods assume a valid one and
// do not check again. Values have no unit. By convention, rates are in parts per million, and durations are in nanoseconds,
// so write a duration with a constant such as sim.Second.
//
// # Text form
//
// Scenario files write distributions as text with units, which [Parse] reads and [Format] writes. Parse also accepts
// spellings such as 10 min, 1.5 hours, 7d, 1_000ms, and 5% for a plain number.
//
//	10ms                                          constant
//	uniform(lo=5ms, hi=15ms)                      or by position: uniform(5ms, 15ms)
//	exponential(mean=10ms)
//	normal(mean=0ms, sd=2ms)
//	lognormal(median=10ms, sigma=0.5)             sigma is the standard deviation of the logarithm
//	weibull(scale=1h, shape=0.7)
//	gamma(mean=10ms, shape=2)
//	erlang(mean=10ms, stages=3)
//	pareto(min=5ms, alpha=2)
//	gamma(mean=10ms, shape=2) + 3ms               or shifted(3ms, gamma(...))
//	2 * gamma(mean=10ms, shape=2)                 or scaled(2, gamma(...))
//	truncated(normal(5ms, 2ms), lo=0ms, hi=10ms)
//	mixture(0.9: exponential(1ms), 0.1: pareto(5ms, 2))
//	empirical(1ms, 2ms, 2ms)
//	quantiles(p50=2ms, p99=20ms, max=150ms)       measured percentiles, log-normal in between; also min, p99.9
//	histogram(5ms: 70, 10ms: 99, inf: 100)        cumulative buckets, as in Prometheus; may end in mean=4ms
//	1ms * poisson(mean=3)                         counts take their unit from a factor; likewise
//	                                              bernoulli(p), geometric(p), zipf(n, s)
//
// # Portability
//
// The standard library's Exp, Log, Pow and similar functions differ between platforms, and compilers may fuse x*y + z
// into one rounding. This package therefore has its own elementary functions (Exp, Expm1, Log, Log1p, Pow, Erf, Erfc,
// Lgamma, GammaP, GammaQ), each with a documented error bound. They use only operations that IEEE 754 defines exactly:
// sums, explicitly rounded products, quotients, square roots and math.FMA. A test compares 250,000 bit patterns from
// every function and every sampler.
//
// # Assumptions
//
// Samples are only as good as sim.Rand. A uniform sample has 53 bits, and exponential and normal samples start from 53
// bits, so tail events with a probability below about 1e-16 never occur. Erlang, Gamma, LogNormal, Pareto and Weibull
// inherit this limit.
//
// The number of draws per sample varies by distribution, so two distributions that share a stream do not stay in step.
// Give each its own stream.
//
// # Not modeled
//
// This package has no correlated samples (use a stateful model), sums of two random variables, or multivariate
// distributions. It does not fit distributions to data, other than through Empirical, Histogram and Quantiles.
//
// # References
//
//   - Marsaglia and Tsang, The Ziggurat Method for Generating Random Variables, 2000, and A Simple Method for
//     Generating Gamma Variables, 2000.
//   - Hoermann, The Transformed Rejection Method for Generating Poisson Random Variables, 1993.
//   - Hoermann and Derflinger, Rejection-Inversion to Generate Variates from Monotone Discrete Distributions, 1996.
//   - Loader, Fast and Accurate Computation of Binomial Probabilities, 2000.
//   - Abramowitz and Stegun, Handbook of Mathematical Functions, 1964.
package dist
