// Package reliability computes the availability of systems whose components fail and are repaired: how often a system
// is up, for how long, and which components take it down.
//
//	d, err := reliability.Parse("series(parallel(0.95, 0.95), kofn(2, 3 * 0.99), db(mttf=1000h, mttr=1h))")
//	r, err := d.Evaluate() // unavailability and, if known, failure frequency and mean up and down times
//
// The package is purely analytical and does not simulate. Numbers are float64. Where there is a choice, it works with
// unavailabilities, because an availability of eleven nines has almost no significant digits left. Times are in hours
// and rates are per hour, unless a function accepts any consistent unit. In the API, a component is called a Part and a
// distribution is called a Law.
//
//   - Block diagrams: build them with Parse, Series, Parallel, KofN, Vote, Network, Grid, Not and Xor, and analyze them
//     with Evaluate, Importance, CutSets, Mission, SurvivalCurve and FirstFailure. Solve shares work between analyses.
//     ParseTree reads fault trees in the Open-PSA Model Exchange Format.
//   - Markov chains: Chain computes steady-state and transient probabilities, absorption and lumping. Repairable,
//     Leader and other models build on it.
//   - Lifetime and repair distributions: hazard rates, residual life, fitting with censoring, Kaplan-Meier.
//   - Services: retries, fan-out, error budgets, replica placement, checkpoints.
//   - Estimates: confidence intervals, stopping rules, importance-sampling weights. Each kind of interval is tested to
//     have its stated coverage, or documents how far it falls short.
//
// # Assumptions
//
// Basic components are independent; common causes and failure domains are modeled as extra components, and a
// [StandbyGroup] as one component. Diagrams are monotone unless they use Not or Xor. Each component of a diagram has
// its own repair crew or is never repaired. Mission, FirstFailure and Lifetime assume exponential distributions.
//
// # Limitations
//
// Diagrams cannot model standby with repair, failure sequences or shared repair crews. Chains can, if their states can be
// enumerated. Nothing here models aging across repairs, or human error.
//
// # References
//
// Barlow and Proschan, Statistical Theory of Reliability and Life Testing, 1975. Birnbaum 1969 and Fussell 1975
// (importance). Bryant 1986, Rudell 1993 (decision diagrams), Rauzy 1993 (minimal sets), Dutuit and Rauzy 1996
// (modules), Minato 1993, Sekine and Imai 1995 (networks). NUREG/CR-4780 (common causes). Grassmann, Taksar and Heyman
// 1985 (steady states). Takacs 1957 (downtime in an interval). Kaplan and Meier 1958. Clopper and Pearson 1934, Wilson
// 1927. Daly 2006 (checkpoints).
package reliability
