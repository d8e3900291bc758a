// Package sweep runs a scenario over a grid of settings and many seeds, and summarizes the results.
//
// A scenario declares a sweep with its vary section, which a single run ignores. The grid has every combination of the
// factors' levels, and the first factor varies slowest. A factor is either a key with a list or range of values, or a
// name with cases, each of which has any number of overrides.
//
//	about: How many attempts does a response take?
//	protocol: pingpong
//	nodes: 2
//	network: {latency: "uniform(5ms, 15ms)"}
//	seeds: 100
//	vary:
//	  network.loss: [0, 0.1, 0.2]
//	  params.retry: {from: 50ms, to: 200ms, count: 3, scale: log}
//	  patience: {cases: {short: {params.rounds: 100}, long: {params.rounds: 1000}}}
//	baseline: {patience: short}
//	plot: [{x: network.loss, y: pings_per_round, by: params.retry}]
//	expect: [{metric: pings_per_round, value: 1/(1-loss)^2}]
//	full: {seeds: 10000}
//
// [New] reads the scenario with the command-line options, and validates every point before anything runs. [Sweep.Task]
// hands the runs to package batch, [Sweep.Results] reads their records, and [Swept.ResultFiles] renders the results.
//
//	s, err := sweep.New(experiments.Catalog(), "attempts.yaml", sweep.Options{Seeds: "1..1000"})
//	records, err := batch.Run(ctx, "attempts.partial", s.Task(), batch.Options{})
//	w, err := s.Results(records)
//	files, err := w.ResultFiles()
//
// All points use the same seeds (common random numbers). Two points therefore differ only in their settings, to the
// extent that the settings keep the random choices aligned. Differences from a baseline are computed seed by seed, and
// have narrower confidence intervals than the points themselves. Adding a level changes no other row.
//
// A range without count or step is searched for the values that meet the goals; see search.go and package limit.
//
// The number of seeds is either fixed, or grows until a relative precision is reached (sweepspec.Seeds). The stopping rule
// is checked only occasionally, and its confidence intervals cover slightly less than 95 % (see [Sweep.Task]). The
// "until" key ends a run when a property first holds. If it never holds, the metric "time until" is missing, not 0. The
// warm-up is a fixed duration in the scenario. It is not estimated from each run, as MSER-5 would do (White, Simulation
// 69, 1997), because the cutoff would then depend on the metric and differ between points with the same seed, which
// would distort their differences.
//
// An expected value is a formula over the factors and the scenario's values, a bound, or a study's closed-form result
// ([Study]). A metric agrees with it unless the difference exceeds sampling error plus the declared tolerance. If all
// expectations are true, one sweep in a thousand reports a difference, however many expectations it has
// (sweepspec.FalseAlarm). The "because" key declares that a metric differs from its expected value for a known reason; the
// sweep then also reports it if they turn out to agree.
package sweep
