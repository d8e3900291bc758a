// Package renewal simulates systems of components that fail and are repaired. It tracks only which components are up,
// so ten million transitions take a second or less.
//
//	system := renewal.System{
//		Parts: []renewal.Part{ // in hours
//			{Name: "a", Up: dist.Exponential{Mean: 1000}, Down: dist.LogNormal{Median: 1, Sigma: 1.4}},
//			{Name: "b", Up: dist.Weibull{Scale: 1000, Shape: 0.7}, Down: dist.LogNormal{Median: 1, Sigma: 1.4}},
//		},
//		Works: func(up []bool) bool { return up[0] || up[1] },
//	}
//	result, err := system.Run(renewal.Run{Seed: 7, Stop: &reliability.RelativeStop{Width: .1}})
//	fmt.Println(result.Unavailability(.95))
//
// [Of] converts a reliability.Diagram to a System, so that one model can be both evaluated exactly and simulated.
//
// # Independence
//
// Each component has separate random streams for its up and down times, keyed by its name, and each shock has its own
// streams too. Adding a component, crew or shock therefore changes no other component's samples. Two designs run with
// the same seed see the same faults (common random numbers), and can be compared with reliability.Paired.
//
// # Rare outages
//
// An unavailability of 1e-8 cannot be measured by plain simulation. [System.Forced] uses importance sampling instead.
// It yields cycles, from all components up to all components up, in which failures are accelerated, each with its exact
// likelihood ratio. [System.Rare] turns them into an estimate, or refuses to if the weights are unreliable.
//
// As in failure biasing, there is little acceleration until something is down, and none once the system has been down.
// The acceleration is recomputed at every transition, so that a given number of further failures is expected before the
// next repair ends, spread evenly over everything that can fail. The end times of repairs in progress are known, so for
// any distributions the weight of each period between transitions is bounded by e to the power of that number.
//
// The hazard is multiplied by a constant c over each period, so the likelihood ratio involves only cumulative hazards.
// It is c^-1 for each failure, times e^((c-1) H) for each period with true cumulative hazard H, including for censored
// clocks.
//
// # Assumptions
//
// A repaired component is as good as new. Repair crews are identical, serve components in failure order, and are never
// preempted. A component can fail whether or not the system is up. A shock hits each of its members at random, all at
// the same moment.
//
// # Not modeled
//
// Travel time, spare parts, repair priorities, cold standby, and components that stop aging while the system is down
// are not modeled. To see the system as a protocol does, run the protocol.
//
// # References
//
//   - Crane, Iglehart, Simulating stable stochastic systems, JACM 21(1), 1974 (regenerative method).
//   - Goyal, Shahabuddin, Heidelberger, Nicola, Glynn, A unified framework for simulating Markovian models of highly
//     dependable systems, IEEE Transactions on Computers 41(1), 1992 (failure biasing, measure-specific dynamic
//     importance sampling).
//   - Nicola, Nakayama, Heidelberger, Goyal, Fast simulation of highly dependable systems with general failure and
//     repair processes, IEEE Transactions on Computers 42(12), 1993 (cycles of non-Markovian systems).
//   - Marshall, Olkin, A multivariate exponential distribution, JASA 62, 1967 (shocks).
package renewal
