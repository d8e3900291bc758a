// Package floodset implements FloodSet, which reaches consensus in synchronous rounds despite crashes (N. Lynch,
// Distributed Algorithms, Morgan Kaufmann, 1996, section 6.2).
//
// Model: each process keeps a set W, which starts with its input. In each round, it broadcasts W and adds the sets that
// it receives. After f+1 rounds, it decides the smallest value in W. Round r starts when a process's clock has run for r
// round lengths, so a crash can be scheduled before the first broadcast. A message that misses its round is ignored.
//
// Assumptions: at most f processes crash, possibly in the middle of a broadcast, and they take no further part. Every
// message arrives within nine tenths of a round, and the clocks drift apart by less than the remaining tenth.
//
// Guarantees: no two processes decide differently, the decision is some process's input, and every process that does
// not crash decides. One of the f+1 rounds has no crash, and after that round all processes have the same W. A run
// without crashes takes (f+1)n(n-1) messages.
//
// With at least f+2 processes, no algorithm can always agree in f rounds (section 6.7). In each round, the only process
// that knows the smallest value tells one other process and crashes. picture.yaml has such a chain of crashes, and
// fails with params.rounds=2. Without a bound on delays, a slow process looks crashed, and no number of rounds is
// enough (asynchronous.yaml).
//
// Differences from the book: its first decision rule takes a default value if W has several. The smallest value is its
// alternative rule. A crash in the book may leave out any receivers. Here a broadcast goes around the ring of nodes,
// starting after the sender, so a crash leaves out the last ones.
//
// The timed search of lightcone explore crashes nodes only between handlers, so it cannot find the chain. A hunt can.
package floodset
