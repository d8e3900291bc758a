package untimed

import "lightcone/sim"

// Model is a protocol, and what may happen to it.
type Model struct {
	Config sim.Config // its network, clocks, disk, faults and end are ignored

	Crashes    int
	Duplicates int
	Frail      []sim.NodeID // the nodes that can crash

	// Without FIFO, any number of messages may be lost, since a message need never arrive. With it, a message also waits
	// for its sender's disk while an earlier one on its link does.
	FIFO   bool
	Losses int // with FIFO

	// Fates lists what a crash can do to a write in flight. If it is empty, writes are durable at once.
	Fates []sim.WriteFate

	// Timers limits how often some kinds of timers fire in a run (see [TimerKind]). Those timeouts cost nothing.
	Timers map[string]int

	Judges []Judge
	Noted  func(note any) bool // selects the notes for the Judges; nil means all

	Symmetric []sim.NodeID // nodes that are claimed to be interchangeable

	// Ties lets an event that is due at the same instant overtake a node's message to itself. It needs OnlyAnyOrder.
	Ties bool

	// These turn off what the search does for speed.
	KeepMessages    bool // do not discard the messages that can no longer matter
	OnlyAnyOrder    bool
	PayEveryTimeout bool
}

// Judge is a check on the notes of a run. It reports whether they are acceptable, and whether it could tell.
type Judge func(notes []sim.Event) (holds, decided bool)

// Limits ends a search. A zero field sets no limit.
type Limits struct {
	Cost   int   // timeouts and faults in a run
	States int   // in all orders
	Memory int64 // estimated bytes
	Work   int   // see Result.Work

	// More is called every few milliseconds, with the number of states and the cost that is complete in any order. It
	// stops the search by returning false.
	More func(states, completed int) bool
}

// The limits on a Model.
const (
	MaxSymmetric  = 5   // every handler runs once for each permutation of these nodes
	MaxTimerKinds = 5   // in Timers
	MaxCount      = 255 // of crashes, duplicates, losses, or timeouts of one kind
	MaxInFlight   = 128 // messages
)

// Order is a set of schedules.
type Order string

// The orders.
const (
	// AnyOrder has every schedule.
	AnyOrder Order = "any order"
	// In Rounds, messages arrive in the order in which they were sent, and each loss costs 1. Timers fire only when no
	// message is in flight, and a node that crashes restarts at once.
	Rounds Order = "rounds"
	// Quorums is like Rounds, but a round may leave out any nodes, or end early, for free.
	Quorums Order = "quorums"
	// IdleRounds is like Rounds, but a timeout that leaves its node as it was, such as a heartbeat, is free. So is such a
	// timeout in AnyOrder, if nothing is in flight. Free timeouts reach some bugs sooner, and others much later.
	IdleRounds Order = "rounds with free heartbeats"
)

// Stop names the limit that ended a search.
type Stop uint8

// The limits.
const (
	NotStopped Stop = iota
	OutOfTime       // Limits.More
	OutOfStates
	OutOfMemory
	TooManyInFlight // MaxInFlight
	OutOfWork
)

// Progress says how far the search in one order has come.
type Progress struct {
	Order     Order
	Completed int  // every run in the order with at most this cost was tried; -1 if not even those without any
	Exhausted bool // so was every other run in the order
	States    int
	Steps     int
	Stopped   Stop
}

// Result is the outcome of a search.
type Result struct {
	Orders []Progress // AnyOrder first
	Bytes  int64      // the highest estimate of the memory in use
	Work   int        // a measure of CPU time that is the same on every machine, in units of about one step

	// Counterexample is nil if nothing failed. The caller must confirm it in the engine.
	Counterexample []Move
	FoundIn        Order
	Failed         string // the name of what failed

	// BlindSpots describes what the search has met and could not explore, such as a handler that reads a clock.
	BlindSpots []string
	// ChangesValues says that one of the blind spots is a handler that modifies a value after it was sent or persisted.
	ChangesValues bool
	// SendsToSelf says that some node sends a message to itself, so that Model.Ties would add runs.
	SendsToSelf bool
	// SamplesTimers says that a large random choice seemed to only set a timer, and did not take every value.
	SamplesTimers bool
	// Opaque names the types of the processes that hold a function. No two of their histories count as one state.
	Opaque []string
	// Ticks describes the timeouts that have only counted, up to the cost that AnyOrder has completed.
	Ticks Ticks

	Held      uint64 // by index, the coverage properties that held in some state
	Undecided uint64 // by index, the judges that could not decide
	Reached   Reach  // in any order
}
