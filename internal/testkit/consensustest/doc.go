// Package consensustest tests leader-based log replication protocols, in the way that testing/fstest tests file
// systems. It provides the tests familiar from university Raft labs and the cluster that they drive.
//
// A test is a [Case]. It names the section of the paper that it exercises and the property under test, and has
// straight-line code that pauses a [Cluster] to inspect its servers and inject faults:
//
//	func rejoin(c *consensustest.Cluster) {
//		c.Agree("101", 3)
//		old := c.Leader()
//		c.Disconnect(old)
//		c.Start(old, "102") // cannot commit
//		c.Agree("103", 2) // the others continue
//		c.Connect(old)
//		c.Agree("104", 3) // the old leader's log is repaired
//		c.Require(c.Holders("102") == 0, "102 took effect, want it overwritten")
//	}
//
// A protocol runs all of them with
//
//	for _, k := range consensustest.Course() {
//		t.Run(k.Name, func(t *testing.T) { k.Test(t, system) })
//	}
//
// where a [System] describes how to create its servers. Every case checks consensus.Properties at each step, that
// messages and writes are immutable, that state machines with the same applied index are equal, and that the client
// history is linearizable.
//
// # Model
//
// Nodes 0 to Servers-1 are servers: each is a sim.Process that implements [Server]. Election timeouts lie between
// ElectionMin and ElectionMax, and the heartbeat interval is Heartbeat. The next node is the tester. It reaches every
// server instantly and without loss, even during a partition, like a lab tester that calls its servers in process. Any
// further nodes are kv.Clients with sessions.
//
// A message between servers takes 1 to 3 ms, and links are FIFO. An unreliable network loses 10% of messages and takes
// up to 27 ms. With long reordering, one message in three takes another 200 to 2,200 ms. Disk writes take 0.2 to 1 ms,
// and a crash loses half of the pending ones.
//
// # Not modeled
//
// Torn writes and duplicated messages, which each protocol's swarm tests cover. Clocks drift only if a Case sets Clock.
//
// # References
//
//   - MIT 6.5840 (6.824), Distributed Systems, labs 3A to 3D: the names and scenarios of the tests. The code is our
//     own.
//   - D. Ongaro, J. Ousterhout, In Search of an Understandable Consensus Algorithm (extended version), 2014.
//   - D. Ongaro, Consensus: Bridging Theory and Practice, 2014. Section numbers such as §3.4 refer to this
//     dissertation.
package consensustest
