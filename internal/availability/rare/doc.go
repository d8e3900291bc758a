// Package rare estimates a protocol's unavailability by rare-event simulation, in minutes instead of years. It runs the
// real protocol only around failures and repairs, and uses importance sampling with exact weights to make rare failures
// frequent.
//
// # Windows
//
// In a fault schedule that spans years, nothing but heartbeats happens most of the time. [Compress] shortens every gap
// between two transitions (a crash, a repair, a cut or a heal) to at most one window, so the protocol runs only around
// transitions. A [Map] converts the measurements back to real time, counting the removed time toward the state in which
// the window ended.
//
//	run := rare.Run{Config: cfg, Plan: plan, Until: year, Serving: serving, Servers: 3, Majority: 2, Window: 4 * time.Second}
//	result, err := run.Check() // runs with this window and with one twice as long
//	result.Report.Unavailability()
//
// This is valid only if the removed time is quiet:
//
//   - The service's state is constant over the second half of each window, and would stay so until the next fault.
//   - No timer that matters to the service is longer than a window.
//   - The load is stationary, so clients behave the same in the removed time as in a window.
//   - Clocks are perfect, or their skew is bounded. Drift accumulates only over the compressed time, so it is
//     underestimated.
//
// [Quiet] checks the first condition in every window, and rejects windows that end before a connected majority has a
// leader. [Run.Check] finds the longest timer, and compares the run with one that uses the same schedule and windows
// twice as long. The user must verify the last two conditions.
//
// # Failure biasing
//
// An outage that needs two simultaneous failures almost never happens, however short the windows are. Failure times can
// instead be sampled from biased distributions under which such outages are common. Each history is then weighted by
// its likelihood ratio: its likelihood under the true distributions divided by that under the biased ones. Only the
// faults are biased, and the protocol is a black box.
//
// A [Cycle] starts and ends with all nodes up. [Run.Sample] runs many cycles in sequence, a window apart.
// [Sampled.Unavailability] returns the mean weighted downtime per cycle divided by the mean cycle length, with either a
// confidence interval or the reason why the weights do not support one. [Markov] generates cycles for identical nodes,
// and [Laws] does so for arbitrary distributions, with repair crews and shocks.
//
// # Assumptions
//
// The cycles form a regenerative process. Times to failure are exponential or restart with each cycle, and the
// protocol's behavior in a cycle does not depend on the previous one. Each cycle starts with all nodes up and the
// protocol in a steady state. Which server leads matters only if servers fail differently.
//
// # Not modeled
//
// There is no splitting (RESTART), and the network is not biased. Losses, delays and the protocol's own random choices
// follow their true distributions, so rare events that depend on them are not found any faster.
//
// # References
//
//   - E. E. Lewis, F. Böhm, Monte Carlo simulation of Markov unreliability models, Nuclear Engineering and Design 77,
//     1984 (failure biasing).
//   - A. Goyal, P. Shahabuddin, P. Heidelberger, V. F. Nicola, P. W. Glynn, A unified framework for simulating
//     Markovian models of highly dependable systems, IEEE Transactions on Computers 41(1), 1992 (ratio estimates over
//     cycles, biased only for the downtime).
//   - P. Heidelberger, Fast simulation of rare events in queueing and reliability models, TOMACS 5(1), 1995.
package rare
