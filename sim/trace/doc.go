// Package trace records the events of a run, computes their causal order, and draws space-time diagrams.
//
// A run is a partially ordered set of events (Lamport, "Time, clocks, and the ordering of events in a distributed
// system", CACM 1978). A [Recorder] collects the events while a world runs. The result is plain data that can be saved
// to a file:
//
//	rec := &trace.Recorder{Header: trace.Header{Title: "ping-pong", Seed: 1, Nodes: 2}}
//	world, err := sim.New(sim.Config{Seed: 1, Nodes: 2, New: newProcess, Observers: []sim.Observer{rec}})
//	...
//	world.Run()
//	err = trace.Write(os.Stdout, rec.Trace(), "text", trace.Options{})
//
// # Overview
//
//   - [Trace] and [Event] hold the recorded data. A [Recorder] keeps events in memory: up to a limit, from a given
//     time, or only the most recent. A [Writer] streams them to a file, and [Read] reads the file back and rejects
//     impossible runs. A trace always states what it omits. With [Keep].Landmarks, it still has the faults and role
//     changes in the omitted parts.
//   - [Order] computes happened-before with vector clocks (Fidge 1988, Mattern 1989). It gives an event's causal past
//     and future, the part of the past whose information can have survived crashes ([Order.Informed]), and the event's
//     chain of causes ([Order.Why]).
//   - [Trace.Check] and [Trace.Stats] verify conservation of messages and other invariants of every run. [Diverge]
//     finds the first difference between two runs.
//   - [Write] renders a space-time diagram as text, SVG or an interactive page. It also writes a readable event log,
//     and logs for ShiViz and Perfetto. Diagrams include lost messages, which end in a cross where they were lost.
//     SVG and HTML diagrams fold routine messages, such as heartbeats, into bands with a count (see [Options].Full).
//
// # File format
//
// A file has one JSON document per line: a header, the events in order, and a footer with the facts that are known only
// at the end of the run. An omitted key has its most common value: no node, a monotonic clock that equals true time,
// and a wall clock that equals the monotonic clock.
//
//	{"lightcone":1,"title":"ping-pong","seed":1,"nodes":2,"level":"full"}
//	{"id":1,"t":0,"kind":"init","node":0}
//	{"id":2,"t":0,"kind":"send","node":0,"from":0,"to":1,"k":1,"type":"string","value":"ping"}
//	...
//	{"end":20000000,"digest":"00c1b6ca22bd359a","events":7}
//
// The header has the key "leader" only if the leading role is neither "leader" nor "primary".
//
// An event of the kind "custom" has a "phase": "instant", or "start" or "end" together with the "fault" type and the
// "name" of a [sim.Impairment]. In traces from version 0.2.0 and earlier, the reader derives these from the text.
//
// An event that ends a job of a [sim.Processor] has "waited" and "worked", in nanoseconds.
//
// An event of the kind "held" or "released" names its message as a "drop" does, and its "text" is the name of the
// [sim.Hold].
//
// # Limits
//
// Only causality through messages is tracked. A process that reads a clock, or notices that no message arrived, learns
// something that no arrow shows. Faults are external and have no cause. Messages, tags, notes and persisted values are
// stored as text, not as Go values. Diagram positions are rounded to a tenth of a pixel.
package trace
