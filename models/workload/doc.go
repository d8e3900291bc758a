// Package workload generates client requests: open-loop and closed-loop timing, arrival processes, key distributions
// and operation mixes.
//
// To generate the n-th request, call Next with a random stream:
//
//	w := workload.Workload{
//		Arrivals: workload.Poisson(100), // per second
//		Keys:     workload.Uniform{N: 1000},
//		Mix:      workload.Mix{Get: 0.95, Put: 0.05},
//	}
//	r := sim.NewRand(seed, sim.ForStudy, 1)
//	ask, ok := w.Next(0, &r)
//
// An open loop (Arrivals) sends requests on schedule whether or not earlier ones have completed, like a large
// population of independent users, so load does not slow it down. A closed loop (Think) sends the next request a think
// time after the previous response, like a fixed number of users, so a slow server gets fewer requests. The two measure
// different things, and a closed loop hides queueing (Schroeder, Wierman, Harchol-Balter, 2006).
//
// A [Replay] is an open loop that sends recorded requests, which [ReadRequests] reads. A [Curve] makes the rate of
// an open loop change over time, as in a load curve that [ReadCurve] reads.
//
// All values are immutable and may be shared between worlds. Arrivals, operation kinds and keys use separate random
// streams, so changing one distribution does not affect the others. Even Bursts is stateless, because an interrupted
// Poisson process is memoryless after each arrival.
//
// # Assumptions
//
// Samples are independent across operations and across clients. Use a Replay for correlated traffic.
//
// # Not modeled
//
// Sessions of correlated operations, scans, changing key sets and value sizes are not modeled. Each
// write uses a short, unique value.
//
// # References
//
//   - B. Schroeder, A. Wierman, M. Harchol-Balter, Open Versus Closed: A Cautionary Tale, NSDI 2006.
//   - E. Çinlar, Introduction to Stochastic Processes, 1975: nonhomogeneous Poisson processes by a change of time.
//   - H. Chen, Y. Asau, On Generating Random Variates from an Empirical Distribution, AIIE Transactions 6(2), 1974.
//   - A. Kuczura, The Interrupted Poisson Process As An Overflow Process, Bell System Technical Journal 52(3), 1973.
//   - W. Fischer, K. Meier-Hellstern, The Markov-modulated Poisson process (MMPP) cookbook, Performance Evaluation
//     18(2), 1993.
//   - B. Cooper et al., Benchmarking Cloud Serving Systems with YCSB, SoCC 2010: key distributions and mixes.
package workload
