// Package formula evaluates the formulas in scenarios, using expr-lang.
//
// It must be linked, if only for its side effects, for document.Formula.Evaluate to work and for formulas to be
// validated when they are read.
//
// Formulas can use the elementary functions and those of internal/stats/queueing. Rates are per second and times are in
// seconds. A time is a number or a distribution, such as services.db.time. Arguments in brackets are optional.
//
//	mean_of(time)
//	mmc_wait(rate, time, servers, [queue])          M/M/c with a queue limit; also mmc_stay and mmc_loss
//	mmc_quantile(p, rate, time, servers, [queue])   quantile of the time in the system
//	mg1_wait(rate, time)                            M/G/1
//	mg1_quantile(p, rate, time)
//	choices_stay(load, d)                           shortest of d queues, in mean service times
//	ttl_hits(keys, exponent, rate, ttl)             hit ratios for Zipf-distributed keys
//	lru_hits(keys, exponent, size)
//
// These functions describe n independent trials, each of which succeeds with probability p:
//
//	binomial(n, k)          the coefficient, n choose k
//	binomial_pmf(k, n, p)   the probability of exactly k successes
//	binomial_cdf(k, n, p)   of at most k
//	kofn(k, n, p)           of at least k: the availability of a k-of-n system
package formula
