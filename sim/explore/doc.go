// Package explore model-checks a small world by exploring every state. It has two searches over unmodified handlers.
//
// The untimed search is for protocols whose safety does not depend on time. Any message may arrive next or never, any
// timer may fire, every small random choice takes every value, and a crash may fall between any two writes. It deepens by
// the number of timeouts and faults in a run, and visits a few hundred thousand states a second.
//
//	r, err := explore.Search(cfg, explore.Options{
//		Untimed: true,
//		Budget:  explore.Budget{Crashes: 1},
//		Bounds:  explore.Bounds{Timeouts: 3},
//	})
//	if err == nil {
//		err = r.Err() // a summary of the violation, or why the search is undecided
//	}
//
// Before that search passes, the engine makes a sample of strict random runs, and none may fail.
// [Result.Untimed] says what that search did not reach or could not explore. docs/howto/model-check.md explains how to read it.
//
// The timed search, which is the default, is for leases and timing models. At each step, it tries every message, timer and
// write that could be next, and every fault within a budget. It is breadth first, so the first violation that it finds
// has a shortest counterexample. The rest of this comment describes the timed search.
//
// # Time
//
// A message or a write may take any time within its [Window], and a timer follows its node's clock. The search does not
// enumerate instants. Instead, each visit to a state carries bounds on the differences between the times of all pending
// events, as a difference-bound matrix (the state classes of time Petri nets). An event can be next if those bounds
// allow it, so the search tries exactly the orders that the windows allow.
//
// If nodes can crash, a write is in flight even without a disk. It takes any time if messages do, and otherwise no time, so
// that only events of the same instant come before it. An explicit zero [Options.Write] makes it durable at once.
//
// Simultaneous events may happen in any order, except for a node's writes and its messages to itself. The reported
// counterexample uses the earliest feasible times.
//
// A step in which a process or a property reads a clock needs a concrete time. Such a step is tried at its earliest and
// latest possible instants, and [Result.Fixed] reports this. A year stands for a wait without a bound. Before the search passes,
// the engine makes a sample of strict runs with random steps at random times.
//
// # States
//
// A state consists of the processes, disks and random streams of all nodes, the pending events, the active faults, and
// the notes passed to any [Judge]. A state is revisited only with times or a remaining budget that no earlier visit
// covers. States are identified by a 64-bit hash, so a search of a million states has a collision with probability 1 in
// 37 million. A process that holds a function or is a sim.Script is identified by the history of its inputs.
// So is a message or a timer that holds a closure, so a periodic one needs a Config.Until.
//
// Worlds are forked if every process is a sim.Cloner and no property is stateful. Otherwise, each step starts by
// replaying the run that leads to it. Every state is also reached once by replay, so a Clone that shares memory, or a
// nondeterministic process, is reported as sim.Nondeterminism.
//
// # Properties
//
// An Always property is checked after every step. An Eventually property must have held by the time a run becomes
// quiescent. It is undecided if a run can reach Config.Until or repeat its steps forever while it does not hold, if it needs a crashed
// node to restart, or if no run ends. A Sometimes property must hold in some state. A property that may keep its history in sim.View.Shared is undecided.
// The counters of a sim.View (Stats, Events) are not part of a state, and [Result.Fixed] says if an invariant reads them.
//
// The memory of a property from sim.Remembering is a part of the state. That of any other stateful property
// (sim.Property.Fresh) cannot be compared. The search checks such a property
// along one complete run through each step, so any violation is real. If there is no violation, a second search
// distinguishes states by everything that the property saw on the way. The property passes only if that search is
// exhaustive too.
//
// # Not explored
//
// The seed fixes the random choices of processes and clocks, so a search that meets one is undecided unless it finds a violation.
// The timed search does not vary crashes inside a handler, clocks that
// change rate, slow nodes, or disks that lose acknowledged writes. There is no symmetry or partial-order reduction.
package explore
