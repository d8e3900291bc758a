// Package clustertest runs ordinary Go programs, unmodified, as the nodes of a simulated cluster. The programs may use
// goroutines, channels, sync, time, context, net, net/http and files. A seed determines the whole run, so a failure can be
// minimized and replayed.
//
//	func TestStore(t *testing.T) {
//		clustertest.Run(t, func(c *clustertest.Cluster) {
//			c.Node("db", func() error { return store.ListenAndServe(":80", "data") })
//			c.Client("client", func() error { return writeAndReadBack("http://db/") })
//			c.Faults = []sim.Fault{fault.Chaos(10*time.Second, c.Servers())}
//		})
//	}
//
// Plain go test runs it, also with -race. [Run] builds a second copy of the test binary against a patched standard
// library, without modifying the toolchain, and runs each seed in a process of its own. It needs Linux and Go 1.26 or 1.27.
//
// Each node has a host name, an IPv4 address, clocks and a file system. Its standard output and error are its log. A crash
// stops its goroutines without running deferred calls, and loses or tears what it has not synced.
//
// The nodes share package variables and the variables of the setup function, and a crash does not reset them. Create a
// node's state in its main function, or give the node a process with [Cluster.OwnProcess]. [Cluster.Program] runs a whole
// main package as a node.
//
// The flags are those of package simtest, and these:
//
//	-sim.seed=N     run seed N only
//	-sim.runs=N     run seeds 1 to N
//	-sim.v          log every event, and the nodes' logs
//	-sim.keep       save the failure or the repro in testdata/kept as a regression test
//	-sim.hunt=D     search for this long with varied faults and scheduling, and explain one failure of each kind
//	-sim.repro=F    replay the run in a file or, if it no longer fails, confirm the fix
//	-sim.known=F    fail only on the failures that a file does not list; -sim.write-known=F writes it
//	-sim.faults=L   with -sim.seed, inject only the faults that a replay line lists
//	-sim.debug      with -sim.seed, print the command that replays the run under a debugger
//	-sim.survey     print each failing seed as soon as it is found, and do not minimize
//
// With -sim.seed or -sim.keep, the report explains every group of failures. With -sim.hunt, -sim.repro also minimizes the run as
// a hunt would. A relative path in -sim.known starts in the package's folder. -sim.keep never replaces an earlier saved failure.
//
// docs/reference/simulated-linux.md describes the models and their limits.
package clustertest
