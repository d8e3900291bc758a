// Package schedule decides which goroutine of a simulated process runs next, and where it is preempted or delayed.
//
// By default a goroutine runs until it blocks, and ready goroutines run in the order in which they became ready. A
// [Strategy] deviates from that default at random. Each deviation is a [Decision]. The list of a run's decisions replays
// the run exactly, and any part of the list is a valid schedule too, so a failure can be shrunk by removing decisions.
//
// Every schedule is fair: a goroutine that polls cannot starve the one that it waits for.
//
// The strategies come from:
//   - Burckhardt, Kothari, Musuvathi and Nagarakatte, A Randomized Scheduler with Probabilistic Guarantees of Finding
//     Bugs, ASPLOS 2010 (PCT).
//   - Yuan, Yang and Gu, Partial Order Aware Concurrency Sampling, CAV 2018 (POS). This is their basic algorithm, which does
//     not look at which operations conflict.
package schedule
