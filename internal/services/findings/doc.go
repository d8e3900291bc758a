// Package findings turns the [services.Record] of a run of services into metrics, findings and figures.
//
//	run := findings.Analyze(books.Record())
//	measures := run.Measures()
//	sentences := run.Findings()
//	files, err := run.Files(run.Figures("shop, seed 1"))
//
// # Metrics
//
// An operation is counted when it ends. An operation still in flight at the end of the run counts against availability
// if it has outlasted an attempt or, when no retry will follow, twice the slowest response. An operation that its user
// abandoned has failed. A latency percentile that includes such operations is a lower bound. Errors are responses, so
// fast rejections lower the users' latency but not the latency of good responses, which include degraded ones. A
// service's latency covers the requests that got a worker.
//
// A service's errors are counted among the requests that reached it. Its failed attempts are what its callers saw,
// including timeouts and calls to instances that were down.
//
// Utilization is the share of workers that are occupied, whether they are working or waiting for calls. Load
// amplification is the largest product of attempts per call along a call chain, in the worst phase between two faults
// or between the last fault and recovery.
//
// The run is divided into time windows, each about a hundredth of its length. A window is unhealthy if errors, degraded
// responses, or responses slower than twice the baseline 99th percentile are five percentage points more frequent than
// before the first fault, beyond random variation. It is also unhealthy if a queue is three times its baseline length.
// The time to recover runs from the last start or end of a fault to the end of the last unhealthy window. Faults
// that begin after that window do not count. A run that ends unhealthy has not recovered, and its time is a lower
// bound. For a run that was overloaded before the first fault, neither "recovered" nor "time to recover" has a
// value.
//
// One run does not show how much more load a system can take. [Capacity] holds the result of a load test, which package
// internal/services runs for a scenario.
//
// # Confidence intervals
//
// A confidence interval is the wider of the 95% intervals from 8 and 16 batch means, widened by
// measure.Dependence.Widening. Percentiles of the users' latency use Woodruff's method. There is no interval if faults
// affect only part of the run, if a queue grows throughout, if there are fewer than 64 observations, or if the run is
// too short for its autocorrelation. No interval accounts for events that are too rare to have happened in the run.
//
// # References
//
// R. Woodruff, Confidence Intervals for Medians and Other Position Measures, JASA 47, 1952. J. von Neumann,
// Distribution of the Ratio of the Mean Square Successive Difference to the Variance, Ann. Math. Statist. 12, 1941. K.
// Sugiyama, S. Tagawa, M. Toda, Methods for Visual Understanding of Hierarchical System Structures, IEEE Trans. SMC 11,
// 1981.
package findings
