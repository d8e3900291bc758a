// Package gossip implements rumor spreading through rounds of calls to random partners: push, pull, and both.
//
// Some nodes know the rumor from the start. In every round, each node calls Fanout others, chosen at random. A node
// that knows the rumor sends it ([Push]), a node that does not asks for it ([Pull]), or both ([PushPull]). With a
// [Stop] rule, a node stops spreading the rumor after a while, so some nodes may never hear it (the residue).
//
//	cfg := gossip.Config{Mode: gossip.Push, Round: time.Second}
//	w, err := sim.New(sim.Config{
//		Nodes:      1000,
//		New:        gossip.New(cfg),
//		Network:    sim.ConstantDelay(10 * time.Millisecond),
//		Naming:     sim.PerSender,
//		Until:      sim.Minute,
//		Properties: cfg.Properties(),
//	})
//
// The protocol is in process.go, its three messages in message.go, and its properties in properties.go.
//
// # Rounds
//
// [Aligned] rounds start when a node's own clock shows a multiple of Round, the first at 0. A node that hears the rumor
// during a round starts to push it or answer requests in the next round. With clocks that agree and messages that take
// less than half of Round, this is the synchronous model of the literature. [Staggered] rounds start at a different
// offset on each node, and [Poisson] rounds after exponentially distributed times. In both, a node answers with what it
// knows at that moment.
//
// # Known results
//
// These assume n nodes, one source, one partner per round, and no loss.
//
//	push       log2 n + ln n + O(1) rounds         Frieze and Grimmett 1985, Pittel 1987
//	pull       log2 n + log2 ln n + O(1)           Demers et al. 1987 (at the end, the uninformed share is squared each round)
//	push-pull  log3 n + O(log log n)               Karp et al. 2000
//	Poisson    2 H(n-1) (n-1)/n mean rounds for push and for pull, half that for both, if messages take no time:
//	           with k informed nodes, the next one hears at rate k(n-k)/(n-1), twice that for both
//	residue    s = exp(-m) for push, whatever the stop rule, if the rumor is sent m times per node (Demers et al.,
//	           section 1.4); s = exp(-(k+1)(1-s)) with [FeedbackCoin] and rounds that are not aligned
//
// For any n, the number of informed nodes after each aligned round is a Markov chain, from which [Rounds] computes the
// mean number of rounds.
//
// # Assumptions
//
// Every node knows all others and can call any of them. Messages may be lost, delayed, duplicated and reordered.
// Informed nodes keep pushing, or uninformed nodes keep asking, so without a stop rule every node that stays up
// eventually hears the rumor, provided that messages keep getting through and some informed node stays up. No node is
// Byzantine. A node forgets the rumor in a crash unless Durable is set; the sources know it again when they recover.
//
// # Not modeled
//
// Partial membership views and overlays (every node can call every other), multiple rumors and their updates,
// anti-entropy by comparing databases, death certificates, connection limits and hunting (Demers et al., section 1.4),
// and the median-counter algorithm of Karp et al., which stops after O(n log log n) transmissions.
//
// # References
//
// A. Demers et al., Epidemic Algorithms for Replicated Database Maintenance, PODC 1987. A. Frieze, G. Grimmett, The
// Shortest-Path Problem for Graphs with Random Arc-Lengths, Discrete Applied Mathematics 10, 1985. B. Pittel, On
// Spreading a Rumor, SIAM J. Applied Mathematics 47(1), 1987. R. Karp, C. Schindelhauer, S. Shenker, B. Voecking,
// Randomized Rumor Spreading, FOCS 2000. S. Boyd, A. Ghosh, B. Prabhakar, D. Shah, Randomized Gossip Algorithms, IEEE
// Transactions on Information Theory 52(6), 2006 (rounds by Poisson clocks).
package gossip
