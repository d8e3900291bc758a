// Package explore visits all states of a small world: any message, timer or write that can be next is next, with faults up
// to a budget. The search is breadth first, so the first violation is at the end of a shortest run.
//
//	r, err := explore.Search(cfg, explore.Options{Budget: explore.Budget{Crashes: 1, Losses: 2}})
//	if err == nil {
//		err = r.Err() // the story of a violation, or the bound that was reached
//	}
//
// # Time
//
// A message or a write takes any time within its [Window], and a timer takes what its node's clock says. The search does not
// try instants. Each visit of a state carries the bounds on the differences between the times of all pending events (the state
// classes of time Petri nets, as a difference-bound matrix), and an event can be next if these bounds allow it. So every order
// that the windows allow is tried, and no other. Events of one instant come in any order, but for the writes of a node
// and its messages to itself. The run that is reported gets the earliest times that fit.
//
// A step in which a process or a property reads a clock needs a number. Such a step is tried at the first and at the last
// instant at which it can happen, and [Result.Fixed] says so.
//
// # States
//
// A state is the processes, disks and random streams of all nodes, what is pending, the faults in force, and the notes that a
// [Judge] has got. A state is visited again only with times, or a rest of the budget, that no earlier visit covers. States are
// told apart by 64 bits: two of a million are confused in one search of 37 million. A process that holds a function or is a
// sim.Script counts by all that it has handled.
//
// Worlds are forked if all processes are sim.Cloners and no property has memory. Otherwise each step begins with a replay of the
// run that leads to it. Every state is also reached once by replay, so a Clone that shares memory, or a process that is not
// deterministic, shows as sim.Nondeterminism.
//
// # Properties
//
// An Always property is checked after every step. An Eventually property must have held wherever a run comes to rest; runs that
// go on for ever, or to Config.Until, are not judged by it. The counts of a sim.View (Stats, Events) are no part of a state.
//
// The memory of a property (sim.Property.Fresh) cannot be compared. The search shows such a property one whole run through each
// step, so what falls is real. If nothing falls, a second search tells states apart by all that the property was shown on the
// way. The property passes only if that search is exhaustive too.
//
// # Not explored
//
// Random draws of processes (the seed fixes them), crashes inside a handler, clocks that change their rate, slow nodes, disks
// that deceive. There is no reduction by symmetry or by independence of steps.
package explore
