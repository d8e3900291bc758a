// Package traffic generates random traffic among a world's nodes and stamps each event with a clock of any kind. The
// clocks of protocols/lamport, protocols/vector and protocols/hlc are run and compared on it.
//
// Each process waits a random time on its own clock, then either has a local event or sends a message to a uniformly
// random peer. This repeats until the run ends at Config.Until. The process's Clock stamps every local, send and
// receive event, and each message carries the stamp of its send. Observers receive the stamps as notes.
//
//	p := &traffic.Process[lamport.Stamp]{
//		Params: traffic.Params{Interval: 10 * time.Millisecond, LocalShare: 0.2},
//		Clock:  ...,
//	}
//
// In a scenario, a run counts the pairs of concurrent events, and the share of them that the clock orders nevertheless.
//
// A scenario can replace the random traffic with a given execution: see docs/howto/write-exercises.md#exercises.
//
// # Assumptions
//
// None about the network: messages may be lost, delayed, duplicated or reordered. Clocks are volatile unless
// Params.Durable is set, so a recovered process starts a new one, and stamps from different incarnations of a node are
// not ordered. A scenario of the built-in clocks sets Params.Durable by default if a node can restart.
//
// # Not modeled
//
// Load, service times, replies, and correlation between senders. Gaps are uniform, not exponential: no metric here
// depends on their distribution, and protocols do not import distributions.
package traffic
