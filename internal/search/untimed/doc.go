// Package untimed is the model checker behind explore.Options.Untimed. It ignores time: any message may arrive next or
// never, and any timer may fire.
//
// # The table
//
// A handler is a function of one node's state and one input, so the search runs it once for each such pair, and keeps
// its outcomes in a table. A state of the whole world is then a short list of numbers: the nodes' states, the messages in
// flight, and the memory of the properties. A process is never copied. To give it another input, the table rebuilds it
// by repeating the handlers that led to its state.
//
// # The search
//
// Timeouts and faults cost 1, and deliveries are free. The search visits states in order of cost, so once it has
// completed a cost, it has tried every run that costs no more. Several searches take turns on one table. Only the one
// in any order can pass; those in rounds and in quorums reach deeper bugs sooner.
//
// # The files
//
//	check.go                the entry point, and the turns of the searches
//	table.go, disk.go       the states of a node, and its inputs
//	handler.go, choices.go  running a handler, with every random choice
//	loan.go, sharing.go     memory that a process shares with messages, with its disk, or among its fields
//	region.go               finding the memory that a value refers to
//	determinism.go          running handlers again, to see that they do the same
//	ties.go                 what can overtake a node's message to itself
//	outcome.go              what a handler or a crash does to a node
//	crashpoint.go           what a property sees of a handler that a crash interrupts
//	monitor.go, trail.go    properties with a memory that can be compared, and those without
//	reads.go                what a property reads that is not in a state
//	search.go, state.go     the levels of cost, and the stored states
//	moves.go, rounds.go     the successors of a state in each order
//	discard.go, symmetry.go the reductions, each of which checks that it hid nothing
//	path.go                 the moves to a failure
//	ticks.go                timeouts that only count
//	survey.go               what longer runs reach
//
// The search is sequential, so its result does not depend on the number of cores.
package untimed
