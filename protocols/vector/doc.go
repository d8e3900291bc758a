// Package vector implements vector clocks, whose timestamps show exactly whether one event happened before another.
//
// A process counts its own events and, for every other process, the events that it has heard of directly or indirectly.
// A message carries the sender's vector. Then a -> b if and only if V(a) < V(b):
//
//	i, j := vector.NewClock(0, 2), vector.NewClock(1, 2)
//	a := i.Send()        // [1 0]
//	b := j.Tick()        // [0 1]
//	c := j.Receive(a)    // [1 2]
//	a.Compare(b)         // Concurrent
//	a.Compare(c)         // Before
//
// # Assumptions
//
// The number of processes is fixed and known. Nothing is assumed about the network. Clocks are volatile unless
// traffic.Params.Durable is set, so a recovered process starts a new one, and timestamps from different incarnations
// must not be compared. A scenario sets it by default if a node can restart.
//
// # Not modeled
//
// Processes that join and leave, and compressed vectors (Singhal and Kshemkalyani 1992). A timestamp takes one number
// per process, and no exact clock can use fewer (Charron-Bost 1991).
//
// # References
//
// Friedemann Mattern, Virtual Time and Global States of Distributed Systems, in Parallel and Distributed Algorithms,
// 1989. Colin J. Fidge, Timestamps in Message-Passing Systems That Preserve the Partial Ordering, Australian Computer
// Science Conference, 1988.
package vector
