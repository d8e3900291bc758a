// Package runs holds and analyzes the results of sweeps. It reads and writes tidy files with one row per run, computes
// statistics with confidence intervals, and compares two points or two sweeps.
//
//	t, err := runs.ReadCSV("runs.csv", file)
//	m, err := t.Measure("latency, p99")
//	c := t.Cell(0, m)                    // at the first point: n, missing, mean, median, quantiles, min, max
//	d := t.Difference(m, 0, 1)           // the mean at the second point minus that at the first, paired by seed
//	all, err := runs.Compare(old, t)     // every metric at every point of two sweeps
//
// # Confidence intervals
//
// The kind of a metric selects the method; see [Table.Kind]. Every Estimate records its method and its number of runs.
//
//   - A mean uses Student's interval, extended on the side of the tail if the runs are skewed.
//   - A proportion of runs uses the Clopper-Pearson interval, and a quantile uses order statistics. Both are
//     conservative.
//   - A difference uses Student's t over pairs with the same seed, or else Welch's. It tests the ratio of the means if
//     all runs are positive. Where the means cannot be compared, the sign test may still order the seeds.
//   - A ratio whose numerators and denominators are known is the ratio of their sums over all runs, with a jackknife
//     interval.
//   - A percentile metric, such as p99 latency, is computed from the merged histograms of all runs, with Woodruff's
//     interval.
//   - A mean duration under random faults is the restricted mean of the Kaplan-Meier curve, or a lower confidence bound
//     if the runs are too short.
//   - A share whose exceptions are rare has a gamma interval, once two runs have one. It covers less if a much larger
//     kind of burst occurred in no run. Any other mean that rests on few events has a wider interval, or none.
//
// With a dozen runs or more, the interval of a mean either covers the true value in 93 to 97 of 100 sweeps or is labeled
// conservative. Expected values are tested against a wider bound; see Table.Judge. A single run has no interval, and
// neither does a statistic that the sample cannot bound.
//
// Runs that have only a lower bound, or no value, are counted. An estimate or difference that such runs could overturn
// has no interval. Estimate.Reason says why an interval is absent or in doubt; see [Reason].
//
// Runs with different seeds are treated as independent. Observations within one run are not.
//
// # References
//
// Clopper and Pearson 1934; Welch 1947; Miller 1974 (jackknife); Hall 1992 (skewness); David and Nagaraja 2003 (order
// statistics). Fay and Feuer 1997 (gamma interval). Package reliability has the full citations. Holm 1979,
// Scandinavian Journal of Statistics 6.
package runs
