// Package scenario reads scenario files and runs them.
//
// A [Scenario] describes a simulation in YAML or JSON: the nodes, the protocol, the network, clocks and disks, the
// faults to inject, and the checks. Together with a seed it gives a [Plan], which determines every random choice.
// Executing a Plan gives an [Outcome] with verdicts, metrics and a trace. A [Study] is a built-in scenario, usually
// with its own analysis. A [Repro] stores a run in one small file. A [Catalog] holds the protocols and studies that
// these can refer to by name; package experiments has the catalog of all built-in ones.
//
//	c, err := scenario.NewCatalog([]declare.Protocol{raft.Protocol()}, nil)
//	s, err := c.Read("scenario.yaml", data, "network.loss=0.1")
//	p, err := s.Plan(1)
//	o, err := p.Execute(scenario.Execution{Record: true})
//	files, err := o.ResultFiles()
//	err = result.Save("out/scenario-1", files)
//
// A program that imports only this package draws no plots and evaluates no formulas. Importing the packages figure and
// formula adds these features, and they are larger than all the rest. cmd/tests/testdata/small is such a minimal program.
// Built as in cmd/tests/small_test.go, it is about 12 MB of WebAssembly, or 3 MB compressed.
//
// # Reading
//
// Reading is strict, and reports all problems at once. Each has a file, line, column and path, what was found, what was
// expected, and the source line with a caret. A JSON Schema generated from the Go structs checks the structure
// ([Catalog.Schema], also in scenario.schema.json for editors). Package document then fills the structs, because the
// YAML library's decoder turns the string 1.10 into "1.1" and 1.5 into the integer 1. Constraints that a schema cannot
// express are checked last. Files above 1 MB, anchors, aliases, tags, multiple documents and deep nesting are rejected
// before parsing.
//
// Numbers, shares and durations can be written in the usual ways: 10min, 7d, 1.5 hours, 5%, 1_000, 1e3, "3", and 010
// for ten (see package amount). Saved scenarios use one canonical spelling, such as 10m for 10min, so two sweeps that
// differ only in spelling are the same sweep. The levels of a sweep keep their labels as written.
//
// # Running
//
// The network is built in layers, from the inside out: latency (a distribution, or a matrix with jitter), reordering,
// duplication, independent loss, burst loss, corruption, bandwidth, the timing model, and FIFO. The timing model and
// FIFO order therefore hold regardless of what the other layers do. All faults are sampled before the run starts, so
// one can be removed without changing the others ([Plan.Without]).
//
// # Faults
//
// A fault happens at a given time, periodically, at random times, or as recorded in a trace. It targets nodes by number
// or by role:
//
//	faults:
//	- {kind: crash, node: 2, at: 20s, for: 10s}
//	- {kind: crash, node: leader, at: 20s, for: 10s}                  # the node that leads at 20s is down for 10s
//	- {kind: partition, nodes: [leader, follower], at: 40s, for: 10s} # these two against the rest
//	- {kind: pause, every: 60s, for: 2s}                              # each node once a minute, at different times
//	- {kind: crash, up: exponential(mean=1h), down: 5m}               # each node independently
//
// The protocol defines the roles (declare.Protocol.Roles). If several nodes have a role, the fault hits the node that
// took it last. If none has it, the fault waits until one does, and the run has a note if none ever did. A recover or
// resume of a role applies to the node that was hit. The plan keeps the role, as in "20s crash leader for 10s", and
// faults.txt names the node.
//
// If a fault's up key is a constant, all nodes fail at the same instant. [Outcome.Notes] warns about this, and about
// other settings that may not do what they seem to.
//
// # Overrides
//
// An override sets a value by its path, both on the command line and in the vary section. A list item is selected by
// index (faults[0].at=2s), by index from the end (faults[-1].at=2s), or by name (faults[left].at=2s). faults[]={kind:
// heal, at: 3s} appends one item, regions+=[tokyo, paris] appends several, and faults[0]=null removes one.
//
// # Results
//
// The same inputs give the same bytes. A results directory is written atomically, and replaces only an earlier results
// directory.
//
// # Clients
//
// A scenario can add clients to a protocol that serves them. Clients are nodes from package kv, numbered after the
// servers, and package workload generates their requests. Their requests and responses form the Outcome's History.
// Package check tests the history against the consistency models that the protocol promises (declare.Instance.Promises)
// or that the scenario names. Faults target servers unless they name clients.
//
// With clients.trace, clients replay recorded requests at their original times, or follow a load curve:
//
//	clients: {count: 10, timeout: 1s, trace: requests.csv, zero: 2026-01-05 10:00:00}
//
// # Availability
//
// The availability section measures the availability of the service by time, by probes and by client requests, and
// lists each outage with the faults that were active when it began. Either the protocol (declare.Instance.Serving) or a
// reliability block diagram over the nodes defines when the service is up. For a diagram whose nodes crash at random,
// the exact availability is reported too. With availability.window, a run simulates only the time around each fault,
// and can cover years.
package scenario
