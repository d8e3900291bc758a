// Package network models the network between nodes: message delays, loss, duplication, corruption and reordering, and
// the timing guarantees that a protocol may rely on.
//
// [Sync], [Partial] and [Async] return the three textbook timing models, as the flag --network has them:
//
//	config.Network = network.Partial(20*time.Second, 10*time.Millisecond)
//
// [LAN], [WAN] and [AWS] are ready-made networks with measured delays.
//
// Network models wrap one another like middleware. The innermost one is nil, which delivers instantly, and each layer
// adds one effect. A message passes through the layers from the inside out:
//
//	wide, err := network.AWS().Network([]string{"eu-central-1", "eu-west-1", "us-east-1"},
//		network.Jitter{Factor: network.Spread(0.9, 2)})
//	lossy := &network.GilbertElliott{Inner: wide, Loss: 0.01, Burst: 3}
//	twice := network.Duplicate{Inner: lossy, P: 0.001}
//	world, err := sim.New(sim.Config{Network: twice, ...})
//
// The layers are:
//
//   - Delay: [Latency], [LatencyMatrix], [Bandwidth] and [Reorder].
//   - Loss and corruption: [Loss], [GilbertElliott] and [Corrupt].
//   - Duplication: [Duplicate].
//   - Ordering: [FIFO].
//   - Variation by link or by time: [PerLink] and [Phases].
//
// The outermost layer may be one of the textbook timing models: [Synchronous], [PartiallySynchronous] or
// [Asynchronous]. A [Certifier] checks that a run obeyed the model. Partitions are not layers but cuts that the world
// makes and heals; see [Halves], [Bridge] and [Flapping].
//
// [Validate] reports every problem in a stack of layers.
//
// # Assumptions
//
// Every ordered pair of nodes has its own link. Random choices come from the message's own stream or, for a link's
// behavior over time, from a stream keyed by the seed and the link. Links are therefore independent, unless they share
// an uplink. Once a link has been used, routing a message does not allocate. Each used link takes a few tens of bytes.
//
// One-way delays are half the measured round trips, because asymmetry between regions is negligible in the measurements
// used. Probabilities and means apply to individual copies. A lost copy is dropped halfway, and a detectably corrupted
// one on arrival.
//
// # Not modeled
//
// Shared routes and routers, congestion control, connections, packets smaller than a message, receive buffers and
// forged messages are not modeled. The timing models bound message delays, not process speeds: handlers take no time,
// and clock drift is modeled by models/clock.
//
// # References
//
//   - C. Dwork, N. Lynch, L. Stockmeyer, Consensus in the presence of partial synchrony, JACM 35(2), 1988.
//   - M. Fischer, N. Lynch, M. Paterson, Impossibility of distributed consensus with one faulty process, JACM 32(2),
//     1985.
//   - T. Chandra, S. Toueg, Unreliable failure detectors for reliable distributed systems, JACM 43(2), 1996.
//   - E. Gilbert, Capacity of a burst-noise channel, Bell System Technical Journal 39, 1960.
//   - E. Elliott, Estimates of error rates for codes on burst-noise channels, Bell System Technical Journal 42, 1963.
//   - L. Kleinrock, Queueing Systems I, 1975, section 5.6 (the Pollaczek-Khinchine mean value formula).
//   - V. Enes et al., fantoch: latency_aws, measurements of June 2020.
package network
