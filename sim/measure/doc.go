// Package measure times intervals in a run, and measures a service's availability.
//
// # Intervals
//
// A metric of the form "from X until Y" is an observer with a [Stopwatch], or a [Goal] if X is the start of the run.
// Both return an [Interval] for each occurrence, in true time. [Intervals] cuts them at the warm-up, merges overlaps, and
// computes statistics that are marked if they are only lower bounds. The functions declare.Duration and
// declare.MeanDuration turn those into metrics. See the example of [Stopwatch], and docs/reference/metrics.md for the
// rules.
//
// # Availability
//
// A [Track] follows a predicate that is true while the service can serve. It attaches to the run as a property that
// never fails and as an observer of faults, so it does not change the run:
//
//	track := &measure.Track{Serving: raft.Serving, Servers: 3, Settled: true}
//	track.Attach(&cfg)
//	w, err := sim.New(cfg)
//	w.Run()
//	report := track.Report(w.Now())
//	fmt.Println(report.Unavailability(), report.Outages)
//
// The package also has latency statistics: [Histogram] and [Samples] for percentiles that can be pooled, [Series] and
// [Dependence] for means of autocorrelated observations, and [Backlogged] for a queue that keeps growing.
//
// # Three measures of availability
//
// Time-based availability is the fraction of time in which the predicate holds. It is exact to the nanosecond, because
// a world's state is constant between events.
//
// Request-based availability ([Requests]) is the fraction of requests that succeeded. It can differ, because clients
// send fewer requests while they get no responses, and some requests sent during an outage succeed after it.
//
// Probe-based availability ([Report.Probe]) is the fraction of the instants of a Poisson process at which the predicate
// holds. Poisson arrivals see time averages (Wolff, 1982), so it must agree with time-based availability.
//
// # Outages
//
// An [Outage] is a maximal period in which the predicate does not hold. It lists the faults that were active when it
// began (see [Fault]). An outage that lasts until the end of the measurement is censored, not dropped. If
// Track.Majority is set, every nanosecond of an outage is attributed to a [Term]: too few servers were up, the servers
// could not reach each other, there were enough servers but no leader yet, or the leader was impaired and not replaced.
//
// # Warm-up
//
// A world starts with every node up and no leader. Its first second is therefore atypical, and starting with no failed
// nodes makes the system look better than it is. To avoid this bias, skip a warm-up period (Track.From), or start
// measuring when the service first serves with all servers up (Track.Settled). That moment is a renewal point, at which
// an outage cycle begins.
//
// # Assumptions
//
// The predicate may depend on the processes, and on the faults that sim.View reports. It must not depend on
// anything that changes between events, such as a clock. For a process that is sim.Versioned, the predicate is
// reevaluated only when the version changes.
//
// # Out of scope
//
// Confidence intervals for availability are computed by models/reliability from a report's Cycles. A track does not
// follow forks of a world.
//
// # References
//
//   - R. W. Wolff, Poisson Arrivals See Time Averages, Operations Research 30(2), 1982.
//   - J. von Neumann, Various Techniques Used in Connection with Random Digits, NBS Applied Mathematics Series 12, 1951
//     (exponential sampling by comparisons).
package measure
