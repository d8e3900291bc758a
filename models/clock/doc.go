// Package clock models the clocks of nodes, and the protocols that synchronize them.
//
// A clock maps true time to a reading. [Perfect] reads true time. [Offset] is ahead or behind by a constant. [Drift]
// runs fast or slow at a constant rate, in parts per million, and the rate of a [RandomWalk] varies over time. A
// [Stepped] clock's wall time jumps on a schedule, while its monotonic time does not. A [Spec] samples each node's
// clock from distributions:
//
//	spec := clock.Spec{
//		Offset: dist.Normal{SD: 5 * sim.Millisecond},
//		Drift:  dist.Uniform{Lo: -50, Hi: 50}, // ppm
//		Walk:   &clock.Walk{Every: time.Second, Step: dist.Normal{SD: 0.1}, Max: 100 * clock.PPM},
//	}
//	config.Clock = spec.Clock
//
// # Read and When
//
// Times are whole nanoseconds and the arithmetic is exact, so rounding errors never accumulate. For t >= 0, Read(t)
// never decreases. A slow clock sometimes has the same reading for two nanoseconds of true time, so Read has no exact
// inverse. Instead, When(l) is the first t with Read(t) >= l. It is 0 if the clock reads at least l from the start, and
// sim.Never if it never will. Thus:
//
//	Read(When(l)) >= l, and Read(When(l) - 1) < l
//	When(Read(t)) <= t, and Read(When(Read(t))) = Read(t)
//
// A clock stops at the end of the range of sim.Local, after 292 years.
//
// # Synchronization
//
// [Sync] wraps a process so that its node's wall clock follows a time server. It exchanges messages over the simulated
// network, so it is subject to that network's delays, losses and asymmetry. [Cristian] reads the server's clock and
// adds half the round trip. [NTP] exchanges four timestamps and filters the last eight samples, so it may go eight
// polls without accepting one. With [Berkeley], a master moves all clocks to their average instead. The clock is either
// stepped or slewed, and a node can also correct its rate.
//
//	sync := clock.Sync{Method: clock.NTP, Server: 0, Every: 16 * time.Second}
//	config.New = func(id sim.NodeID) sim.Process { return sync.Process(newReplica(id)) }
//
// The following bounds hold and are tight:
//
//   - A clock whose drift stays within rho has an error of at most its initial offset plus rho t, rounded up. For a
//     RandomWalk, rho is Max. Steps add to the error.
//   - If neither clock drifts during an exchange, its error is exactly (there - back) / 2. See [AsymmetryError].
//   - That error is at most half the round trip minus the minimum delay, and a client cannot do better. See
//     [CristianBound].
//   - With independent delays, the error has standard deviation sqrt(Var(there) + Var(back)) / 2.
//   - Clocks that drift by at most rho, and are brought within eps of each other once per period, never differ by more
//     than eps + 2 rho period. See [SkewBound].
//   - A round of Berkeley takes 3 (n - 1) messages. Without drift, it leaves two clocks at most the sum of their
//     readings' Cristian bounds apart.
//
// # Assumptions
//
// Handlers take no time, so a server's T2 and T3 are equal. There is one server, and it reports its own clock honestly.
// A correction changes the wall clock, and never the monotonic clock or a timer.
//
// The following are not modeled: NTP's phase-locked loop, for which a least-squares fit stands in; its rules that ignore an
// offset above 128 ms until it has lasted 900 s, and give up above 1,000 s (RFC 5905, section 11.3); a poll interval that
// adapts; selection among several servers; a rate that is saved across restarts; the election of a new Berkeley master;
// authentication; temperature; leap seconds other than as steps; and resolutions coarser than a nanosecond.
//
// # References
//
//   - F. Cristian, Probabilistic clock synchronization, Distributed Computing 3, 1989.
//   - R. Gusella, S. Zatti, The accuracy of the clock synchronization achieved by TEMPO in Berkeley UNIX 4.3BSD, IEEE
//     Transactions on Software Engineering 15(7), 1989.
//   - D. Mills, J. Martin, J. Burbank, W. Kasch, RFC 5905, Network Time Protocol Version 4, 2010.
//   - L. Lamport, Time, clocks, and the ordering of events in a distributed system, CACM 21(7), 1978 (physical clocks
//     and the bound on their skew).
package clock
